/* virtual_server.c: the server's loop around the real core. The server does one job at a time: it
 * serves the oldest packet, serves the core's timers, or commits and sends the pending replies.
 * Bandwidth-limited connections use the real stream.c, for which this file replaces zeromq.c. */
#include "virtual_internal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <utlist.h>

#include "monitor/core/core_gauges.h"
#include "monitor/core/pacing.h"

static struct virtual_server {
	struct dmonitor_core *core;
	struct dmonitor_outbox outbox;
	struct virtual_timer next_job;
	struct virtual_packet *inbox, *unsent;
	bool journal;
	unsigned batch;        /* packets served since replies were last sent */
	unsigned in_row;       /* packets served since the core's timers last ran */
	int64_t commit_due_ns; /* when to commit changes that have no reply; INT64_MAX: none */
	int64_t busy_until_ns, stalled_until_ns;
	int64_t busy_ns, commits_ns, spare_ns; /* see struct virtual_usage */
} server;

static void charge(int64_t span_ns)
{
	server.busy_until_ns = MAX(server.busy_until_ns, virtual_now_ns()) + span_ns;
	server.busy_ns += span_ns;
}

static void charge_packet(const struct virtual_packet *packet)
{
	const struct virtual_costs *costs = &virtual_model->costs;

	charge(costs->server_message_ns + costs->server_kib_ns * (int64_t)packet->bytes / 1024);
}

int zeromq_flush(struct stream *stream)
{
	virtual_frames_queue(&server.unsent, (struct virtual_link *)stream->zeromq, &stream->out);
	stream->unsent = 0;
	return 0;
}

size_t zeromq_backlog(const struct zeromq_link *link)
{
	(void)link;
	return 0;
}

void zeromq_hang_up(struct zeromq_link *link)
{
	(void)link;
}

static void send_reply(struct virtual_link *link, const struct dmonitor_request *request,
                       const struct dmonitor_reply *reply)
{
	char *text = virtual_reply_encode(reply);

	if (link->stream == NULL)
		virtual_message_queue(&server.unsent, link, text, reply->changes);
	else if ((dmonitor_parts_may_overtake(request, reply)
	              ? stream_send_ahead(link->stream, text)
	              : stream_send(link->stream, text, reply->changes)) != 0 ||
	         stream_flush(link->stream) != 0)
		virtual_need(NULL);
	free(text);
}

static void step(struct dmonitor_event *event)
{
	event->now_ns = virtual_now_ns();
	if ((virtual_model->step != NULL ? virtual_model->step : dmonitor_core_step)(
	        server.core, event, &server.outbox) != 0)
		virtual_need(NULL);
	for (size_t i = 0; i < server.outbox.count; i++) {
		const struct dmonitor_delivery *delivery = &server.outbox.deliveries[i];
		struct virtual_link *link = virtual_link_of(delivery->to);

		if (link != NULL)
			send_reply(link, event->request, &delivery->reply);
	}
	if (server.journal && dmonitor_core_changed(server.core))
		server.commit_due_ns = MIN(server.commit_due_ns, event->now_ns + COMMIT_DELAY_NS);
}

/* Serve and free ${request}. */
static void serve_request(const struct virtual_link *link, struct dmonitor_request *request)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .peer = link->peer,
		                        .local = true,
		                        .request = request };
	/* A session's secret only has to be unique here. */
	const uint64_t secret[] = { event.peer, (uint64_t)virtual_now_ns() };

	static_assert(sizeof(secret) == sizeof(event.random), "the secret must fill the field");
	memcpy(event.random, secret, sizeof(secret));
	event.direct =
	    request->address != NULL && strcmp(request->address, VIRTUAL_PEER_ADDRESS) == 0;
	step(&event);
	dmonitor_request_fini(request);
}

static void serve_message(const struct virtual_link *link, const struct dmonitor_envelope *envelope)
{
	struct dmonitor_request request;

	if (dmonitor_request_decode(envelope->bytes, envelope->size_bytes, envelope->frames,
	                            envelope->values, &request) != 0)
		virtual_need(NULL);
	serve_request(link, &request);
}

static void serve_binary(const struct virtual_link *link, const struct virtual_packet *packet)
{
	struct dmonitor_request request;

	virtual_request_decode(packet, &request);
	serve_request(link, &request);
}

static void serve_close(struct virtual_link *link)
{
	virtual_link_set_accepted(link, false);
	step(&(struct dmonitor_event){
	    .kind = DMONITOR_EVENT_CLOSED, .peer = link->peer, .cause = link->cause });
}

static void serve_segment(struct virtual_link *link, const struct virtual_packet *packet)
{
	static struct dmonitor_frame values[DMONITOR_FRAMES];
	struct dmonitor_envelope envelope;
	enum stream_piece piece;

	virtual_packet_read(packet, &link->stream->in);
	while ((piece = stream_take(link->stream, values, &envelope)) == STREAM_MESSAGE ||
	       piece == STREAM_PROGRESS)
		if (piece == STREAM_MESSAGE)
			serve_message(link, &envelope);
		else
			step(&(struct dmonitor_event){ .kind = DMONITOR_EVENT_PROGRESS,
			                               .peer = link->peer });
	stream_tidy(link->stream);
	if (piece == STREAM_BROKEN || stream_flush(link->stream) != 0) {
		virtual_link_cut(link, DMONITOR_CLOSE_UNCLEAR);
		serve_close(link);
	}
}

