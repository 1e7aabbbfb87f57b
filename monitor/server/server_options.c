/* server_options.c: the command line of monitor_server. After a change, run `make docs`. */
#include "server_options.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/options.h"
#include "monitor/dmonitor.h"
#include "monitor/journal/journal_place.h"
#include "monitor/transport/server_log.h"
#include "http_port.h"

static char default_endpoint[] = "tcp://127.0.0.1:5555";

/* Of variables in etcd, which keeps all changes of the last seconds, and 2 GiB by default. */
#define SHARED_VARIABLE_BYTES (INT64_C(64) << 20)
#define DEFAULT_BYTES_HELP    "1073741824, or 67108864 with an etcd journal"

static int add_endpoint(struct option_parser *parser)
{
	struct server_options *options = parser->target;

	options->endpoints[options->endpoint_count++] = parser->value;
	return OPTIONS_CONTINUE;
}

static int read_tenure(struct option_parser *parser)
{
	return strcmp(parser->value, "none") == 0 ? options_store(parser, (uint64_t)-1)
	                                          : option_integer(parser);
}

static int read_http(struct option_parser *parser)
{
	if (*(const char **)parser->member != NULL)
		return options_refuse(parser, "specify --http only once");
	if (!http_port_is_valid(parser->value))
		return options_expect(parser, "HOST:PORT with a port up to 65535, such as "
		                              "127.0.0.1:9555, [::1]:9555 or *:9555");
	return option_text(parser);
}

static int read_file(struct option_parser *parser)
{
	return parser->value[0] == '\0' ? options_expect(parser, "the name of a file")
	                                : option_text(parser);
}

/* The warning names neither journal, because an etcd URL may contain a password. */
static int read_journal(struct option_parser *parser)
{
	if (*(const char **)parser->member != NULL)
		server_print(LOG_WARNS, "warning: only the last --journal has an effect");
	return read_file(parser);
}

static int read_command(struct option_parser *parser)
{
	struct server_options *options = parser->target;

	if (options->command != COMMAND_SERVE)
		return options_refuse(parser,
		                      "specify only one of --backup, --restore and --step-down");
	options->command = options_given(parser, "--backup")    ? COMMAND_BACKUP
	                   : options_given(parser, "--restore") ? COMMAND_RESTORE
	                                                        : COMMAND_STEP_DOWN;
	options->copy_path = parser->value;
	return OPTIONS_CONTINUE;
}

static int print_version(struct option_parser *parser)
{
	printf("%s %s, protocol %d\n", parser->program, DMONITOR_VERSION, DMONITOR_PROTOCOL);
	return 0;
}

#define MEMBER(name)            OPTION_MEMBER(struct server_options, name)
#define INTEGER(name, min, max) "N", option_integer, MEMBER(name), min, max

/* The scope of options that draw a warning without a journal. */
static const char with_journal[] = "with a journal";

