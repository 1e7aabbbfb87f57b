/* server_options.c: the command line of monitor_server. */
#include "server_options.h"

#include <errno.h>
#include <getopt.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/dmonitor.h"
#include "http_port.h"
#include "monitor/journal/journal.h"
#include "monitor/core/pacing.h"

enum option_value {
	BIND = 1,
	STATE,
	JOURNAL,
	STANDBY,
	SYNC,
	RECORD,
	METRICS,
	HTTP,
	BACKUP,
	RESTORE,
	STEP_DOWN,
	ALLOW,
	LEASE_ONLY,
	LOG,
	NO_SPIN,
	PLAIN,
	HELP,
	VERSION,
	NUMBERS
};

/* The options that are numbers: where each goes and what it may be. */
static const struct number_option {
	const char *name;
	size_t offset;
	int64_t low, high;
} number_options[] = {
#define NUMBER(name, field, low, high)                                                             \
	{                                                                                          \
		name, offsetof(struct server_options, field), low, high                            \
	}
	NUMBER("lease-ms", core.lease_ms, 200, 3600000),
	NUMBER("resume-ms", core.resume_ms, 1, 60000),
	NUMBER("tenure-us", core.tenure_us, 0, 1000000),
	NUMBER("max-hold-ms", core.max_hold_ms, 1, 3600000),
	NUMBER("max-sessions", core.limits.sessions, 1, 1000000),
	NUMBER("max-monitors", core.limits.monitors, 1, 10000000),
	NUMBER("max-conditions", core.limits.conditions, 1, 1000000),
	NUMBER("max-clients", core.limits.clients, 1, 1000000),
	NUMBER("max-places", core.limits.places, 1, 1000000),
	NUMBER("max-ids", core.limits.ids, 1, 1000000),
	NUMBER("max-variables", core.limits.variables, 1, DMONITOR_VARIABLES),
	NUMBER("max-variable-bytes", core.limits.variable_bytes, 1, DMONITOR_VARIABLE_BYTES),
	NUMBER("max-queue-bytes", core.limits.queue_bytes, 1, INT64_C(1) << 50),
	NUMBER("max-all-variable-bytes", core.limits.all_variable_bytes, 1, INT64_C(1) << 50),
	NUMBER("max-connections", gate.connections, 1, 2000000),
	NUMBER("silent-ms", gate.silent_ms, 100, 3600000),
	NUMBER("max-refused", gate.refused, 1, 1000000000),
	NUMBER("max-unread-kib", gate.unread_kib, 64, 1048576),
	NUMBER("restart-grace-ms", grace_ms, 100, 3600000),
	NUMBER("outage-ms", core.outage_ms, 0, 3600000),
	NUMBER("state-block", state_block, 1000, 1000000000000),
#undef NUMBER
};
enum { NUMBER_OPTIONS = sizeof(number_options) / sizeof(number_options[0]) };

static const struct option word_options[] = {
	{ "bind", required_argument, NULL, BIND },
	{ "state", required_argument, NULL, STATE },
	{ "journal", required_argument, NULL, JOURNAL },
	{ "standby", no_argument, NULL, STANDBY },
	{ "sync", required_argument, NULL, SYNC },
	{ "record", required_argument, NULL, RECORD },
	{ "metrics", required_argument, NULL, METRICS },
	{ "http", required_argument, NULL, HTTP },
	{ "backup", required_argument, NULL, BACKUP },
	{ "restore", required_argument, NULL, RESTORE },
	{ "step-down", no_argument, NULL, STEP_DOWN },
	{ "allow-stop", no_argument, NULL, ALLOW },
	{ "lease-only", no_argument, NULL, LEASE_ONLY },
	{ "log", no_argument, NULL, LOG },
	{ "no-spin", no_argument, NULL, NO_SPIN },
	{ "allow-plain", no_argument, NULL, PLAIN },
	{ "help", no_argument, NULL, HELP },
	{ "version", no_argument, NULL, VERSION },
};
enum { WORD_OPTIONS = sizeof(word_options) / sizeof(word_options[0]) };

/* All of them, as getopt_long() wants them. */
static void list_options(struct option *all)
{
	memcpy(all, word_options, sizeof(word_options));
	for (int i = 0; i < NUMBER_OPTIONS; i++)
		all[WORD_OPTIONS + i] = (struct option){ .name = number_options[i].name,
			                                 .has_arg = required_argument,
			                                 .val = NUMBERS + i };
	all[WORD_OPTIONS + NUMBER_OPTIONS] = (struct option){ .name = NULL };
}

