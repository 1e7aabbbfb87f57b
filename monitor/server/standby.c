/* standby.c: checks a standby's configuration at start-up, then waits to take over the journal. */
#include "standby.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/core/core_kept.h"
#include "monitor/transport/server_log.h"

/* The notification that extends systemd's start timeout by an hour while the journal loads. */
#define LOADING "EXTEND_TIMEOUT_USEC=3600000000\nSTATUS=loading the journal"

/* Return 0 if the server can write ${path}${suffix}, and create files in its directory. */
static int check_writable(const char *what, const char *path, const char *suffix, char *sentence)
{
	char real[PATH_MAX], name[PATH_MAX + 8];

	snprintf(name, sizeof(name), "%s%s", realpath(path, real) != NULL ? real : path, suffix);
	if ((access(name, W_OK) == 0 || errno == ENOENT) && access(dirname(name), W_OK | X_OK) == 0)
		return 0;
	return server_say(sentence, errno, "cannot use %s %s: cannot write to %s: %s", what, path,
	                  name, strerror(errno));
}

static int check_state(const char *path, char *sentence)
{
	uint64_t reserved;
	const int result = server_state_read(path, &reserved, sentence);

	return result != 0 && result != ENOENT
	           ? result
	           : check_writable("state file", path, ".lock", sentence);
}

/* Check that the --record file is writable and, unless the journal is empty, can be continued. */
static int check_record(const struct server *server, const char *path, char *sentence)
{
	const int64_t recorded_bytes = journal_record_bytes(server->journal);
	struct stat status;

	if (recorded_bytes >= 0 &&
	    (recorded_bytes == 0 || stat(path, &status) != 0 || status.st_size < recorded_bytes))
		return server_say(sentence, EINVAL,
		                  "cannot continue record %s; give the standby the same --record "
		                  "as the active server, or none",
		                  path);
	return access(path, W_OK) == 0 ? 0 : check_writable("record file", path, "", sentence);
}

/* Check that the journal fits this standby's limits, by loading it into a scratch core. Only the
 * limits on variables can make loading fail, so skip this if they have their defaults. */
static int check_limits(struct server *server, const struct server_options *options, char *sentence)
{
	const struct dmonitor_limits *limits = &options->core.limits;
	struct dmonitor_kept_row *rows = NULL;
	struct dmonitor_core *core;
	const char *fault = NULL;
	int format;

	if (limits->variables == DMONITOR_VARIABLES &&
	    limits->variable_bytes == DMONITOR_VARIABLE_BYTES)
		return 0;
	core = dmonitor_core_new(&options->core);
	if (core != NULL &&
	    journal_dump(server->journal, dmonitor_kept_take, &rows, &format, sentence) == 0 &&
	    dmonitor_kept_read(&rows, core) == 0)
		fault = journal_end_sessions(core, dmonitor_core_token(core) + 1, false);
	dmonitor_kept_forget(&rows);
	dmonitor_core_free(&core);
	return fault == NULL ? 0
	                     : server_say(sentence, EINVAL,
	                                  "this standby could not load journal %s: %s; use the "
	                                  "active server's limits",
	                                  options->journal_path, fault);
}

static int check(struct server *server, const struct server_options *options)
{
	char sentence[SERVER_SENTENCE_BYTES];
	int result = endpoints_check(options, &server->keys);

	if (result != 0)
		return result;
	if (!journal_is_shared(server->journal))
		result = check_writable("journal", options->journal_path, "-wal", sentence);
	if (result == 0 && !journal_is_shared(server->journal))
		result = check_writable("journal", options->journal_path, "-log", sentence);
	if (result == 0 && options->state_path != NULL)
		result = check_state(options->state_path, sentence);
	if (result == 0 && options->record != NULL)
		result = check_record(server, options->record, sentence);
	if (result == 0)
		result = check_limits(server, options, sentence);
	return result == 0 ? 0 : server_fail(result, "%s", sentence);
}

static bool take_hangup(void)
{
	const struct timespec now = { .tv_sec = 0 };
	sigset_t hangup;

	sigemptyset(&hangup);
	sigaddset(&hangup, SIGHUP);
	return sigtimedwait(&hangup, NULL, &now) == SIGHUP;
}

/* Begin the takeover. Reload the key file: its last change may have reached only the old server. */
static void take_over(struct server *server)
{
	server->health.role = SERVER_STARTING;
	server_log(LOG_NOTES, "taking over");
	server_keys_refresh(&server->keys, server->transport);
}

int standby_await_takeover(struct server *server, const struct server_options *options)
{
	char sentence[SERVER_SENTENCE_BYTES];
	bool ready = false;
	int result;

	/* Extend systemd's start timeout: opening a journal file may recover or convert it. */
	if (!journal_is_shared(server->journal))
		server_log_notify(LOADING);
	result = journal_acquire(server->journal, sentence);
	if (result == EAGAIN) {
		if (check(server, options) != 0)
			return EINVAL;
		server->health.role = SERVER_STANDBY;
		server_log(LOG_NOTES, "standing by for journal %s", options->journal_path);
	}
	while (result == EAGAIN) {
		/* Report readiness only once the journal is reachable: with etcd, the credentials
		 * and the format cannot be checked earlier. */
		if (!ready && (ready = server->health.journal.state == JOURNAL_AVAILABLE))
			server_log_notify("READY=1\nSTATUS=standby");
		if (take_hangup())
			server_keys_reload(&server->keys, server->transport);
		telemetry_update(server->telemetry, NULL, 0);
		result = journal_acquire(server->journal, sentence);
		if (journal_stop_requested())
			return ECANCELED;
		if (result == 0)
			take_over(server);
	}
	if (result == 0 && journal_is_shared(server->journal))
		server_log_notify(LOADING);
	return result == 0 ? 0 : server_fail(result, "%s", sentence);
}
