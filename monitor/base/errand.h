/*
 * errand.h: something done by a child of its own, for a process that forks workers and so must
 * never hold a ZeroMQ context.
 */
#ifndef SIM_ERRAND_H
#define SIM_ERRAND_H

#include <stddef.h>

/**
 * errand_run(go, context, context_bytes):
 * Let a child call ${go}, which returns 0 or an errno value, with a copy of ${context}. What it
 * changes there is copied back if it returns 0.
 *
 * Blocks   until the child has ended. It dies with this process.
 * Errors   ECHILD  the child came to another end
 *          others  what ${go} has returned, and those of fork(2) and mmap(2)
 */
int errand_run(int (*go)(void *context), void *context, size_t context_bytes);

#endif
