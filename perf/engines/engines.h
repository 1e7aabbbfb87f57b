/*
 * engines.h: the engines themselves, for the table in engines.c. One file each, or one for two that
 * differ in little.
 */
#ifndef PERF_ENGINES_ENGINES_H
#define PERF_ENGINES_ENGINES_H

#include "dmonitor_engine.h"
#include "engine.h"

extern const struct engine engine_monitor;
extern const struct engine engine_monitor_poll;
extern const struct engine engine_null;
extern const struct engine engine_zeromq;
extern const struct engine engine_local;
extern const struct engine engine_sysv;
extern const struct engine engine_nats;
extern const struct engine engine_beanstalkd;
extern const struct engine engine_adapter; /* what all external engines have in common */

/* Set the directory in which engine_local creates its shared memory. The default is /dev/shm. */
void engine_local_set_folder(const char *path);

/* Those over other systems are in libraries of their own, and found there by these names. */
#define ENGINE_LOADED __attribute__((visibility("default")))
extern ENGINE_LOADED const struct engine engine_redis;
extern ENGINE_LOADED const struct engine engine_redis_poll;
extern ENGINE_LOADED const struct engine engine_redis_lease;
extern ENGINE_LOADED const struct engine engine_valkey;
extern ENGINE_LOADED const struct engine engine_postgresql;
extern ENGINE_LOADED const struct engine engine_zookeeper;
extern ENGINE_LOADED const struct engine engine_etcd;
extern ENGINE_LOADED const struct engine engine_etcd_grpc;
extern ENGINE_LOADED const struct engine engine_etcd_lock;
extern ENGINE_LOADED const struct engine engine_syncmanager;

#define ENGINE_PYTHON_LIBRARY "python.so"
#define ENGINE_PYTHON_SCRIPT  "external.py"

enum { ENGINE_MESSAGE_BYTES = 384 }; /* room for the error message of an external engine */

struct declaration;

/* Fills in the calls of a Python class Client: that of the declaration's file, or with ${program}
 * the class that runs its command. */
extern ENGINE_LOADED const struct engine_loader {
	int (*load)(const struct declaration *declaration, struct engine_program *program,
	            struct dmonitor_engine *engine, char error[ENGINE_MESSAGE_BYTES]);
} engine_python;

/* The time limit of a reservation in systems that need one. It exceeds any run. */
enum { ENGINE_RESERVATION_S = 30 * 24 * 3600 };

/* The maximum number of items in one put or get; at least 1. */
size_t engine_batch(const struct factors *factors);

/* token and look, for a buffer that has no tokens and no state in its clients. */
uint64_t engine_no_token(void *connection);
int engine_no_look(void *connection);

/* owner_token for locks without tokens, and an enter or exit that does nothing. */
uint64_t engine_no_owner_token(void *connection, size_t monitor);
int engine_no_step(void *connection, size_t monitor);

#endif
