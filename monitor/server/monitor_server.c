/* monitor_server.c: the program: start-up, recovery from the journal, and shutdown. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/secret.h"
#include "monitor/base/shell_quote.h"
#include "monitor/core/core_gauges.h"
#include "monitor/base/descriptors.h"
#include "monitor/base/standard_output.h"
#include "monitor/journal/backup.h"
#include "http.h"
#include "outputs.h"
#include "server.h"
#include "monitor/journal/server_identity.h"
#include "monitor/transport/headroom.h"
#include "monitor/transport/server_log.h"
#include "server_options.h"
#include "standby.h"

#define HOW_TO_RAISE "ulimit -n, LimitNOFILE="

/* Further ones are for who comes back on a new connection, asks STATUS, or is silent. */
static int64_t connections_for(int64_t sessions)
{
	return sessions + sessions / 4 + 64;
}

static int refuse(const char *option, int64_t asked, int64_t most, int64_t limit, int64_t reserved)
{
	return server_fail(EMFILE,
	                   "%" PRId64 " connections need %" PRId64
	                   " file descriptors, but the process limit is %" PRId64
	                   "; raise the limit (" HOW_TO_RAISE "), or lower %s to %" PRId64,
	                   asked, descriptors_needed(asked) + reserved, limit, option, most);
}

/* What was left open: the usual numbers, as far as ${most} connections allow. */
static void choose(struct server_options *options, int64_t most, int64_t limit)
{
	const int64_t usual = dmonitor_core_defaults.limits.sessions;
	int64_t *sessions = &options->core.limits.sessions;
	int64_t *connections = &options->gate.connections;
	const int64_t wanted = connections_for(*sessions != 0 ? *sessions : usual);

	if (*connections == 0) {
		*connections = wanted < most ? wanted : most;
		most = *connections - *connections / 5;
		if (*sessions == 0 && most < usual) {
			*sessions = most;
			server_print(LOG_WARNS,
			             "serving at most %" PRId64 " clients instead of %" PRId64
			             " because the process is limited to %" PRId64
			             " file descriptors (" HOW_TO_RAISE ")",
			             most, usual, limit);
		}
	}
	if (*sessions == 0)
		*sessions = usual;
}

/* Raise the limit of descriptors as far as this process may, and fill in how many sessions and
 * connections there may be, where ${options} leave it open (0): the usual numbers, or fewer, which
 * is said. EMFILE, with a sentence, where there are too few for what was asked. */
static int server_descriptors_share(struct server_options *options)
{
	const int64_t reserved = options->http_address == NULL ? 0 : HTTP_DESCRIPTORS;
	const int64_t limit = descriptors_raise(), most = descriptors_connections(limit - reserved);

	if (most == 0)
		return server_fail(
		    EMFILE,
		    "the process limit of %" PRId64
		    " file descriptors is too low for even one client; raise the limit "
		    "(" HOW_TO_RAISE ")",
		    limit);
	if (options->gate.connections > most)
		return refuse("--max-connections", options->gate.connections, most, limit,
		              reserved);
	if (options->gate.connections == 0 && options->core.limits.sessions > most)
		return refuse("--max-sessions", options->core.limits.sessions, most, limit,
		              reserved);
	choose(options, most, limit);
	return 0;
}

void server_write_journal(void *context, bool sending)
{
	struct server *server = context;
	const int64_t begin_ns = dmonitor_clock_now_ns();
	const bool commits = dmonitor_core_changed(server->core);

	if (!sending && begin_ns < journal_due_ns(server->journal, server->core))
		return;
	/* The wall clock is read last here, and first in start(), so that no item becomes due
	 * early. */
	dmonitor_core_note_wall(server->core,
	                        dmonitor_clock_wall_ns() - begin_ns - server->ahead_ns);
	journal_write(server->journal, server->core, recorder_bytes(server->recorder));
	if (commits)
		telemetry_note_commit(server->telemetry, dmonitor_clock_now_ns() - begin_ns);
}

