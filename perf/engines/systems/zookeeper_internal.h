/*
 * zookeeper_internal.h: what the parts of the engine zookeeper share: a session, whose requests can
 * be sent in batches, and folders, whose nodes the server numbers.
 */
#ifndef PERF_ENGINES_ZOOKEEPER_INTERNAL_H
#define PERF_ENGINES_ZOOKEEPER_INTERNAL_H

#include <semaphore.h>

#define THREADED /* of the client's two libraries, the one with threads */
#include <zookeeper/zookeeper.h>

#include "perf/engines/engine.h"

#define ZOOKEEPER_TCP "tcp://"

/* A node whose children get the numbers 0, 1 and so on, in the order in which they are made. */
struct zookeeper_folder {
	char path[KEYS_TEXT_BYTES];
	int64_t own; /* this worker's latest child */
};

struct zookeeper_connection {
	zhandle_t *session;
	char *error; /* of the setup */
	size_t error_bytes;
	int lost;       /* zookeeper_lost */
	int unanswered; /* requests of the batch, and 1 while more may come */
	int failure;    /* the batch's first one */
	sem_t answered; /* the whole batch */
	sem_t changed;  /* what is watched */
	/* What answers have told. */
	struct zookeeper_folder *asked; /* the latest folder that got a child or was listed */
	int64_t before;                 /* children in there that are older than this worker's */
	int64_t next;                   /* the youngest of them */
	int64_t taken; /* items got so far, and so the number of the first that is there */
	int64_t there; /* items that are there */
	void *item;
	int item_bytes;             /* room for it, then its size */
	zoo_op_result_t results[2]; /* of a multi-operation; its failure tells enough */
	/* A buffer has items, a capacity, and one line, of its consumers. Locks have a line each.
	 */
	struct zookeeper_folder items;
	int64_t capacity; /* 0: there is no buffer */
	struct zookeeper_folder lines[];
};

/* Why the session is not to be used any more, or 0. */
int zookeeper_lost(struct zookeeper_connection *own);

void zookeeper_folder_name(struct zookeeper_folder *folder, const char *buffer_name,
                           const char *kind, size_t number);

/* Create the folder with ${bytes} of data, unless it exists. Delete it and its children, if it
 * does. */
int zookeeper_create(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                     size_t bytes);
int zookeeper_folder_remove(struct zookeeper_connection *own,
                            const struct zookeeper_folder *folder);

/*
 * Requests that need not wait for each other's answers are sent as a batch: the server keeps the
 * order of a session's, and the client's thread wakes the worker once, behind the last answer. Each
 * ask is between begin and end. Errors, of end and of all others here: ECONNRESET, ETIMEDOUT and
 * ESTALE are the session's end; ENOENT: there is no such node.
 */
void zookeeper_batch_begin(struct zookeeper_connection *own);
int zookeeper_batch_end(struct zookeeper_connection *own);

/* For a child of ${folder}, ZOO_EPHEMERAL or ZOO_PERSISTENT. */
void zookeeper_ask_child(struct zookeeper_connection *own, struct zookeeper_folder *folder,
                         int kind, const void *value, size_t bytes);
/* Who is before this worker's child. */
void zookeeper_ask_line(struct zookeeper_connection *own, struct zookeeper_folder *line);
/* How many items there are, and the first one's number. */
void zookeeper_ask_items(struct zookeeper_connection *own);
/* For the first item, which goes, and with it this worker's child of ${line} unless that is NULL.
 */
void zookeeper_ask_first(struct zookeeper_connection *own, const struct zookeeper_folder *line);

/* Wait until a child is gone, or there. */
int zookeeper_await_end(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                        int64_t number);
int zookeeper_await_start(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                          int64_t number);

/* Remove this worker's child. */
int zookeeper_leave(struct zookeeper_connection *own, const struct zookeeper_folder *folder);

/* As in struct engine. */
int zookeeper_messages(const char *endpoint, struct engine_messages *messages);

#endif
