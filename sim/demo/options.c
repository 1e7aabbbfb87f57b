/* options.c: what producer_consumer can be told on its command line. */
#include "options.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "buffer/bounded_buffer.h"
#include "monitor/base/clock.h"
#include "sim/audit/actor.h"
#include "sim/rendezvous/gathering.h"

enum { WORKERS_MAX = 1000, ITEMS_MAX = 10 * 1000 * 1000 };

#define DEFAULT_PRODUCE "uniform(50 ms, 150 ms)"
#define DEFAULT_CONSUME "uniform(100 ms, 400 ms)"

enum kind { NUMBER, DISTRIBUTION, INTERVAL, STORAGE, STRING, SWITCH };

/* One option: where its value goes, and for numbers its bounds. */
static const struct row {
	const char *name;
	enum kind kind;
	size_t offset; /* of its field in struct options */
	uint64_t lowest;
	uint64_t highest;
} rows[] = {
#define FIELD(field) offsetof(struct options, field)
	{ "producers", NUMBER, FIELD(producers), 1, WORKERS_MAX },
	{ "consumers", NUMBER, FIELD(consumers), 1, WORKERS_MAX },
	{ "items", NUMBER, FIELD(items), 1, ITEMS_MAX },
	{ "capacity", NUMBER, FIELD(capacity), 1, BOUNDED_BUFFER_CAPACITY_MAX },
	{ "item-bytes", NUMBER, FIELD(item_bytes), sizeof(struct item),
	  BOUNDED_BUFFER_ITEM_BYTES_MAX },
	{ "storage", STORAGE, FIELD(storage), 0, 0 },
	{ "batch", NUMBER, FIELD(batch), 1, BOUNDED_BUFFER_BATCH_MAX },
	{ "ack", SWITCH, FIELD(ack), 0, 0 },
	{ "produce-time", DISTRIBUTION, FIELD(produce), 0, 0 },
	{ "consume-time", DISTRIBUTION, FIELD(consume), 0, 0 },
	{ "hold-time", INTERVAL, FIELD(hold_ms), 0, 0 },
	{ "seed", NUMBER, FIELD(seed), 0, UINT64_MAX },
	{ "server", STRING, FIELD(server), 0, 0 },
	{ "server-program", STRING, FIELD(server_program), 0, 0 },
	{ "transport", STRING, FIELD(transport), 0, 0 },
	{ "bind", STRING, FIELD(bind), 0, 0 },
	{ "gather", SWITCH, FIELD(gather), 0, 0 },
	{ "join", STRING, FIELD(join), 0, 0 },
	{ "role", STRING, FIELD(role), 0, 0 },
	{ "gathering", STRING, FIELD(gathering), 0, 0 },
	{ "poll-interval", INTERVAL, FIELD(poll_interval_ms), 0, 0 },
	{ "lend", SWITCH, FIELD(lend), 0, 0 },
	{ "kill-server", INTERVAL, FIELD(kill_server_ms), 0, 0 },
	{ "kill-consumer", INTERVAL, FIELD(kill_consumer_ms), 0, 0 },
	{ "show-monitor", SWITCH, FIELD(show_monitor), 0, 0 },
	{ "plain", SWITCH, FIELD(plain), 0, 0 },
	{ "help", SWITCH, FIELD(help), 0, 0 },
	{ "version", SWITCH, FIELD(version), 0, 0 },
#undef FIELD
};

enum { ROWS = sizeof(rows) / sizeof(rows[0]) };

