/*
 * dmonitor_engine.h: the interface of an external engine for performance_test.
 *
 * An engine is a shared object that exports a struct dmonitor_engine as the symbol dmonitor_engine.
 * It needs no library of dmonitor. Each worker is a process, and makes all calls from one thread.
 * Calls return 0 or a positive errno value. A call that fails may also write a message to the
 * member error of its setup.
 */
#ifndef DMONITOR_ENGINE_H
#define DMONITOR_ENGINE_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The version of both structures. Later versions only append members. */
#define DMONITOR_ENGINE_VERSION 1

/* The arguments of open. The structure and its strings stay valid until close returns. */
struct dmonitor_engine_setup {
	const char *host;    /* the server's host; "" with the feature serverless */
	int port;            /* 0 with the feature serverless */
	const char *name;    /* queue or lock name, unique to the run: letters, digits and _ */
	const char *role;    /* "producer", "consumer" or "locker" */
	const char *options; /* the key engine_options: NAME=VALUE pairs, separated by spaces */
	int ack;             /* nonzero: the consumer calls ack for each item */
	int64_t capacity;    /* in items; it applies with the feature bounded */
	size_t item_bytes;   /* the size of the largest item */
	char *error;         /* receives the message of any call that fails */
	size_t error_bytes;
};

/* The calls of an engine. An optional one may be NULL. */
struct dmonitor_engine {
	unsigned version; /* DMONITOR_ENGINE_VERSION */
	/* Connect, and create the queue or lock unless it exists. ENOTSUP: the run exceeds a limit
	 * of the system, and gets the status "not supported". */
	int (*open)(const struct dmonitor_engine_setup *setup, void **client);
	/* Add an item to the queue, and block until the system has confirmed it. */
	int (*put)(void *client, const void *item, size_t bytes);
	/* Copy the next item and store its size. ETIMEDOUT: no item arrived within timeout_ms. */
	int (*get)(void *client, void *item, size_t room, size_t *bytes, int timeout_ms);
	/* With the feature ack: acknowledge the last item. Called after the work on it. */
	int (*ack)(void *client);
	/* With the feature lock: wait for the lock. Each lock has its own client. */
	int (*lock)(void *client);
	/* With the feature lock: release the lock. */
	int (*unlock)(void *client);
	/* Optional: delete the queue or lock. Called once after the run, on a new client. */
	int (*remove)(void *client);
	/* Disconnect and free the client, but delete nothing. */
	void (*close)(void *client);
};

/* Define this symbol in your engine. */
extern __attribute__((visibility("default"))) const struct dmonitor_engine dmonitor_engine;

#ifdef __cplusplus
}
#endif

#endif