static const struct option_row rows[] = {
	{ .help = "usage: monitor_server [--bind ENDPOINT]... [options]\n\n"
	          "Serves named monitors (locks with condition variables and shared data) to\n"
	          "clients until it receives SIGTERM or SIGINT. Prints 'listening ENDPOINT' for\n"
	          "each endpoint when it is ready to accept connections.\n\n" },
	{ "--bind", "ENDPOINT", add_endpoint, .default_help = default_endpoint, .is_endpoint = true,
	  .help = "listen on ENDPOINT; may be repeated" },
	{ "--allow-plain", NULL, option_on, MEMBER(allow_plain),
	  .help =
	      "admit everyone who can reach an unauthenticated endpoint. Such an endpoint needs "
	      "this option unless it is on loopback or ipc" },
	{ "--allow-group", "GROUP", option_text, MEMBER(group),
	  .help = "on loopback, admit the members of GROUP as well as the server's user and root" },
	{ "--allow-any-renewal", NULL, option_on, MEMBER(any_renewal),
	  .help =
	      "on a reload, use the server's new TLS certificate even if clients would probably "
	      "reject it, as after a change of its authority or host names" },
	{ "--lease-ms", INTEGER(core.lease_ms, 200, 3600000), .initial = "5000",
	  .help = "time in ms without a message or heartbeat after which a session expires, unless "
	          "its client requests a different lease" },
	{ "--lease-only", NULL, option_on, MEMBER(core.lease_only),
	  .help = "keep the session of a disconnected client until its lease expires, even if the "
	          "client seems to have crashed. Use this behind a transparent proxy" },
	{ "--resume-ms", INTEGER(core.resume_ms, 1, 60000),
	  .default_help = "not set; only polling clients then get a grace period, of 50 ms",
	  .help = "give every disconnected client a reconnect grace period of N ms instead of its "
	          "lease. With --lease-only, N applies only to polling clients" },
	{ "--tenure-us", "N", read_tenure, MEMBER(core.tenure_us), 0, 1000000, OPTION_WORDS("none"),
	  .initial = "100",
	  .help = "time in microseconds that a client may keep using a lent (locally cached) "
	          "monitor while other clients wait. Clients raise a value above 0 to at least a "
	          "quarter of their round-trip time; 'none' disables lending" },
	{ "--max-hold-ms", INTEGER(core.max_hold_ms, 1, 3600000), .default_help = "no limit",
	  .help = "evict a client that holds a monitor for more than N ms, as if it had crashed; a "
	          "lent monitor that no other client is queued for is exempt" },
	{ "--record", "FILE", read_file, MEMBER(record),
	  .help = "record every event in FILE, for verification with monitor_check. FILE must not "
	          "exist, unless the server is recovering from a journal. It contains session "
	          "secrets" },
	{ "--metrics", "FILE", option_text, MEMBER(metrics_path),
	  .help = "write the server's metrics to FILE every 15 s, for the textfile collector of "
	          "the Prometheus node exporter" },
	{ "--http", "HOST:PORT", read_http, MEMBER(http_address),
	  .help = "serve /metrics, /health and /ready over HTTP, even as a standby. The pages have "
	          "no authentication" },
	{ "--log", NULL, option_on, MEMBER(log),
	  .default_help = "off, but always on under journald",
	  .help = "log evictions, refused clients and sessions that end while holding a monitor or "
	          "reserved items to stderr" },
	{ "--no-spin", NULL, option_on, MEMBER(no_spin),
	  .help = "sleep as soon as there is no request. By default, a busy server first polls for "
	          "up to 50 microseconds, which lowers latency but can use more CPU time. "
	          "DMONITOR_NO_SPIN=1 in the environment also sets this" },
	{ "--allow-stop", NULL, option_on, MEMBER(core.allow_stop),
	  .help = "accept STOP_SERVER requests from other machines" },
	{ "--help", NULL, option_help, .help = "print this help" },
	{ "--version", NULL, print_version, .help = "print the version" },

	{ .help =
	      "\nEndpoints: tcp://HOST:PORT listens on TCP; with * as PORT the system chooses a\n"
	      "port. ipc:///path/to/socket serves only this machine. zeromq+tcp:// and\n"
	      "zeromq+ipc:// use libzmq sockets, which are slower and safe only on trusted\n"
	      "networks.\n\n"
	      "Authentication: by default, the server admits only its own user and root, on this\n"
	      "machine. tls+tcp://HOST:PORT?ca=FILE&cert=FILE&key=FILE[&keys=FILE] encrypts\n"
	      "connections and authenticates clients by certificate, and\n"
	      "curve+tcp://HOST:PORT?keys=FILE by key; ipc://PATH?keys=FILE authenticates them\n"
	      "by user and group. The keys= file lists the clients and their permissions. All\n"
	      "files are reloaded on SIGHUP.\n\n"
	      "Persistence and failover:\n" },
	{ "--journal", "FILE", read_journal, MEMBER(journal_path), .login_scheme = "etcd",
	  .default_help = "a file in $STATE_DIRECTORY, $XDG_STATE_HOME, ~/.local/state or /var/tmp",
	  .help = "persist the state in FILE, which is created on first start and contains session "
	          "secrets. After a crash or shutdown the restarted server recovers the state, and "
	          "clients see only a pause. Fencing tokens are reserved in FILE.tokens unless "
	          "--state is given" },
	{ "--journal", "etcd://HOST:PORT,HOST:PORT,HOST:PORT/NAME",
	  .help = "persist the state in etcd, for failover between machines: one server is active "
	          "and the others are standbys. etcds:// uses TLS. Credentials are read from "
	          "ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER and ETCDCTL_PASSWORD, "
	          "as in etcdctl" },
	{ "--in-memory", NULL, option_on, MEMBER(in_memory),
	  .default_help = "off, but on with --record, or if the first endpoint has the port * or "
	                  "is an abstract socket",
	  .help = "keep no journal, so that a restart loses all locks, variables and items" },
	{ "--standby", NULL, option_on, MEMBER(standby), .scope = "with --journal",
	  .help = "if another server is using the journal file, wait until it exits and then take "
	          "over" },
	{ "--assume-one-mount", NULL, option_on, MEMBER(one_mount), .scope = with_journal,
	  .help = "declare that all servers open the journal file through the same mount, so that "
	          "its lock is reliable even on FUSE and similar file systems" },
	{ "--no-quota", NULL, option_on, MEMBER(no_quota), .scope = with_journal,
	  .help =
	      "let the data of a journal file fill its whole volume, instead of 40% of it. On a "
	      "full volume, the server stops replying until space is freed" },
	{ "--sync", "MODE", option_word, MEMBER(sync), .words = journal_sync_names,
	  .default_help = "data, but full with --journal", .scope = with_journal,
	  .help = "which confirmed changes of a journal file survive a power failure: all with "
	          "'full', items and variables with 'data', and possibly none with 'process'. All "
	          "survive a crash of the server. Except with 'full', a reboot ends all sessions" },
	{ "--restart-grace-ms", INTEGER(grace_ms, 100, 3600000), .initial = "3000",
	  .scope = with_journal,
	  .help = "time in ms that clients have to reconnect after a restart, unless their lease "
	          "is longer" },
	{ "--outage-ms", INTEGER(core.outage_ms, 0, 3600000), .initial = "30000",
	  .scope = with_journal,
	  .help = "time in ms for which clients keep retrying an unreachable server, even if their "
	          "lease has expired. A restarted server also keeps the monitors of silent polling "
	          "clients for this long" },

	{ .help = "\nCommands, which act on the journal given with --journal and then exit:\n" },
	{ "--backup", "COPY", read_command,
	  .help = "write a consistent snapshot of the journal to the file COPY, whether or not a "
	          "server is running" },
	{ "--restore", "COPY", read_command,
	  .help = "replace the journal with the variables and queues in COPY; all servers must be "
	          "stopped. A backup of a file can be restored to etcd, and vice versa" },
	{ "--step-down", NULL, read_command,
	  .help = "make the active server of an etcd journal hand over to a standby" },

	{ .help = "\nFencing tokens:\n" },
	{ "--state", "FILE", read_file, MEMBER(state_path),
	  .help = "reserve fencing tokens in FILE before issuing them, so that they increase "
	          "across restarts regardless of the wall clock. FILE is created on first start" },
	{ "--state-block", INTEGER(state_block, 1000, 1000000000000), .initial = "1000000000",
	  .help = "number of fencing tokens to reserve at a time, from 1000 to 10^12" },

	{ .help =
	      "Tokens start above the last one in the state file or the journal, and above the\n"
	      "wall-clock time in nanoseconds.\n\n"
	      "A request that would exceed one of these limits fails with the error 'limit':\n" },
	{ "--max-sessions", INTEGER(core.limits.sessions, 1, 1000000),
	  .default_help = "10000, or fewer with a warning if file descriptors are too few",
	  .help = "maximum concurrent clients" },
	{ "--max-monitors", INTEGER(core.limits.monitors, 1, 10000000), .initial = "200000",
	  .help = "maximum monitors in use. The same limit applies separately to queues, and to "
	          "the 'abandoned' flags of unused monitors" },
	{ "--max-conditions", INTEGER(core.limits.conditions, 1, 1000000), .initial = "10000",
	  .help = "maximum conditions with waiters per monitor" },
	{ "--max-clients", INTEGER(core.limits.clients, 1, 1000000), .initial = "10000",
	  .help = "maximum clients per monitor, counting the owner, queued clients and waiters" },
	{ "--max-places", INTEGER(core.limits.places, 1, 1000000), .initial = "10000",
	  .help = "maximum monitors that one client holds, is queued for or waits in; separately, "
	          "its queue handles" },
	{ "--max-ids", INTEGER(core.limits.ids, 1, 1000000), .initial = "64",
	  .help = "maximum clients per connection" },
	{ "--max-variables", INTEGER(core.limits.variables, 1, DMONITOR_VARIABLES),
	  .initial = "16384", .help = "maximum variables per monitor" },
	{ "--max-variable-bytes", INTEGER(core.limits.variable_bytes, 1, DMONITOR_VARIABLE_BYTES),
	  .initial = "1048576", .help = "maximum bytes of variable names and values per monitor" },
	{ "--max-all-variable-bytes", INTEGER(core.limits.all_variable_bytes, 1, INT64_C(1) << 50),
	  .default_help = DEFAULT_BYTES_HELP,
	  .help = "maximum bytes of variables in all monitors, counting 256 extra bytes per "
	          "variable; up to 2^50" },
	{ "--max-queue-bytes", INTEGER(core.limits.queue_bytes, 1, INT64_C(1) << 50),
	  .default_help = DEFAULT_BYTES_HELP,
	  .help = "maximum bytes of items in all queues, in any state, counting 128 extra bytes "
	          "per item; up to 2^50. Only puts are refused, and workers may exceed the limit "
	          "to store their results" },

	{ .help = "\nThe server closes a connection that exceeds one of these limits:\n" },
	{ "--max-connections", INTEGER(gate.connections, 1, 2000000),
	  .default_help = "5/4 of --max-sessions plus 64, as file descriptors allow",
	  .help = "maximum concurrent connections. At the limit, the server closes the oldest "
	          "connection that has sent no valid message, or else the new one. Each connection "
	          "needs a file descriptor. If there are too few for an explicit --max-connections "
	          "or --max-sessions, the server reports the highest possible value and exits" },
	{ "--silent-ms", INTEGER(gate.silent_ms, 100, 3600000), .initial = "30000",
	  .help = "time in ms within which a new connection must send a valid message, and an "
	          "incomplete message must grow" },
	{ "--max-refused", INTEGER(gate.refused, 1, 1000000000), .initial = "1000",
	  .help = "maximum consecutive refused messages on one connection" },
	{ "--max-unread-kib", INTEGER(gate.unread_kib, 64, 1048576), .initial = "4096",
	  .help = "maximum KiB of incomplete messages buffered per connection" },

	{ .help =
	      "\nExit status: 0 normal shutdown, 1 startup or runtime failure, 2 usage error.\n" },
	{ .help = NULL },
};