const char *options_help(void)
{
	return "usage: producer_consumer [OPTION]...\n"
	       "Run producer and consumer processes that share a bounded buffer guarded by a\n"
	       "monitor. Show the buffer as it fills and empties, then check that no item was\n"
	       "lost, duplicated or reordered. Defaults are in parentheses.\n"
	       "\n"
	       "  --producers N         number of producers (2)\n"
	       "  --consumers N         number of consumers, which split the items evenly (5)\n"
	       "  --items N             number of items per producer (20)\n"
	       "  --capacity N          buffer capacity in items (5)\n"
	       "  --item-bytes N        item size in bytes (8)\n"
	       "  --storage shared_memory|variables|server\n"
	       "                        store the items in shared memory on this machine, in the\n"
	       "                        monitor's variables, or in a queue in the server, which\n"
	       "                        needs no monitor (shared_memory)\n"
	       "  --batch N             with a queue, put and get up to N items at a time (1)\n"
	       "  --ack                 with a queue, consumers reserve their items and\n"
	       "                        acknowledge them after the consume time\n"
	       "  --produce-time TIME   delay before each put (" DEFAULT_PRODUCE ")\n"
	       "  --consume-time TIME   delay after each get (" DEFAULT_CONSUME ");\n"
	       "                        both delays take a duration, such as 0 or \"5 ms\", or a\n"
	       "                        distribution: \"uniform(1 ms, 3 ms)\" or \"exp(200 us)\"\n"
	       "  --hold-time TIME      hold the monitor for this extra time in each put and\n"
	       "                        get, in whole milliseconds, such as \"300 ms\" (none)\n"
	       "  --seed N              seed for the random delays (random; it is printed)\n"
	       "  --server ENDPOINT     use this running server (start a private server, and\n"
	       "                        stop it at the end)\n"
	       "  --server-program PATH monitor_server executable for the private server (the\n"
	       "                        one in this program's directory)\n"
	       "  --transport tcp|ipc   transport to the private server (tcp)\n"
	       "  --bind ENDPOINT       listen address of the private server (tcp://127.0.0.1:*)\n"
	       "  --gather              act as the coordinator: start no local workers, and wait\n"
	       "                        for all workers to join from any machine; implies\n"
	       "                        --storage variables, unless the storage is server\n"
	       "  --join ENDPOINT       run as one worker for the coordinator that uses the\n"
	       "                        server at ENDPOINT\n"
	       "  --role ROLE           role of the joining worker: producer or consumer\n"
	       "  --gathering NAME      rendezvous name, which keeps several runs on one server\n"
	       "                        apart (" OPTIONS_GATHERING ")\n"
	       "  --poll-interval TIME  poll the server at this interval instead of waiting for\n"
	       "                        a pushed reply\n"
	       "  --lend                enable lending (client-side lock caching): a worker\n"
	       "                        keeps the monitor until another worker requests it\n"
	       "  --kill-server TIME    kill the private server at this interval and restart it\n"
	       "                        from its journal\n"
	       "  --kill-consumer TIME  with --ack, kill and replace a busy consumer at this\n"
	       "                        interval; the server delivers its items again\n"
	       "  --show-monitor        also show the monitor's owner, its entry queue and the\n"
	       "                        waiters on each condition, as reported by the server\n"
	       "  --plain               print one line per operation instead of the animation\n"
	       "                        (the default if stdout is not a terminal)\n"
	       "  --help, --version     print this help or the version, and exit\n"
	       "\n"
	       "Exit status: 0 the audit passed, 1 the audit or the run failed, 2 usage error,\n"
	       "129, 130 or 143 interrupted by a signal, 141 broken pipe on stdout.\n";
}

static int read_number(const struct row *row, const char *text, uint64_t *number, char *error,
                       size_t room_bytes)
{
	uint64_t value;
	char *end;

	errno = 0;
	value = strtoull(text, &end, 10);
	if (text[0] < '0' || text[0] > '9' || *end != '\0') {
		snprintf(error, room_bytes, "--%s: '%s' is not a whole number", row->name, text);
		return EINVAL;
	}
	if (value < row->lowest) {
		snprintf(error, room_bytes, "--%s: %s is below the minimum of %" PRIu64, row->name,
		         text, row->lowest);
		return EINVAL;
	}
	if (errno == ERANGE || value > row->highest) {
		snprintf(error, room_bytes, "--%s: %s is above the maximum of %" PRIu64, row->name,
		         text, row->highest);
		return EINVAL;
	}
	*number = value;
	return 0;
}

static int read_interval(const struct row *row, const char *text, int64_t *interval_ms, char *error,
                         size_t room_bytes)
{
	int64_t interval_ns;
	char why[128];

	if (distribution_parse_duration(text, &interval_ns, why, sizeof(why)) != 0) {
		snprintf(error, room_bytes, "--%s: %s", row->name, why);
		return EINVAL;
	}
	if (interval_ns == 0 || interval_ns % DMONITOR_NS_PER_MS != 0) {
		snprintf(error, room_bytes,
		         "--%s: '%s' is not a positive whole number of milliseconds", row->name,
		         text);
		return EINVAL;
	}
	*interval_ms = interval_ns / DMONITOR_NS_PER_MS;
	return 0;
}

static int read_distribution(const struct row *row, const char *text,
                             struct distribution *distribution, char *error, size_t room_bytes)
{
	char why[128];