static void suspend(void *context, bool suspended)
{
	struct server *server = context;

	if (server->health.role != SERVER_ACTIVE && server->health.role != SERVER_SUSPENDED)
		return;
	server->health.role = suspended ? SERVER_SUSPENDED : SERVER_ACTIVE;
	dmonitor_transport_suspend(server->transport, suspended);
	if (!suspended)
		grace_resume(&server->grace);
}

/* Go on by what the journal has: 0, or what is wrong, which has been said. */
static int read_journal(struct server *server)
{
	char sentence[SERVER_SENTENCE_BYTES];
	int result;

	if (server->journal == NULL)
		return 0;
	dmonitor_core_keep(server->core);
	result = journal_read(server->journal, server->core, sentence);
	if (result != 0)
		return server_fail(result, "%s", sentence);
	if (server->recorder != NULL && journal_record_bytes(server->journal) == 0 &&
	    dmonitor_core_changed(server->core))
		return server_fail(EINVAL, "cannot start a record from a journal that already "
		                           "contains state; use --record with a new journal");
	return 0;
}

static void warn_of_excess(int64_t size_bytes, int64_t limit_bytes, const char *option,
                           const char *exception)
{
	if (size_bytes > limit_bytes)
		server_print(LOG_WARNS,
		             "warning: the journal holds %" PRId64 " bytes, more than %s %" PRId64
		             "; clients cannot add data until you raise the limit or they remove "
		             "some%s",
		             size_bytes, option, limit_bytes, exception);
}

static void warn_of_holdoff(const struct server *server, const char *path, int64_t now_ns)
{
	const char *reason = journal_stale_reason(server->journal);
	const int64_t holdoff_ms = dmonitor_core_holdoff_ms(server->core, now_ns);
	char word[PATH_MAX];
	char remedy[2 * PATH_MAX + 128] = "";

	if (holdoff_ms == 0)
		return;
	dmonitor_shell_quote(path, word, sizeof(word));
	if (!journal_is_shared(server->journal))
		sentence(remedy, sizeof(remedy),
		         ". If none of them is running, you can stop the server and skip the wait "
		         "with: monitor_server --journal %s --restore %s",
		         word, word);
	server_print(LOG_WARNS,
	             "warning: journal %s %s; granting no monitor or item for %" PRId64
	             " ms, until the leases of earlier clients have expired%s",
	             journal_is_shared(server->journal) ? "in etcd" : path,
	             reason != NULL ? reason : "was restored, or stale at an earlier start",
	             holdoff_ms, remedy);
}

static int start(struct server *server, const struct server_options *options)
{
	char identity[DMONITOR_ID_BYTES + 1];
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_START,
		                        .server = identity,
		                        .token = (uint64_t)dmonitor_clock_wall_ns(),
		                        .grace_ms = options->grace_ms };
	struct dmonitor_totals totals;
	const char *fault;
	int result;

	if (server->state != NULL)
		event.token = server_state_first(server->state);
	if (event.token <= dmonitor_core_token(server->core))
		event.token = dmonitor_core_token(server->core) + 1;
	if (server->journal == NULL) {
		server_identity(identity, sizeof(identity));
		return server_step(server, &event);
	}
	journal_identity(server->journal, identity, sizeof(identity));
	event.downtime_ns = dmonitor_core_downtime_ns(server->core, dmonitor_clock_wall_ns());
	event.old = journal_is_old(server->journal);
	/* --restore stores a hold-off, unless the operator has cancelled it. */
	event.stale = journal_stale_reason(server->journal) != NULL ||
	              (event.old && dmonitor_core_holdoff_ms(server->core, 0) != 0);
	event.whole_leases = journal_is_shared(server->journal);
	if (journal_is_shared(server->journal)) {
		event.now_ns = dmonitor_core_time_ns(server->core);
		server->ahead_ns = event.now_ns - dmonitor_clock_now_ns();
	}
	result = server_step(server, &event);
	grace_init(&server->grace, options->grace_ms, options->core.outage_ms, event.now_ns);
	dmonitor_core_totals(server->core, &totals);
	warn_of_excess(totals.variable_bytes, options->core.limits.all_variable_bytes,
	               "--max-all-variable-bytes", "");
	warn_of_excess(totals.items.bytes, options->core.limits.queue_bytes, "--max-queue-bytes",
	               ", but workers can still put their results into queues");
	fault = result == 0 ? dmonitor_core_check(server->core) : NULL;
	if (fault != NULL)
		return server_fail(
		    EINVAL,
		    "journal %s is inconsistent or exceeds the configured "
		    "limits: %s; restore it from a backup, or start with the limits that it "
		    "was written with",
		    dmonitor_secret_in_url(options->journal_path) ? "in etcd"
		                                                  : options->journal_path,
		    fault);
	warn_of_holdoff(server, options->journal_path, event.now_ns);
	if (result == 0)
		dmonitor_transport_before_sending(server->transport, server_write_journal, server);
	return result;
}

