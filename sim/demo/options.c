/* options.c: what producer_consumer can be told on its command line. */
#include "options.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "buffer/bounded_buffer.h"
#include "monitor/base/clock.h"
#include "monitor/base/options.h"
#include "sim/rendezvous/gathering.h"

enum { WORKERS_MAX = 1000, ITEMS_MAX = 10 * 1000 * 1000 };

static int read_interval(struct option_parser *parser)
{
	int64_t interval_ns;
	char why[128];

	if (distribution_parse_duration(parser->value, &interval_ns, why, sizeof(why)) != 0)
		return options_refuse(parser, "%s: %s", parser->row->name, why);
	if (interval_ns == 0 || interval_ns % DMONITOR_NS_PER_MS != 0)
		return options_expect(parser, "a positive whole number of milliseconds");
	return options_store(parser, (uint64_t)(interval_ns / DMONITOR_NS_PER_MS));
}

static int read_distribution(struct option_parser *parser)
{
	char why[128];

	if (distribution_parse(parser->value, parser->member, why, sizeof(why)) != 0)
		return options_refuse(parser, "%s: %s", parser->row->name, why);
	return OPTIONS_CONTINUE;
}

#define MEMBER(name)            OPTION_MEMBER(struct options, name)
#define INTEGER(name, min, max) "N", option_integer, MEMBER(name), min, max

static const struct option_row rows[] = {
	{ .help = "usage: producer_consumer [OPTION]...\n"
	          "Run producer and consumer processes that share a bounded buffer guarded by a\n"
	          "monitor. Show the buffer as it fills and empties, then check that no item was\n"
	          "lost, duplicated or reordered.\n\n" },
	{ "--producers", INTEGER(producers, 1, WORKERS_MAX), .initial = "2",
	  .help = "number of producers" },
	{ "--consumers", INTEGER(consumers, 1, WORKERS_MAX), .initial = "5",
	  .help = "number of consumers, which split the items evenly" },
	{ "--items", INTEGER(items, 1, ITEMS_MAX), .initial = "20",
	  .help = "number of items per producer" },
	{ "--capacity", INTEGER(capacity, 1, BOUNDED_BUFFER_CAPACITY_MAX), .initial = "5",
	  .help = "buffer capacity in items" },
	{ "--item-bytes", INTEGER(item_bytes, sizeof(struct item), BOUNDED_BUFFER_ITEM_BYTES_MAX),
	  .initial = "8", .help = "item size in bytes" },
	{ "--storage", "shared_memory|variables|server", option_word, MEMBER(storage),
	  OPTION_WORDS("shared_memory", "variables", "server"), .initial = "shared_memory",
	  .help = "store the items in shared memory on this machine, in the monitor's variables, "
	          "or in a queue in the server, which needs no monitor" },
	{ "--batch", INTEGER(batch, 1, BOUNDED_BUFFER_BATCH_MAX), .initial = "1",
	  .help = "with a queue, put and get up to N items at a time" },
	{ "--ack", NULL, option_on, MEMBER(ack),
	  .help = "with a queue, consumers reserve their items and acknowledge them after the "
	          "consume time" },
	{ "--produce-time", "TIME", read_distribution, MEMBER(produce),
	  .initial = "uniform(50 ms, 150 ms)",
	  .help = "delay before each put: a duration, such as 0 or \"5 ms\", or a distribution, "
	          "such as \"uniform(1 ms, 3 ms)\" or \"exp(200 us)\"" },
	{ "--consume-time", "TIME", read_distribution, MEMBER(consume),
	  .initial = "uniform(100 ms, 400 ms)", .help = "delay after each get, in the same form" },
	{ "--hold-time", "TIME", read_interval, MEMBER(hold_ms),
	  .help = "hold the monitor for this extra time in each put and get, in whole "
	          "milliseconds, such as \"300 ms\"" },
	{ "--seed", INTEGER(seed, 0, UINT64_MAX),
	  .help = "seed for the random delays (default: random; it is printed)" },
	{ "--server", "ENDPOINT", option_text, MEMBER(server), .is_endpoint = true,
	  .help =
	      "use this running server (default: start a private server, and stop it at the end)" },
	{ "--server-program", "PATH", option_text, MEMBER(server_program),
	  .help = "monitor_server executable for the private server (default: the one in this "
	          "program's directory)" },
	{ "--transport", "tcp|ipc", option_text, MEMBER(transport),
	  .help = "transport to the private server (default: tcp)" },
	{ "--bind", "ENDPOINT", option_text, MEMBER(bind), .is_endpoint = true,
	  .help = "listen address of the private server (default: tcp://127.0.0.1:*)" },
	{ "--allow-plain", NULL, option_on, MEMBER(allow_plain),
	  .help = "let the private server admit everyone who can reach it; a plain --bind beyond "
	          "loopback needs this" },
	{ "--gather", NULL, option_on, MEMBER(gather),
	  .help =
	      "act as the coordinator: start no local workers, and wait for all workers to join "
	      "from any machine; implies --storage variables, unless the storage is server" },
	{ "--join", "ENDPOINT", option_text, MEMBER(join), .is_endpoint = true,
	  .help = "run as one worker for the coordinator that uses the server at ENDPOINT" },
	{ "--role", "ROLE", option_text, MEMBER(role),
	  .help = "role of the joining worker: producer or consumer" },
	{ "--gathering", "NAME", option_text, MEMBER(gathering), .default_help = OPTIONS_GATHERING,
	  .help = "rendezvous name, which keeps several runs on one server apart" },
	{ "--poll-interval", "TIME", read_interval, MEMBER(poll_interval_ms),
	  .help = "poll the server at this interval instead of waiting for a pushed reply" },
	{ "--lend", NULL, option_on, MEMBER(lend),
	  .help = "enable lending (client-side lock caching): a worker keeps the monitor until "
	          "another worker requests it" },
	{ "--kill-server", "TIME", read_interval, MEMBER(kill_server_ms),
	  .help = "kill the private server at this interval and restart it from its journal" },
	{ "--kill-consumer", "TIME", read_interval, MEMBER(kill_consumer_ms),
	  .help = "with --ack, kill and replace a busy consumer at this interval; the server "
	          "delivers its items again" },
	{ "--show-monitor", NULL, option_on, MEMBER(show_monitor),
	  .help = "also show the monitor's owner, its entry queue and the waiters on each "
	          "condition, as reported by the server" },
	{ "--plain", NULL, option_on, MEMBER(plain),
	  .help = "print one line per operation instead of the animation (the default if stdout is "
	          "not a terminal)" },
	{ "--help", NULL, option_on, MEMBER(help), .help = "print this help" },
	{ "--version", NULL, option_on, MEMBER(version), .help = "print the version" },
	{ .help =
	      "\nExit status: 0 the audit passed, 1 the audit or the run failed, 2 usage error,\n"
	      "129, 130 or 143 interrupted by a signal, 141 broken pipe on stdout.\n" },
	{ .help = NULL },
};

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
static int check_capacity(const struct option_parser *parser, const struct options *options)
{
	const size_t most =
	    bounded_buffer_capacity_max((size_t)options->item_bytes, options->storage);

	if (options->capacity <= most)
		return OPTIONS_CONTINUE;
	return options_refuse(
	    parser, "%s at most %zu items of %" PRIu64 " bytes; lower --capacity or --item-bytes",
	    options->gather ? "--gather: the monitor's variables hold"
	    : options->storage == BOUNDED_BUFFER_VARIABLES ? "--storage variables holds"
	                                                   : "--storage shared_memory holds",
	    most, options->item_bytes);
}