	if (distribution_parse(text, distribution, why, sizeof(why)) == 0)
		return 0;
	snprintf(error, room_bytes, "--%s: %s", row->name, why);
	return EINVAL;
}

static int read_storage(const struct row *row, const char *text,
                        enum bounded_buffer_storage *storage, char *error, size_t room_bytes)
{
	if (strcmp(text, "variables") == 0)
		*storage = BOUNDED_BUFFER_VARIABLES;
	else if (strcmp(text, "shared_memory") == 0)
		*storage = BOUNDED_BUFFER_SHARED_MEMORY;
	else if (strcmp(text, "server") == 0)
		*storage = BOUNDED_BUFFER_SERVER;
	else {
		snprintf(error, room_bytes,
		         "--%s: '%s' is not valid; expected shared_memory, variables or server",
		         row->name, text);
		return EINVAL;
	}
	return 0;
}

/* Store the value ${text} of one option; NULL for a switch. */
static int store(const struct row *row, const char *text, struct options *options, char *error,
                 size_t room_bytes)
{
	void *const field = (char *)options + row->offset;

	switch (row->kind) {
	case NUMBER:
		return read_number(row, text, field, error, room_bytes);
	case DISTRIBUTION:
		return read_distribution(row, text, field, error, room_bytes);
	case INTERVAL:
		return read_interval(row, text, field, error, room_bytes);
	case STORAGE:
		return read_storage(row, text, field, error, room_bytes);
	case STRING:
		*(const char **)field = text;
		return 0;
	case SWITCH:
		*(bool *)field = true;
		return 0;
	}
	return EINVAL;
}

/* Who joins is told all else by the organiser. ${others} tells whether more was given. */
static const char *check_join(const struct options *options, bool others)
{
	if (options->join == NULL)
		return options->role != NULL ? "--role requires --join" : NULL;
	if (others)
		return "--join can only be combined with --role and --gathering; pass other "
		       "options to the coordinator (--gather)";
	if (options->role == NULL ||
	    (strcmp(options->role, "producer") != 0 && strcmp(options->role, "consumer") != 0))
		return "--join requires --role producer or --role consumer";
	return NULL;
}

/* Machines share nothing but the server. */
static const char *check_gather(struct options *options)
{
	const bool join = options->gather || options->join != NULL;

	if (options->gathering != NULL && !join)
		return "--gathering requires --gather or --join";
	if (options->gathering != NULL && !gathering_is_name(options->gathering))
		return GATHERING_NO_NAME;
	if (options->gather && options->stored && options->storage == BOUNDED_BUFFER_SHARED_MEMORY)
		return "--gather cannot be used with --storage shared_memory: remote workers share "
		       "no memory";
	if (options->gather && !options->stored)
		options->storage = BOUNDED_BUFFER_VARIABLES;
	if (join && options->gathering == NULL)
		options->gathering = OPTIONS_GATHERING;
	return NULL;
}

#define NO_MONITOR " cannot be used with --storage server: a queue has no monitor"

static const char *check_queue(const struct options *options)
{
	if (options->kill_consumer_ms > 0 && !options->ack)
		return "--kill-consumer requires --storage server and --ack; otherwise the items "
		       "of a killed consumer are lost";
	if (options->kill_consumer_ms > 0 && options->gather)
		return "--kill-consumer cannot be used with --gather: the coordinator cannot "
		       "restart remote workers";
	if (options->kill_consumer_ms > 0 && options->kill_server_ms > 0)
		return "--kill-consumer cannot be used with --kill-server: each restart renews the "
		       "lease of a dead consumer, so its items might never return";
	if (options->storage != BOUNDED_BUFFER_SERVER)
		return options->ack         ? "--ack requires --storage server"
		       : options->batch > 1 ? "--batch requires --storage server"
		                            : NULL;
	if (options->lend)
		return "--lend" NO_MONITOR;
	if (options->hold_ms > 0)
		return "--hold-time" NO_MONITOR "; use --consume-time";
	if (options->show_monitor)
		return "--show-monitor" NO_MONITOR ", and its state is always shown";
	if (options->poll_interval_ms > 0)
		return "--poll-interval cannot be used with --storage server: a queue does not "
		       "support polling";
	return NULL;
}