/* 0, or what is wrong, which has been said. */
static int open_state(struct server *server, const struct server_options *options)
{
	const char *path = options->state_path;
	char sentence[SERVER_SENTENCE_BYTES];
	uint64_t first = (uint64_t)dmonitor_clock_wall_ns(), reserved;
	int result;

	if (path == NULL)
		return 0;
	/* The journal may have been used without --state before. */
	if (options->journal_state_path != NULL &&
	    server_state_read(options->journal_state_path, &reserved, sentence) == 0 &&
	    reserved > first)
		first = reserved;
	result = server_state_open(path, (uint64_t)options->state_block, first, &server->state,
	                           sentence);
	return result == 0 ? 0 : server_fail(result, "%s", sentence);
}

/* The same of the journal. */
static int open_journal(struct server *server, const struct server_options *options)
{
	const struct journal_wishes wishes = { .sync = options->sync,
		                               .standby = options->standby,
		                               .one_mount = options->one_mount,
		                               .no_quota = options->no_quota,
		                               .health = &server->health.journal,
		                               .on_fatal_error = outputs_finish,
		                               .suspend = suspend,
		                               .context = server };
	char sentence[SERVER_SENTENCE_BYTES];
	int result;

	if (options->journal_path == NULL)
		return 0;
	result = journal_open(options->journal_path, &wishes, &server->journal, sentence);
	return result == 0 ? 0 : server_fail(result, "%s", sentence);
}

/* The same of the record. */
static int open_record(struct server *server, const struct server_options *options)
{
	int result;

	if (options->record == NULL)
		return 0;
	const bool continues = server->journal != NULL && journal_record_bytes(server->journal) > 0;
	if (continues)
		result = recorder_go_on(options->record, journal_record_bytes(server->journal),
		                        &options->core, &server->recorder);
	else
		result = recorder_open(options->record, &options->core, &server->recorder);
	if (result == EEXIST)
		fprintf(stderr,
		        "monitor_server: record file %s already exists; remove it or choose a "
		        "different --record\n",
		        options->record);
	else if (result == EINVAL && continues)
		fprintf(stderr,
		        "monitor_server: cannot open record file %s: it lacks events that the "
		        "journal has, as after a power failure; start without --record\n",
		        options->record);
	else if (result != 0)
		fprintf(stderr, "monitor_server: cannot open record file %s: %s\n", options->record,
		        result == ENXIO ? "it must be a regular file" : strerror(result));
	return result;
}

static int open_core(struct server *server, const struct server_options *options)
{
	int result = ENOMEM;

	server->core = dmonitor_core_new(&options->core);
	if (server->core != NULL)
		result =
		    dmonitor_transport_new(&options->gate, !options->no_spin, &server->transport);
	server->revocation = (struct revocation){ .keys = &server->keys.list,
		                                  .core = server->core,
		                                  .transport = server->transport,
		                                  .step = server_step,
		                                  .context = server };
	return result == 0 ? 0 : server_fail(result, "cannot start: %s", strerror(result));
}