static bool read_number(const struct number_option *option, const char *text,
                        struct server_options *options)
{
	const bool may_be_none = option->offset == offsetof(struct server_options, core.tenure_us);
	char *end;
	long long value;

	if (may_be_none && strcmp(text, "none") == 0) {
		options->core.tenure_us = -1;
		return true;
	}
	errno = 0;
	value = strtoll(text, &end, 10);
	if (text[0] >= '0' && text[0] <= '9' && *end == '\0' && errno == 0 &&
	    value >= option->low && value <= option->high) {
		*(int64_t *)(void *)((char *)options + option->offset) = value;
		return true;
	}
	fprintf(stderr, "monitor_server: --%s: \"%s\" is not a number from %lld to %lld%s\n",
	        option->name, text, (long long)option->low, (long long)option->high,
	        may_be_none ? " or \"none\"" : "");
	return false;
}

/* Of variables in etcd, which keeps all changes of the last seconds, and 2 GiB by default. */
#define SHARED_VARIABLE_BYTES (INT64_C(64) << 20)

static int usage(void)
{
	fprintf(stderr, "Try 'monitor_server --help' for more information.\n");
	return 2;
}

static int set_command(struct server_options *options, enum server_command command)
{
	if (options->command != COMMAND_SERVE) {
		fprintf(
		    stderr,
		    "monitor_server: specify only one of --backup, --restore and --step-down\n");
		return usage();
	}
	options->command = command;
	options->copy_path = optarg;
	return -1;
}

static int set_http(struct server_options *options)
{
	if (options->http_address != NULL) {
		fprintf(stderr, "monitor_server: specify --http only once\n");
		return usage();
	}
	options->http_address = optarg;
	return http_port_is_valid(optarg) ? -1 : usage();
}

static int read_option(int value, struct server_options *options)
{
	switch (value) {
	case BIND:
		options->endpoints[options->endpoint_count++] = optarg;
		return -1;
	case STATE:
		options->state_path = optarg;
		return -1;
	case JOURNAL:
		options->journal_path = optarg;
		return -1;
	case STANDBY:
		options->standby = true;
		return -1;
	case SYNC:
		options->unsynced = strcmp(optarg, "process") == 0;
		if (options->unsynced || strcmp(optarg, "full") == 0)
			return -1;
		fprintf(stderr, "monitor_server: --sync must be full or process, not \"%s\"\n",
		        optarg);
		return usage();
	case RECORD:
		options->record = optarg;
		return -1;
	case METRICS:
		options->metrics_path = optarg;
		return -1;
	case HTTP:
		return set_http(options);
	case BACKUP:
		return set_command(options, COMMAND_BACKUP);
	case RESTORE:
		return set_command(options, COMMAND_RESTORE);
	case STEP_DOWN:
		return set_command(options, COMMAND_STEP_DOWN);
	case ALLOW:
		options->core.allow_stop = true;
		return -1;
	case LEASE_ONLY:
		options->core.lease_only = true;
		return -1;
	case PLAIN:
		options->allow_plain = true;
		return -1;
	case LOG:
		options->log = true;
		return -1;
	case NO_SPIN:
		options->no_spin = true;
		return -1;
	case HELP:
		fputs(server_help, stdout);
		return 0;
	case VERSION:
		printf("monitor_server %s, protocol %d\n", DMONITOR_VERSION, DMONITOR_PROTOCOL);
		return 0;
	case '?':
		return usage();
	default:
		return read_number(&number_options[value - NUMBERS], optarg, options) ? -1
		                                                                      : usage();
	}
}

/* What holds unless it is said otherwise. */
static const struct server_options defaults = {
	.gate = { .silent_ms = 30000, .refused = 1000, .unread_kib = 4096 },
	.state_block = 1000000000,
	.grace_ms = 3000,
};

/* An etcd journal lowers the default size limits, and rules out a record, which covers one machine.
 */
static int fit_to_journal(struct server_options *options)
{
	const bool shared =
	    options->journal_path != NULL && journal_place_is_shared(options->journal_path);
	const struct dmonitor_limits *usual = &dmonitor_core_defaults.limits;
	struct dmonitor_limits *limits = &options->core.limits;

	if (limits->all_variable_bytes == 0)
		limits->all_variable_bytes =
		    shared ? SHARED_VARIABLE_BYTES : usual->all_variable_bytes;
	if (limits->queue_bytes == 0)
		limits->queue_bytes = shared ? SHARED_VARIABLE_BYTES : usual->queue_bytes;
	if (options->journal_path != NULL && !shared &&
	    asprintf(&options->journal_state_path, "%s.tokens", options->journal_path) < 0) {
		options->journal_state_path = NULL;
		fprintf(stderr, "monitor_server: out of memory\n");
		return 1;
	}
	if (options->state_path == NULL)
		options->state_path = options->journal_state_path;
	if (!shared || options->record == NULL)
		return -1;
	fprintf(stderr, "monitor_server: --record cannot be used with an etcd journal\n");
	return usage();
}