/* Whether the buffer can be as large as is wanted. */
static int check_capacity(const struct options *options, char *error, size_t room_bytes)
{
	const size_t most =
	    bounded_buffer_capacity_max((size_t)options->item_bytes, options->storage);

	if (options->capacity <= most)
		return 0;
	snprintf(error, room_bytes,
	         "%s at most %zu items of %" PRIu64 " bytes; lower --capacity or --item-bytes",
	         options->gather ? "--gather: the monitor's variables hold"
	         : options->storage == BOUNDED_BUFFER_VARIABLES ? "--storage variables holds"
	                                                        : "--storage shared_memory holds",
	         most, options->item_bytes);
	return EINVAL;
}

/* What each option by itself cannot tell. */
static int check_together(struct options *options, bool others, char *error, size_t room_bytes)
{
	const char *wrong = check_join(options, others);

	if (wrong == NULL)
		wrong = check_gather(options);
	if (wrong == NULL)
		wrong = check_queue(options);
	if (wrong != NULL)
		;
	else if (options->server != NULL &&
	         (options->server_program != NULL || options->transport != NULL ||
	          options->bind != NULL || options->kill_server_ms > 0))
		wrong = "--server-program, --transport, --bind and --kill-server apply to the "
		        "private server and cannot be used with --server";
	else if (options->lend && options->poll_interval_ms > 0)
		wrong = "--lend cannot be used with --poll-interval";
	else if (options->bind != NULL && options->transport != NULL)
		wrong = "--transport cannot be used with --bind, whose endpoint already selects "
		        "the transport";
	else if (options->transport != NULL && strcmp(options->transport, "tcp") != 0 &&
	         strcmp(options->transport, "ipc") != 0)
		wrong = "--transport must be tcp or ipc";
	if (wrong != NULL) {
		snprintf(error, room_bytes, "%s", wrong);
		return EINVAL;
	}
	if (options->transport == NULL)
		options->transport = "tcp";
	return check_capacity(options, error, room_bytes);
}

static void set_defaults(struct options *options)
{
	char ignored[1];

	*options = (struct options){ .producers = 2,
		                     .consumers = 5,
		                     .items = 20,
		                     .capacity = 5,
		                     .batch = 1,
		                     .item_bytes = sizeof(struct item) };
	distribution_parse(DEFAULT_PRODUCE, &options->produce, ignored, sizeof(ignored));
	distribution_parse(DEFAULT_CONSUME, &options->consume, ignored, sizeof(ignored));
}

/* Why getopt has not liked ${word}. It leaves a letter, or a row's number, in optopt. */
static void explain(int verdict, const char *word, char *error, size_t room_bytes)
{
	if (verdict == ':')
		snprintf(error, room_bytes, "%s: this option requires a value", word);
	else if (optopt > ROWS)
		snprintf(error, room_bytes, "-%c: unknown option", optopt);
	else
		snprintf(error, room_bytes, "%s: %s", word,
		         optopt > 0 ? "this option takes no value" : "unknown option");
}

static bool goes_with_join(const struct row *row)
{
	static const char *const names[] = { "join", "role", "gathering", "help", "version" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strcmp(row->name, names[i]) == 0)
			return true;
	return false;
}

int options_parse(int argc, char *argv[], struct options *result, char *error, size_t room_bytes)
{
	struct option known[ROWS + 1] = { { .name = NULL } };
	struct options options;
	bool others = false; /* more was given than goes with --join */
	int index;

	for (size_t i = 0; i < ROWS; i++)
		known[i] = (struct option){ .name = rows[i].name,
			                    .has_arg = rows[i].kind == SWITCH ? no_argument
			                                                      : required_argument,
			                    .val = (int)i + 1 };
	set_defaults(&options);
	opterr = 0;
	optind = 0; /* getopt begins anew, whatever it was used for before */
	while ((index = getopt_long(argc, argv, ":", known, NULL)) != -1) {
		if (index == '?' || index == ':') {
			explain(index, argv[optind - 1], error, room_bytes);
			return EINVAL;
		}
		if (store(&rows[index - 1], optarg, &options, error, room_bytes) != 0)
			return EINVAL;
		if (strcmp(rows[index - 1].name, "seed") == 0)
			options.seeded = true;
		if (rows[index - 1].kind == STORAGE)
			options.stored = true;
		if (!goes_with_join(&rows[index - 1]))
			others = true;
	}
	if (optind < argc) {
		snprintf(error, room_bytes, "%s: unexpected argument; options begin with --",
		         argv[optind]);
		return EINVAL;
	}
	if (check_together(&options, others, error, room_bytes) != 0)
		return EINVAL;
	*result = options;
	return 0;
}