/* What each option by itself cannot tell. */
static int check_together(const struct option_parser *parser, struct options *options, bool others)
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
	          options->bind != NULL || options->allow_plain || options->kill_server_ms > 0))
		wrong = "--server-program, --transport, --bind, --allow-plain and --kill-server "
		        "apply to the "
		        "private server and cannot be used with --server";
	else if (options->lend && options->poll_interval_ms > 0)
		wrong = "--lend cannot be used with --poll-interval";
	else if (options->bind != NULL && options->transport != NULL)
		wrong = "--transport cannot be used with --bind, whose endpoint already selects "
		        "the transport";
	else if (options->transport != NULL && strcmp(options->transport, "tcp") != 0 &&
	         strcmp(options->transport, "ipc") != 0)
		wrong = "--transport must be tcp or ipc";
	if (wrong != NULL)
		return options_refuse(parser, "%s", wrong);
	if (options->transport == NULL)
		options->transport = "tcp";
	return check_capacity(parser, options);
}

static bool goes_with_join(const struct option_row *row)
{
	static const char *const names[] = { "--join", "--role", "--gathering", "--help",
		                             "--version" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strcmp(row->name, names[i]) == 0)
			return true;
	return false;
}

int options_parse(int argc, char *argv[], struct options *options)
{
	struct option_parser parser = { "producer_consumer", rows, .target = options };
	bool others = false; /* more was given than goes with --join */

	*options = (struct options){ .server = NULL };
	int status = options_read(&parser, argc, argv);
	options->seeded = options_given(&parser, "--seed");
	options->stored = options_given(&parser, "--storage");
	for (size_t i = 0; rows[i].help != NULL; i++)
		others |= parser.given[i] && !goes_with_join(&rows[i]);
	if (status < 0)
		status = check_together(&parser, options, others);
	if (status < 0 && options->help)
		return option_help(&parser);
	if (status < 0 && options->version) {
		puts("producer_consumer " DMONITOR_VERSION);
		return 0;
	}
	return status;
}
