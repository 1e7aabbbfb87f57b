/*
 * monitor_server.c: the program. A loop around the core: what arrives becomes an event, what the
 * core says becomes messages, and when nothing arrives in time that is an event too.
 */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "../clock.h"
#include "../core/core.h"
#include "../descriptors.h"
#include "../record/recorder.h"
#include "../standard_output.h"
#include "access.h"
#include "endpoints.h"
#include "journal.h"
#include "metrics.h"
#include "revocation.h"
#include "server_descriptors.h"
#include "server_identity.h"
#include "server_log.h"
#include "server_options.h"
#include "server_state.h"
#include "transport.h"

/* How soon to try again what failed for want of memory. */
#define RETRY_NS (10 * DMONITOR_NS_PER_MS)

/* The changed objects that end a group commit. One batch of items can change this many. */
enum { COMMIT_CHANGES = 1000 };

struct server {
	struct dmonitor_transport *transport;
	struct dmonitor_core *core;
	struct dmonitor_outbox outbox;
	struct server_state *state; /* NULL: tokens are not reserved */
	bool tokens_ended;          /* the last step's may not be given out */
	struct recorder *recorder;  /* NULL: nothing is recorded */
	int64_t retry_ns;           /* a tick to be tried again; 0: none */
	struct journal *journal;    /* NULL: nothing outlives the server */
	int64_t ahead_ns;           /* of our clock: the core goes on by another machine's */
	struct server_keys keys;
	struct revocation revocation;
	struct metrics_file metrics;
	const char *asker; /* the key of who has sent the message that is served */
};

/* An error that is the asker's own. A limit may be others' doing. */
static bool is_fault(const struct dmonitor_reply *reply)
{
	return reply->status == DMONITOR_STATUS_ERROR && reply->code != DMONITOR_CODE_LIMIT;
}

static void send_outbox(struct server *server)
{
	for (size_t i = 0; i < server->outbox.count; i++) {
		const struct dmonitor_delivery *delivery = &server->outbox.deliveries[i];
		char *text = dmonitor_reply_encode(&delivery->reply);

		/* A reply may not be lost in silence: without memory for it the peer is let go. */
		if (text == NULL)
			dmonitor_transport_drop(server->transport, delivery->to);
		else
			dmonitor_transport_send(server->transport, delivery->to, text,
			                        delivery->reply.changes,
			                        is_fault(&delivery->reply));
		free(text);
	}
}

/* Whether the tokens of the last step may leave the server. */
static bool tokens_are_reserved(struct server *server)
{
	char sentence[SERVER_SENTENCE_BYTES];

	if (server->state == NULL ||
	    server_state_cover(server->state, dmonitor_core_token(server->core), sentence) == 0)
		return true;
	fprintf(stderr, "monitor_server: %s\n", sentence);
	return false;
}

static int64_t core_now_ns(const struct server *server)
{
	return dmonitor_clock_now_ns() + server->ahead_ns;
}

static int step_with(struct server *server, struct dmonitor_event *event,
                     const struct dmonitor_envelope *envelope)
{
	int result;

	if (event->now_ns == 0)
		event->now_ns = core_now_ns(server);
	result = dmonitor_core_step(server->core, event, &server->outbox);
	if (!tokens_are_reserved(server)) {
		server->tokens_ended = true;
		return result;
	}
	/* First recorded, then sent: whatever a client has heard is in the record. */
	recorder_note(server->recorder, event, envelope, result, &server->outbox);
	/* The record keeps the whole list, because a replay does not know the permissions. */
	for (size_t i = 0; i < server->outbox.count && server->asker != NULL; i++)
		access_trim(&server->keys.list, server->asker, &server->outbox.deliveries[i].reply);
	send_outbox(server);
	server_log_ends(&server->outbox);
	return result;
}

static int step(void *server, struct dmonitor_event *event)
{
	return step_with(server, event, NULL);
}

static void write_journal(void *context, bool sending)
{
	struct server *server = context;

	if (sending || dmonitor_clock_now_ns() >= journal_due_ns(server->journal, server->core))
		journal_write(server->journal, server->core, recorder_bytes(server->recorder));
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
	if (result != 0) {
		fprintf(stderr, "monitor_server: %s\n", sentence);
	} else if (server->recorder != NULL && journal_record_bytes(server->journal) == 0 &&
	           dmonitor_core_changed(server->core)) {
		fprintf(stderr, "monitor_server: cannot start a record from a journal that already "
		                "contains state; use --record with a new journal\n");
		result = EINVAL;
	}
	return result;
}