/* Unless told otherwise, keep a journal for the first endpoint. An invalid one is reported later.
 */
static int choose_journal(const struct option_parser *parser, struct server_options *options)
{
	char sentence[SERVER_SENTENCE_BYTES], text[PATH_MAX];
	struct endpoint endpoint;

	if (options->in_memory && options->journal_path != NULL)
		return options_refuse(parser, "specify only one of --journal and --in-memory");
	if (options->standby && options->journal_path == NULL)
		return options_refuse(parser, "--standby needs the active server's --journal");
	if (options->journal_path != NULL || options->in_memory || options->record != NULL)
		return OPTIONS_CONTINUE;
	snprintf(text, sizeof(text), "%s", options->endpoints[0]);
	if (endpoint_is_tls(text))
		endpoint_cut_tls(text, NULL);
	else
		endpoint_cut_keys(text);
	if (endpoint_read(text, true, &endpoint) != NULL || !journal_place_suits(&endpoint))
		return OPTIONS_CONTINUE;
	if (journal_place_choose(&endpoint, &options->default_journal, sentence) != 0)
		return server_fail(1, "%s; " SERVER_OTHER_JOURNAL, sentence);
	options->journal_path = options->default_journal;
	if (!options_given(parser, "--sync"))
		options->sync = JOURNAL_SYNC_DATA;
	return OPTIONS_CONTINUE;
}