static int check_command(const struct server_options *options)
{
	const char *copy = options->copy_path, *fault;

	if (options->journal_path == NULL)
		fault = "--backup, --restore and --step-down need --journal";
	else if (copy == NULL && !journal_place_is_shared(options->journal_path))
		fault = "--step-down needs an etcd journal; with a journal file, send SIGTERM to "
		        "the active server";
	else if (copy != NULL && (copy[0] == '\0' || copy[0] == '-' || strstr(copy, "://") != NULL))
		fault = "--backup and --restore need the name of a local file; write ./NAME if it "
		        "begins with a dash";
	else
		return -1;
	fprintf(stderr, "monitor_server: %s\n", fault);
	return usage();
}

/* NULL, or the end of a warning that ${option} has no effect. */
static const char *why_unused(const struct option *option, const struct server_options *options)
{
	const int value = option->val;

	if (options->command != COMMAND_SERVE)
		return value == JOURNAL || value == BACKUP || value == RESTORE || value == STEP_DOWN
		           ? NULL
		           : "with --backup, --restore or --step-down";
	if (strcmp(option->name, "state-block") == 0 && options->state_path == NULL)
		return "without --state or a journal file";
	if (options->journal_path != NULL)
		return value == SYNC && options->unsynced &&
		               journal_place_is_shared(options->journal_path)
		           ? "with an etcd journal"
		           : NULL;
	return value == STANDBY || value == SYNC || strcmp(option->name, "outage-ms") == 0 ||
	               strcmp(option->name, "restart-grace-ms") == 0
	           ? "without --journal"
	           : NULL;
}

/* The server obeys the library's variable, so that one setting covers a whole benchmark. */
static int read_environment(struct server_options *options)
{
	const char *value = getenv("DMONITOR_NO_SPIN");

	if (value == NULL || value[0] == '\0' || strcmp(value, "0") == 0)
		return -1;
	options->no_spin = true;
	if (strcmp(value, "1") == 0)
		return -1;
	fprintf(stderr,
	        "monitor_server: invalid DMONITOR_NO_SPIN \"%.32s\" in the environment: expected 0 "
	        "or 1\n",
	        value);
	return usage();
}

int server_options_read(int argc, char **argv, struct server_options *options)
{
	static char default_endpoint[] = "tcp://127.0.0.1:5555";
	int status = -1;
	struct option all[WORD_OPTIONS + NUMBER_OPTIONS + 1];
	bool given[WORD_OPTIONS + NUMBER_OPTIONS] = { false };
	int value, index = 0;

	list_options(all);
	*options = defaults;
	options->core = dmonitor_core_defaults;
	options->core.outage_ms = JOURNAL_OUTAGE_MS;
	options->core.limits.sessions = 0;
	options->core.limits.all_variable_bytes = options->core.limits.queue_bytes = 0;
	options->endpoints = calloc((size_t)argc + 1, sizeof(*options->endpoints));
	if (options->endpoints == NULL) {
		fprintf(stderr, "monitor_server: out of memory\n");
		return 1;
	}
	while (status < 0 && (value = getopt_long(argc, argv, "", all, &index)) != -1) {
		status = read_option(value, options);
		given[index] = true;
		options->core.fixed_grace |= strcmp(all[index].name, "resume-ms") == 0;
	}
	if (status < 0)
		status = read_environment(options);
	if (status < 0 && optind < argc) {
		fprintf(stderr, "monitor_server: unexpected argument \"%s\"\n", argv[optind]);
		status = usage();
	}
	if (status < 0)
		status = fit_to_journal(options);
	if (status < 0 && options->command != COMMAND_SERVE)
		status = check_command(options);
	for (size_t i = 0; status < 0 && all[i].name != NULL; i++)
		if (given[i] && why_unused(&all[i], options) != NULL)
			fprintf(stderr, "monitor_server: warning: --%s has no effect %s\n",
			        all[i].name, why_unused(&all[i], options));
	if (options->journal_path == NULL) /* nobody is to wait for what is gone */
		options->core.outage_ms = 0;
	if (options->endpoint_count == 0)
		options->endpoints[options->endpoint_count++] = default_endpoint;
	return status;
}

void server_options_fini(struct server_options *options)
{
	free(options->journal_state_path);
	free(options->endpoints);
	options->endpoints = NULL;
}
