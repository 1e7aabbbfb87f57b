/* journal.c: dispatches the calls of journal.h to the file or etcd back end. */
#include "journal_backend.h"

#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/base/own_file.h"
#include "monitor/core/pacing.h"

const char *const journal_sync_names[] = { "full", "process", "data", NULL };

bool journal_stop_requested(void)
{
	sigset_t pending;

	sigpending(&pending);
	return sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1;
}

bool journal_place_is_shared(const char *place)
{
	return strncmp(place, "etcd://", 7) == 0 || strncmp(place, "etcds://", 8) == 0;
}

/* The etcd back end is a loadable module, so that a server with a file needs no libcurl. */
int journal_open(const char *place, const struct journal_wishes *wishes, struct journal **journal,
                 char *sentence)
{
	char path[PATH_MAX];

	if (!journal_place_is_shared(place))
		return journal_file_backend.open(place, wishes, journal, sentence);
	if (own_file_of_engine("journal_etcd.so", path, sizeof(path)) != 0)
		return server_say(sentence, ENOENT,
		                  "this build does not support etcd journals; install the libcurl "
		                  "development files and rebuild");
	void *library = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	const struct journal_backend *etcd =
	    library == NULL ? NULL : dlsym(library, "journal_etcd_backend");

	if (etcd == NULL)
		return server_say(sentence, ENOENT,
		                  "cannot load the etcd journal module: %s; install libcurl4",
		                  dlerror());
	return etcd->open(place, wishes, journal, sentence);
}

void journal_close(struct journal **journal)
{
	if (*journal != NULL)
		(*journal)->backend->close(*journal);
	*journal = NULL;
}

int journal_acquire(struct journal *journal, char *sentence)
{
	return journal->backend->acquire(journal, sentence);
}

bool journal_is_shared(const struct journal *journal)
{
	return journal->is_shared;
}

void journal_identity(const struct journal *journal, char *text, size_t room_bytes)
{
	journal->backend->identity(journal, text, room_bytes);
}

bool journal_is_old(const struct journal *journal)
{
	return journal->is_old;
}

const char *journal_stale_reason(const struct journal *journal)
{
	return journal->stale_reason;
}

int journal_read(struct journal *journal, struct dmonitor_core *core, char *sentence)
{
	return journal->backend->read(journal, core, sentence);
}

int journal_load_row(void *core, const struct dmonitor_row *row)
{
	return dmonitor_core_read(core, row);
}

const char *journal_end_sessions(struct dmonitor_core *core, uint64_t token, bool holds_off)
{
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START,
		                        .now_ns = dmonitor_core_time_ns(core),
		                        .server = "",
		                        .token = token,
		                        .grace_ms = 1,
		                        .old = true,
		                        .stale = holds_off };
	struct dmonitor_outbox outbox = { .count = 0 };
	const int result = dmonitor_core_step(core, &start, &outbox);

	dmonitor_outbox_fini(&outbox);
	return result == 0 ? dmonitor_core_check(core) : strerror(result);
}

int64_t journal_record_bytes(const struct journal *journal)
{
	return journal->record_bytes;
}

void journal_write(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes)
{
	journal->backend->write(journal, core, record_bytes);
	journal->commit_ns = 0;
}

int journal_admit(struct journal *journal, struct dmonitor_core *core,
                  const struct dmonitor_request *request)
{
	return journal->backend->admit == NULL ? 0
	                                       : journal->backend->admit(journal, core, request);
}

void journal_check_soon(struct journal *journal)
{
	journal->due_ns = 0;
}

int64_t journal_due_ns(struct journal *journal, const struct dmonitor_core *core)
{
	if (!dmonitor_core_changed(core))
		return journal->due_ns;
	if (journal->commit_ns == 0)
		journal->commit_ns = dmonitor_clock_now_ns() + COMMIT_DELAY_NS;
	return journal->commit_ns < journal->due_ns ? journal->commit_ns : journal->due_ns;
}

int journal_dump(struct journal *journal, dmonitor_row_function *take, void *context, int *format,
                 char *sentence)
{
	return journal->backend->dump(journal, take, context, format, sentence);
}

int journal_replace(struct journal *journal, const struct dmonitor_core *core, char *sentence)
{
	return journal->backend->replace(journal, core, sentence);
}

int journal_step_down(struct journal *journal, char *sentence)
{
	return journal->backend->step_down(journal, sentence);
}