static int recover(struct server *server, const struct server_options *options)
{
	int result = open_journal(server, options);

	if (result == 0 && server->journal != NULL)
		result = standby_await_takeover(server, options);
	if (result == 0)
		result = open_state(server, options);
	if (result == 0)
		result = open_record(server, options);
	if (result == 0)
		result = read_journal(server);
	if (result == 0)
		result = start(server, options);
	if (options->default_journal != NULL && result == 0)
		server_print(LOG_NOTES, "journal %s", options->default_journal);
	else if (options->default_journal != NULL)
		server_print(LOG_FAILS,
		             "cannot start with the default journal; " SERVER_OTHER_JOURNAL);
	return result;
}

static int run(struct server_options *options)
{
	struct server server = { .health.role = SERVER_STARTING };
	int result = server_descriptors_share(options);

	outputs_protect(STDOUT_FILENO);
	server_log_begin(options->log);
	if (result == 0)
		result = open_core(&server, options);
	if (result == 0)
		result = server_keys_open(options, server.transport, &server.keys);
	if (result == 0)
		result = telemetry_open(options, &server.health, server.transport, &server.keys,
		                        &server.telemetry);
	if (result == 0)
		result = recover(&server, options);
	if (result == 0)
		result = endpoints_listen(options, server.transport, &server.keys);
	if (result != 0)
		recorder_discard(&server.recorder);
	if (result == 0) {
		headroom_adopt_cgroup_limit();
		server.health.role = SERVER_ACTIVE;
		server_log_notify("READY=1\nSTATUS=active");
		result = server_serve(&server);
	}
	server.health.role = SERVER_STOPPING;
	if (server.journal != NULL)
		journal_check_soon(server.journal);
	dmonitor_transport_free(&server.transport);
	telemetry_close(&server.telemetry);
	recorder_close(&server.recorder, result == 0, dmonitor_clock_now_ns());
	dmonitor_outbox_fini(&server.outbox);
	dmonitor_core_free(&server.core);
	server_state_close(&server.state); /* a standby opens it as soon as it has the journal */
	journal_close(&server.journal);
	server_keys_close(&server.keys);
	return result == 0 || result == ECANCELED ? 0 : 1;
}

/* Carry out --backup, --restore or --step-down, and return the exit status. */
static int run_command(const struct server_options *options)
{
	struct journal_health health = { .state = JOURNAL_AVAILABLE };
	const struct journal_wishes wishes = { .sync = JOURNAL_SYNC_FULL,
		                               .health = &health,
		                               .on_fatal_error = outputs_finish };
	char sentence[SERVER_SENTENCE_BYTES];
	struct journal *journal = NULL;
	int result = journal_open(options->journal_path, &wishes, &journal, sentence);

	if (result == 0 && options->command == COMMAND_BACKUP)
		result = backup_write(journal, options->copy_path, sentence);
	else if (result == 0 && options->command == COMMAND_RESTORE)
		result =
		    backup_restore(journal, options->journal_path, options->copy_path, sentence);
	else if (result == 0)
		result = journal_step_down(journal, sentence);
	journal_close(&journal);
	if (result != 0)
		fprintf(stderr, "monitor_server: %s\n", sentence);
	return result == 0 ? 0 : 1;
}

int main(int argc, char **argv)
{
	struct server_options options;
	int status;

	descriptors_keep_standard();
	/* Who reads what we say may leave while others are served. */
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	outputs_protect(STDERR_FILENO);
	server_log_wrap_stderr();
	status = server_options_read(argc, argv, &options);
	if (status < 0) {
		status = options.command == COMMAND_SERVE ? run(&options) : run_command(&options);
	} else if (status == 0 && standard_output_flush() != 0) {
		fprintf(stderr, "monitor_server: cannot write to stdout: %s\n",
		        strerror(standard_output_flush()));
		status = 1;
	}
	server_options_fini(&options);
	return status;
}