/* An etcd journal lowers the default size limits, and rules out a record, which covers one machine.
 */
static int fit_to_journal(const struct option_parser *parser, struct server_options *options)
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
		return OPTIONS_CONTINUE;
	return options_refuse(parser, "--record cannot be used with an etcd journal");
}

static int check_command(const struct option_parser *parser, const struct server_options *options)
{
	const char *copy = options->copy_path;

	if (options->journal_path == NULL)
		return options_refuse(
		    parser, "--backup, --restore and --step-down need --journal; a server logs "
		            "the path of its default journal when it starts");
	if (copy == NULL && !journal_place_is_shared(options->journal_path))
		return options_refuse(parser, "--step-down needs an etcd journal; with a journal "
		                              "file, send SIGTERM to the active server");
	if (copy != NULL && (copy[0] == '\0' || copy[0] == '-' || strstr(copy, "://") != NULL))
		return options_refuse(parser, "--backup and --restore need the name of a local "
		                              "file; write ./NAME if it begins with a dash");
	return OPTIONS_CONTINUE;
}

/* NULL, or the end of a warning that the option in ${row} has no effect. */
static const char *why_unused(const struct option_row *row, const struct server_options *options)
{
	if (options->command != COMMAND_SERVE)
		return row->read == read_command || strcmp(row->name, "--journal") == 0
		           ? NULL
		           : "with --backup, --restore or --step-down";
	if (strcmp(row->name, "--metrics") == 0 && options->metrics_path == NULL)
		return "with an empty file name";
	if (strcmp(row->name, "--state-block") == 0 && options->state_path == NULL)
		return "without --state or a journal file";
	if (options->journal_path == NULL)
		return row->scope == with_journal ? "without a journal" : NULL;
	const bool is_for_files =
	    (strcmp(row->name, "--sync") == 0 && options->sync != JOURNAL_SYNC_FULL) ||
	    strcmp(row->name, "--no-quota") == 0 || strcmp(row->name, "--assume-one-mount") == 0;

	if (is_for_files && journal_place_is_shared(options->journal_path))
		return "with an etcd journal";
	return NULL;
}

