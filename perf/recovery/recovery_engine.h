/*
 * recovery_engine.h: any engine of the harness as a system whose processes die.
 */
#ifndef PERF_RECOVERY_ENGINE_H
#define PERF_RECOVERY_ENGINE_H

#include "perf/engines/engine.h"
#include "perf/run/route.h"
#include "recovery_system.h"

extern const struct recovery_system recovery_engine;

/**
 * recovery_engine_open(engine, factors, route, name, site):
 * Make the site for recovery_engine; all but ${engine} are borrowed until recovery_engine.close().
 * Each attempt has a monitor of its own, whose name begins with ${name}.
 *
 * Errors   ENOMEM
 */
int recovery_engine_open(const struct engine *engine, const struct factors *factors,
                         const struct route *route, const char *name, void **site);

/* Why a process could not join; "". */
const char *recovery_engine_error(const void *site);

#endif