static int start(struct server *server, const struct server_options *options)
{
	char identity[DMONITOR_ID_BYTES + 1];
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_START,
		                        .server = identity,
		                        .token = (uint64_t)dmonitor_clock_wall_ns(),
		                        .grace_ms = options->grace_ms };
	const char *fault;
	int result;

	if (server->state != NULL)
		event.token = server_state_first(server->state);
	if (event.token <= dmonitor_core_token(server->core))
		event.token = dmonitor_core_token(server->core) + 1;
	if (server->journal == NULL) {
		server_identity(identity, sizeof(identity));
		return step(server, &event);
	}
	journal_identity(server->journal, identity, sizeof(identity));
	event.old = journal_is_old(server->journal);
	event.whole_leases = journal_is_shared(server->journal);
	if (journal_is_shared(server->journal)) {
		event.now_ns = dmonitor_core_time_ns(server->core);
		server->ahead_ns = event.now_ns - dmonitor_clock_now_ns();
	}
	result = step(server, &event);
	fault = result == 0 ? dmonitor_core_check(server->core) : NULL;
	if (fault != NULL) {
		fprintf(stderr,
		        "monitor_server: journal %s is inconsistent or exceeds the configured "
		        "limits: %s; restore it from a backup, or start with the limits that it "
		        "was written with\n",
		        options->journal_path, fault);
		return EINVAL;
	}
	if (result == 0)
		dmonitor_transport_before_sending(server->transport, write_journal, server);
	return result;
}

/* A session has a secret. A polling client has only its key to prove who it is. */
static uint64_t principal_of(const struct server *server, const struct dmonitor_arrival *arrival)
{
	if (arrival->request.session != NULL ||
	    !dmonitor_keys_concern(&server->keys.list, arrival->key))
		return 0;
	return dmonitor_digest(0, arrival->key, strlen(arrival->key));
}

static void serve_message(struct server *server, struct dmonitor_arrival *arrival)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .peer = arrival->peer,
		                        .local = arrival->local,
		                        .direct = arrival->direct,
		                        .principal = principal_of(server, arrival),
		                        .request = &arrival->request };
	char room[ACCESS_FAULT_BYTES];
	const int result = revocation_before_message(&server->revocation, arrival->key, &event);
	const char *forbidden =
	    access_fault(&server->keys.list, arrival->key, &event, server->core, room);

	if (forbidden != NULL) {
		dmonitor_request_refuse(&arrival->request, DMONITOR_CODE_FORBIDDEN, "%s",
		                        forbidden);
		arrival->envelope.forbidden = forbidden;
		server_log(LOG_WARNS, "request refused: %s", forbidden);
	}
	server->asker = arrival->key;
	if (arrival->request.action == DMONITOR_ACTION_HELLO)
		getrandom(event.random, sizeof(event.random), 0);
	/* Without memory the request has had no effect, and the client must not wait for it. */
	if (result != 0 || step_with(server, &event, &arrival->envelope) != 0)
		dmonitor_transport_drop(server->transport, arrival->peer);
	else
		revocation_after_message(&server->revocation, arrival->key, &event);
	server->asker = NULL;
	if (arrival->heavy)
		dmonitor_transport_charge(server->transport, arrival->peer);
	dmonitor_request_fini(&arrival->request);
}

static void serve_closed(struct server *server, const struct dmonitor_arrival *arrival)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_CLOSED,
		                        .peer = arrival->peer,
		                        .cause = arrival->cause };

	step(server, &event);
}

static void notice_standstill(struct server *server)
{
	struct dmonitor_event stalled = { .kind = DMONITOR_EVENT_STALLED };

	if (dmonitor_core_stood_still(server->core, core_now_ns(server)))
		step(server, &stalled);
}

static void serve_time(struct server *server)
{
	struct dmonitor_event tick = { .kind = DMONITOR_EVENT_TICK };
	const int64_t now_ns = core_now_ns(server);

	metrics_file_keep(&server->metrics, server->core, now_ns);
	if (dmonitor_core_deadline_ns(server->core) > now_ns)
		return;
	server->retry_ns = step(server, &tick) == 0 ? 0 : now_ns + RETRY_NS;
}

static int64_t next_deadline(const struct server *server)
{
	const int64_t due_ns =
	    server->retry_ns != 0 ? server->retry_ns : dmonitor_core_deadline_ns(server->core);

	return server->metrics.path != NULL && server->metrics.due_ns < due_ns
	           ? server->metrics.due_ns
	           : due_ns;
}

/* By our clock: when something is to be done though nobody says anything. */
static int64_t next_look_ns(const struct server *server)
{
	const int64_t due_ns = next_deadline(server);
	const int64_t look_ns = due_ns == INT64_MAX ? due_ns : due_ns - server->ahead_ns;
	const int64_t journal_ns =
	    server->journal == NULL ? INT64_MAX : journal_due_ns(server->journal, server->core);

	return journal_ns < look_ns ? journal_ns : look_ns;
}