/* The server obeys the library's variable, so that one setting covers a whole benchmark. */
static int read_environment(const struct option_parser *parser, struct server_options *options)
{
	const char *value = getenv("DMONITOR_NO_SPIN");

	if (value == NULL || value[0] == '\0' || strcmp(value, "0") == 0)
		return OPTIONS_CONTINUE;
	options->no_spin = true;
	if (strcmp(value, "1") == 0)
		return OPTIONS_CONTINUE;
	return options_refuse(
	    parser, "invalid DMONITOR_NO_SPIN \"%.32s\" in the environment: expected 0 or 1",
	    value);
}

int server_options_read(int argc, char **argv, struct server_options *options)
{
	struct option_parser parser = { "monitor_server", rows, .target = options };
	int status;

	*options = (struct server_options){ .core = dmonitor_core_defaults };
	options->core.limits.sessions = 0;
	options->core.limits.all_variable_bytes = options->core.limits.queue_bytes = 0;
	options->endpoints = calloc((size_t)argc + 1, sizeof(*options->endpoints));
	if (options->endpoints == NULL) {
		fprintf(stderr, "monitor_server: out of memory\n");
		return 1;
	}
	status = options_read(&parser, argc, argv);
	options->core.fixed_grace = options_given(&parser, "--resume-ms");
	if (options->metrics_path != NULL && options->metrics_path[0] == '\0')
		options->metrics_path = NULL;
	if (status < 0)
		status = read_environment(&parser, options);
	if (options->endpoint_count == 0)
		options->endpoints[options->endpoint_count++] = default_endpoint;
	if (status < 0 && options->command == COMMAND_SERVE)
		status = choose_journal(&parser, options);
	if (status < 0)
		status = fit_to_journal(&parser, options);
	if (status < 0 && options->command != COMMAND_SERVE)
		status = check_command(&parser, options);
	for (size_t i = 0; status < 0 && rows[i].help != NULL; i++)
		if (parser.given[i] && why_unused(&rows[i], options) != NULL)
			server_print(LOG_WARNS, "warning: %s has no effect %s", rows[i].name,
			             why_unused(&rows[i], options));
	if (options->journal_path == NULL) /* nobody is to wait for what is gone */
		options->core.outage_ms = 0;
	return status;
}

void server_options_fini(struct server_options *options)
{
	free(options->default_journal);
	free(options->journal_state_path);
	free(options->endpoints);
	options->endpoints = NULL;
}
