/*
 * options.h: what producer_consumer can be told on its command line.
 */
#ifndef SIM_OPTIONS_H
#define SIM_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "buffer/bounded_buffer.h"
#include "sim/distribution.h"

/* Where organiser and workers meet unless they are told otherwise. */
#define OPTIONS_GATHERING "producer_consumer"

struct options {
	uint64_t producers;
	uint64_t consumers;
	uint64_t items; /* of each producer */
	uint64_t capacity;
	uint64_t item_bytes;
	enum bounded_buffer_storage storage;
	bool stored;                 /* that was said; else it is what goes with the rest */
	struct distribution produce; /* how long making an item takes */
	struct distribution consume;
	uint64_t seed;
	bool seeded;                /* else the caller makes a seed up */
	const char *server;         /* endpoint; NULL: start one */
	const char *server_program; /* NULL: find it */
	const char *transport;      /* of the started one: "tcp" or "ipc" */
	bool allow_plain;           /* it admits every client that can reach it */
	const char *bind;           /* where it listens; NULL: where only this machine reaches it */
	const char *join;      /* endpoint: be one worker of a demo that gathers there; NULL: no */
	const char *role;      /* of that one: "producer" or "consumer" */
	const char *gathering; /* where organiser and workers meet; NULL: no workers join */
	bool gather;           /* the workers join from elsewhere */
	int64_t poll_interval_ms; /* 0: be told */
	bool lend;
	int64_t hold_ms; /* added to the critical section of each put and get */
	bool show_monitor;
	int64_t kill_server_ms;   /* how often; 0: never */
	int64_t kill_consumer_ms; /* likewise */
	uint64_t batch;
	bool ack;
	bool plain;
	bool help;
	bool version;
};

/* Fill in ${options}. Returns -1 to continue, or the exit status after printing the help, the
 * version or a usage error. */
int options_parse(int argc, char *argv[], struct options *options);

#endif
