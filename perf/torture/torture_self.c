/* torture_self.c: a worker's session, which is followed by another one when it is lost, and what it
 * tells the harness. */
#include "torture_self.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../../monitor/clock.h"
#include "../base/sentence.h"
#include "../engines/engine.h"

/* How long to try for a new session: longer than any server or proxy says no. */
#define PATIENCE_NS (30 * DMONITOR_NS_PER_S)

bool torture_is_holder(const struct torture_self *self)
{
	return self->index >= self->torture->producers + self->torture->consumers;
}

uint32_t torture_phase(const struct torture_self *self)
{
	return atomic_load(&self->torture->shared->phase);
}

void torture_tell_place(const struct torture_self *self, uint64_t place)
{
	__atomic_store_n(&self->slot->watch.phase, place, __ATOMIC_RELEASE);
}

void torture_disconnect(struct torture_connection *connection)
{
	(void)bounded_buffer_close(&connection->buffer);
	connection->monitor = NULL; /* goes with the session */
	(void)dmonitor_disconnect(&connection->session);
}

/* Errors: those of the calls, with the reason in ${why}. */
static int connect_once(struct torture_self *self, char why[KEYS_SENTENCE_BYTES])
{
	const struct factors *factors = self->torture->factors;
	struct dmonitor_options options = {
		.label = self->label,
		.lease_ms = factors->lease_ns / DMONITOR_NS_PER_MS,
		.flags = engine_monitor_flags(factors),
	};
	char history[KEYS_TEXT_BYTES];
	if (self->run->recording != NULL) {
		recording_history_file(self->run->recording, self->index, (size_t)getpid(),
		                       history);
		options.history_path = history;
	}
	struct torture_connection *made = &self->connection;
	int failure = dmonitor_connect(self->endpoint, &options, &made->session);
	if (failure != 0) {
		sentence(why, KEYS_SENTENCE_BYTES, "%s", dmonitor_error(NULL));
		return failure;
	}
	sentence(self->slot->trace, sizeof(self->slot->trace), "%s",
	         dmonitor_server_id(made->session));
	if (torture_is_holder(self)) {
		failure = dmonitor_open(made->session, self->run->buffer_name, 0, &made->monitor);
	} else {
		failure = bounded_buffer_open(
		    made->session, self->run->buffer_name, (size_t)factors->capacity,
		    (size_t)factors->payload_bytes, (enum bounded_buffer_storage)factors->storage,
		    &made->buffer);
		if (failure == 0)
			bounded_buffer_watch(made->buffer, &self->slot->watch);
		self->actor.port = actor_port(made->buffer);
	}
	if (failure != 0) {
		sentence(why, KEYS_SENTENCE_BYTES, "%s", dmonitor_error(made->session));
		torture_disconnect(made);
	}
	return failure;
}

int torture_connect(struct torture_self *self)
{
	int64_t deadline_ns = dmonitor_clock_now_ns() + PATIENCE_NS;
	char why[KEYS_SENTENCE_BYTES];
	int failure;
	while ((failure = connect_once(self, why)) != 0 && dmonitor_clock_now_ns() < deadline_ns)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	if (failure != 0)
		sentence(self->slot->error, sizeof(self->slot->error),
		         "cannot open a session after retrying for %d s: %s",
		         (int)(PATIENCE_NS / DMONITOR_NS_PER_S), why);
	return failure;
}

int torture_give_up(struct torture_self *self, int failure, const char *what)
{
	sentence(self->slot->error, sizeof(self->slot->error), "%s: %s", what, strerror(failure));
	return failure;
}

/* Whether the session is lost indeed: who says so of one that lives has broken its promise. */
static bool is_lost(struct torture_self *self)
{
	size_t ignored;
	return torture_is_holder(self)
	           ? dmonitor_enter(self->connection.monitor) == ESTALE
	           : bounded_buffer_length(self->connection.buffer, &ignored) == ESTALE;
}

/* The buffer is opened anew before it is closed: should everybody
 * lose their sessions at once, the last close would remove the items. */
int torture_connect_again(struct torture_self *self)
{
	struct torture_connection lost = self->connection;
	if (!is_lost(self))
		return torture_give_up(
		    self, ESTALE,
		    "the client library reported a lost session, but the session is still valid");
	self->slot->sessions_lost++;
	if (!torture_is_holder(self))
		torture_log_lost(self->torture, self->index);
	self->connection = (struct torture_connection){ .session = NULL };
	torture_tell_place(self, BOUNDED_BUFFER_OUTSIDE);
	int failure = torture_connect(self);
	torture_disconnect(&lost);
	return failure;
}

void torture_note_progress(const struct torture_self *self, uint64_t token)
{
	struct torture_shared *shared = self->torture->shared;
	int64_t now_ns = dmonitor_clock_now_ns();
	self->slot->last_end_ns = now_ns;
	if (atomic_load(&shared->armed) == 0 || atomic_load(&shared->victim) == self->index ||
	    token <= atomic_load(&shared->armed_token))
		return;
	int64_t nobody = 0;
	const uint64_t one = 1;
	if (atomic_compare_exchange_strong(&shared->gone_on_ns, &nobody, now_ns) &&
	    write(self->torture->news_fd, &one, sizeof(one)) < 0)
		return; /* full: there is news enough */
}
