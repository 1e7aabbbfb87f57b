/*
 * crew.h: the demo's producers and consumers as processes: what they share with the process that
 * watches them, and what each of them does.
 */
#ifndef SIM_CREW_H
#define SIM_CREW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "buffer/bounded_buffer.h"
#include "sim/audit/audit.h"
#include "sim/distribution.h"
#include "sim/rendezvous/gathering.h"
#include "history.h"
#include "sim/rendezvous/joiner.h"
#include "picture.h"
#include "sim/process/workers.h"

/* What they are to do. Kept for as long as the crew; the strings are borrowed. */
struct crew_plan {
	const char *endpoint;
	const char *buffer_name;
	size_t producers;
	size_t consumers;
	uint64_t items; /* of each producer */
	size_t capacity;
	size_t item_bytes;
	enum bounded_buffer_storage storage;
	size_t batch; /* the maximum number of items in a put or get; 1 unless it is a queue */
	bool ack;     /* consumers reserve and acknowledge their items */
	struct distribution produce;
	struct distribution consume;
	uint64_t seed;
	int64_t poll_interval_ms; /* 0: none */
	int64_t hold_ms;          /* added to the critical section of each put and get */
	bool lend;                /* the monitor, to each of them */
	bool server_dies;         /* now and then, and goes on */
	bool consumers_die;       /* see crew_choose_victim() */
	/* They join from elsewhere; NULL: they are processes of this machine. Its buffer is this
	 * one's, and its task is crew_task(). */
	const struct gathering_plan *gathering;
};

struct crew;

/* Make room for what they share. Errors: ENOMEM, and those of mmap(2). */
int crew_new(const struct crew_plan *plan, struct crew **crew);
void crew_free(struct crew **crew);

/* For struct workers_plan, with the crew as context: producers first, then consumers. A worker is
 * ready when it has opened the buffer. */
int crew_run(void *context, size_t index, struct worker *self);
void crew_name(void *context, size_t index, char *text, size_t room_bytes);

/* Begin to follow what they do. ${history} and ${picture} are valid as long as the crew. */
void crew_follow(struct crew *crew, struct history *history, struct picture *picture);

/* The server only counts the waiters of a queue. Add their names to ${snapshot} if just as many
 * local workers are in a call. */
void crew_name_waiters(const struct crew *crew, struct snapshot *snapshot);

/* Choose a consumer whose reserved items the history has shown, or return false. The consumer will
 * not acknowledge them, so the caller must kill and replace it. */
bool crew_choose_victim(struct crew *crew, struct picture_kill *victim);

/* What workers who join are told to do: text, to be freed. NULL without memory. */
char *crew_task(const struct crew_plan *plan);

/* For struct joiner_plan: be a worker of a crew that is somewhere else. */
joiner_work_function crew_join;

/* Of a crew that joins: how many of its producers, or consumers, are there and ready. */
size_t crew_present(const struct crew *crew, bool producers);

/* Audit what they have done; all have ended. Errors: ENOMEM. */
int crew_audit(const struct crew *crew, struct audit_result *result);

/* A sentence on why a worker has failed, or NULL. */
const char *crew_trouble(const struct crew *crew);

/* In shared memory: take the buffer's items out of the reach of anybody who has not opened it yet.
 * They go once the last of those who have is gone. */
void crew_remove_buffer(const struct crew *crew);

/* Remove the buffer from a server that goes on, once all who used it are gone.
 * Errors: those of discard_buffer(). */
int crew_discard_buffer(const struct crew *crew);

#endif