static int serve(struct server *server)
{
	struct dmonitor_arrival arrival;

	for (;;) {
		/* What found no memory is over; time goes on. */
		if (dmonitor_transport_next(server->transport, next_look_ns(server), &arrival) != 0)
			arrival.kind = DMONITOR_ARRIVAL_NONE;
		notice_standstill(server);
		switch (arrival.kind) {
		case DMONITOR_ARRIVAL_MESSAGE:
			serve_message(server, &arrival);
			break;
		case DMONITOR_ARRIVAL_CLOSED:
			serve_closed(server, &arrival);
			break;
		case DMONITOR_ARRIVAL_HANGUP:
			server_keys_read_again(&server->keys, server->transport);
			revocation_after_reload(&server->revocation);
			break;
		case DMONITOR_ARRIVAL_SIGNAL:
			return 0;
		case DMONITOR_ARRIVAL_NONE:
			serve_time(server);
			break;
		}
		if (server->tokens_ended)
			return EIO;
		if (server->outbox.stop)
			return 0;
		if (dmonitor_core_change_count(server->core) >= COMMIT_CHANGES)
			dmonitor_transport_flush(server->transport);
	}
}

/* 0, or what is wrong, which has been said. */
static int open_state(struct server *server, const struct server_options *options)
{
	char sentence[SERVER_SENTENCE_BYTES], beside[PATH_MAX];
	const char *path = options->state_path;
	int result;

	if (path == NULL && server->journal != NULL && !journal_is_shared(server->journal)) {
		snprintf(beside, sizeof(beside), "%s.tokens", options->journal_path);
		path = beside;
	}
	if (path == NULL)
		return 0;
	result = server_state_open(path, (uint64_t)options->state_block,
	                           (uint64_t)dmonitor_clock_wall_ns(), &server->state, sentence);
	if (result != 0)
		fprintf(stderr, "monitor_server: %s\n", sentence);
	return result;
}

/* The same of the journal. */
static int open_journal(struct server *server, const struct server_options *options)
{
	const struct journal_wishes wishes = { .sync = !options->unsynced,
		                               .standby = options->standby };
	char sentence[SERVER_SENTENCE_BYTES];
	int result;

	if (options->journal_path == NULL)
		return 0;
	result = journal_open(options->journal_path, &wishes, &server->journal, sentence);
	if (result != 0)
		fprintf(stderr, "monitor_server: %s\n", sentence);
	return result;
}

/* The same of the record. */
static int open_record(struct server *server, const struct server_options *options)
{
	int result;

	if (options->record == NULL)
		return 0;
	if (server->journal != NULL && journal_record_bytes(server->journal) > 0)
		result = recorder_go_on(options->record, journal_record_bytes(server->journal),
		                        &options->core, &server->recorder);
	else
		result = recorder_open(options->record, &options->core, &server->recorder);
	if (result == EEXIST)
		fprintf(stderr,
		        "monitor_server: record file %s already exists; remove it or choose a "
		        "different --record\n",
		        options->record);
	else if (result != 0)
		fprintf(stderr, "monitor_server: cannot open record file %s: %s\n", options->record,
		        strerror(result));
	return result;
}

static int open_core(struct server *server, const struct server_options *options)
{
	int result = 0;

	server->core = dmonitor_core_new(&options->core);
	if (server->core == NULL)
		result = ENOMEM;
	if (result == 0)
		result =
		    dmonitor_transport_new(&options->gate, !options->no_spin, &server->transport);
	server->revocation = (struct revocation){ .keys = &server->keys.list,
		                                  .core = server->core,
		                                  .transport = server->transport,
		                                  .step = step,
		                                  .context = server };
	if (result == 0)
		return 0;
	fprintf(stderr, "monitor_server: cannot start: %s\n", strerror(result));
	return result;
}

static int run(struct server_options *options)
{
	struct server server = { .metrics = { .path = options->metrics_path } };
	int result = server_descriptors_share(options);

	server_log_begin(options->log);
	if (result == 0)
		result = open_journal(&server, options);
	if (result == 0)
		result = open_state(&server, options);
	if (result == 0)
		result = open_record(&server, options);
	if (result == 0)
		result = open_core(&server, options);
	if (result == 0)
		result = read_journal(&server);
	if (result == 0)
		result = start(&server, options);
	if (result == 0)
		result = endpoints_listen(options, server.transport, &server.keys);
	if (result != 0)
		recorder_discard(&server.recorder);
	if (result == 0)
		result = serve(&server);
	metrics_file_remove(&server.metrics);
	dmonitor_transport_free(&server.transport);
	recorder_close(&server.recorder, result == 0, dmonitor_clock_now_ns());
	dmonitor_outbox_fini(&server.outbox);
	dmonitor_core_free(&server.core);
	journal_close(&server.journal);
	server_state_close(&server.state);
	dmonitor_keys_fini(&server.keys.list);
	return result == 0 ? 0 : 1;
}

int main(int argc, char **argv)
{
	struct server_options options;
	int status;

	descriptors_keep_standard();
	/* Who reads what we say may leave while others are served. */
	signal(SIGPIPE, SIG_IGN);
	status = server_options_read(argc, argv, &options);
	if (status < 0) {
		status = run(&options);
	} else if (status == 0 && standard_output_flush() != 0) {
		fprintf(stderr, "monitor_server: cannot write to stdout: %s\n",
		        strerror(standard_output_flush()));
		status = 1;
	}
	server_options_fini(&options);
	return status;
}