static void serve_packet(void)
{
	struct virtual_packet *packet = virtual_packet_take(&server.inbox);
	struct virtual_link *link = packet->link;

	server.batch++;
	server.in_row++;
	charge_packet(packet);
	if (link->accepted && packet->kind != VIRTUAL_MESSAGE)
		serve_close(link);
	else if (link->stream != NULL)
		serve_segment(link, packet);
	else if (link->accepted && packet->text[0] == '\0')
		serve_binary(link, packet);
	else if (link->accepted)
		serve_message(link, &(struct dmonitor_envelope){ .bytes = packet->text,
		                                                 .size_bytes = packet->text_bytes,
		                                                 .frames = 1 + packet->count,
		                                                 .values = packet->values });
	free(packet);
}

/* Group commit: with a journal, replies wait until the input is exhausted or the batch is full. */
static bool flush_is_due(void)
{
	if (server.unsent == NULL && server.commit_due_ns > virtual_now_ns())
		return false;
	return !server.journal || server.inbox == NULL || server.batch >= BATCH_ARRIVALS ||
	       dmonitor_core_change_count(server.core) >= COMMIT_CHANGES;
}

static void flush(void)
{
	const struct virtual_costs *costs = &virtual_model->costs;

	if (server.commit_due_ns != INT64_MAX) {
		const int64_t changes = (int64_t)dmonitor_core_change_count(server.core);
		const int64_t commit_ns = costs->commit_ns + costs->commit_change_ns * changes;
		const double fill =
		    MAX((double)server.batch / BATCH_ARRIVALS, (double)changes / COMMIT_CHANGES);

		charge(commit_ns);
		dmonitor_core_written(server.core);
		server.commits_ns += commit_ns;
		server.spare_ns += (int64_t)((double)costs->commit_ns * MAX(1 - fill, 0));
	}
	server.commit_due_ns = INT64_MAX;
	server.batch = 0;
	while (server.unsent != NULL) {
		struct virtual_packet *packet = virtual_packet_take(&server.unsent);

		charge_packet(packet);
		/* Model the client's time to read the reply as extra network delay. */
		virtual_packet_send(packet, VIRTUAL_TO_CLIENT,
		                    server.busy_until_ns + costs->client_message_ns);
	}
}

/* Whether to serve the timers now. Messages have priority, within the limits of pacing.h. */
static bool tick_is_due(void)
{
	if (server.inbox != NULL &&
	    (server.in_row == 0 || server.in_row % MESSAGES_BEFORE_LOOK != 0))
		return false;
	const int64_t late_ns = virtual_now_ns() - dmonitor_core_deadline_ns(server.core);

	return late_ns >= 0 &&
	       (server.inbox == NULL || server.in_row > MESSAGES_BEFORE_TIME || late_ns >= LATE_NS);
}

static void schedule(void)
{
	int64_t due_ns = 0;

	if (server.inbox == NULL && server.unsent == NULL) {
		due_ns = MIN(dmonitor_core_deadline_ns(server.core), server.commit_due_ns);
		server.in_row = 0;
	}
	virtual_timer_set(&server.next_job,
	                  MAX(due_ns, MAX(server.busy_until_ns, server.stalled_until_ns)));
}

static void do_job(void *unused)
{
	(void)unused;
	if (dmonitor_core_stood_still(server.core, virtual_now_ns()))
		step(&(struct dmonitor_event){ .kind = DMONITOR_EVENT_STALLED });
	if (flush_is_due()) {
		flush();
	} else if (tick_is_due()) {
		server.in_row = 0;
		step(&(struct dmonitor_event){ .kind = DMONITOR_EVENT_TICK });
	} else if (server.inbox != NULL) {
		serve_packet();
	}
	schedule();
}

void virtual_server_receive(void *packet)
{
	struct virtual_packet *arrived = packet;

	DL_APPEND(server.inbox, arrived);
	if (server.inbox == arrived)
		schedule();
}

void virtual_server_start(struct dmonitor_core_options options, struct dmonitor_event *start,
                          bool journal)
{
	options.outage_ms = journal ? JOURNAL_OUTAGE_MS : 0;
	server = (struct virtual_server){ .core = virtual_need(dmonitor_core_new(&options)),
		                          .next_job = { .fire = do_job },
		                          .journal = journal,
		                          .commit_due_ns = INT64_MAX };
	if (journal)
		dmonitor_core_keep(server.core);
	step(start);
	schedule();
}

void virtual_server_stop(void)
{
	virtual_timer_set(&server.next_job, INT64_MAX);
	virtual_packets_free(&server.inbox);
	virtual_packets_free(&server.unsent);
	virtual_links_forget();
	dmonitor_core_free(&server.core);
	dmonitor_outbox_fini(&server.outbox);
}

void virtual_server_stall(int64_t until_ns)
{
	server.stalled_until_ns = until_ns;
	schedule();
}

struct virtual_usage virtual_server_usage(void)
{
	struct dmonitor_totals totals;

	dmonitor_core_totals(server.core, &totals);
	return (struct virtual_usage){ .busy_ns = server.busy_ns,
		                       .commits_ns = server.commits_ns,
		                       .spare_ns = server.spare_ns,
		                       .grants = (int64_t)totals.grants,
		                       .held_ns = totals.held_ns };
}

struct dmonitor_status_report *virtual_server_report(void)
{
	const struct dmonitor_request request = { .action = DMONITOR_ACTION_STATUS };
	struct dmonitor_status_report *report = NULL;

	(void)dmonitor_core_status(server.core, &request, virtual_now_ns(), &report);
	return virtual_need(report);
}
