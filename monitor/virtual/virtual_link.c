/* virtual_link.c: the client's end of a simulated connection, below the real client_link.c.
 * Replaces client_link_plain.c, client_link_zeromq.c and client_interrupt.c. */
#include "virtual_internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include <utlist.h>

#include "monitor/wire/zmtp.h"

static int open_link(struct dmonitor_address *where, struct dmonitor_link **link)
{
	struct virtual_client *client = virtual_client_self();
	struct virtual_link *made = virtual_link_new(client);

	(void)where;
	made->base.way = &dmonitor_way_plain;
	/* Without a simulated bottleneck, never offer to split messages: mark the offer as sent. */
	made->base.offered = made->path == NULL;
	LL_PREPEND(client->links, made);
	if (virtual_model->opened != NULL)
		virtual_model->opened(made);
	made->ended = client->crashed || client->refused_until_ns > virtual_now_ns();
	if (!made->ended)
		virtual_link_notify(made, VIRTUAL_CONNECTED, VIRTUAL_TO_CLIENT);
	*link = &made->base;
	return 0;
}

static void close_link(struct dmonitor_link *link)
{
	struct virtual_link *closed = (struct virtual_link *)link;

	if (virtual_model->closing != NULL)
		virtual_model->closing(closed);
	closed->closed = true;
	LL_DELETE(closed->client->links, closed);
	virtual_packets_free(&closed->inbox);
	dmonitor_bytes_forget(&closed->partial);
	virtual_link_hang_up(closed, DMONITOR_CLOSE_EOF);
}

static bool is_open(const struct dmonitor_link *base)
{
	const struct virtual_link *link = (const struct virtual_link *)base;

	return link->connected && !link->ended;
}

static bool has_ended(struct dmonitor_link *link)
{
	return ((struct virtual_link *)link)->ended;
}

static void address(struct dmonitor_link *link, struct dmonitor_ends *ends)
{
	snprintf(ends->client, sizeof(ends->client), "%s",
	         ((struct virtual_link *)link)->proxied ? "proxied" : VIRTUAL_PEER_ADDRESS);
}

/* There is no socket to poll, not even for TCP's handshake: the simulated network drops no SYN. */
static int event_fd(const struct dmonitor_link *link, short *events)
{
	(void)link;
	*events = 0;
	return -1;
}

static void queue_frames(struct virtual_packet **queue, struct virtual_link *link, const char *text,
                         const struct dmonitor_variable *variables)
{
	struct dmonitor_bytes frames = { .room = 0 };

	if (!dmonitor_bytes_make_room(&frames, dmonitor_message_bytes(text, variables)))
		virtual_need(NULL);
	frames.end = zmtp_write_head(frames.bytes, 0, true);
	dmonitor_message_put(&frames, text, variables);
	virtual_frames_queue(queue, link, &frames);
}

static int send_message(struct dmonitor_link *base, const char *text,
                        const struct dmonitor_variable *variables)
{
	struct virtual_link *link = (struct virtual_link *)base;
	struct virtual_client *client = link->client;
	struct virtual_packet *copies = NULL;

	if (!is_open(base) || client->crashed)
		return EAGAIN;
	client->busy_until_ns =
	    MAX(client->busy_until_ns, virtual_now_ns()) + virtual_model->costs.client_message_ns;
	(link->path != NULL ? queue_frames : virtual_message_queue)(&copies, link, text, variables);
	while (copies != NULL)
		virtual_packet_send(virtual_packet_take(&copies), VIRTUAL_TO_SERVER,
		                    client->busy_until_ns);
	return 0;
}

/* Buffer ${packet}, and decode the ${reply} once it is whole. No packet spans two messages. */
static int read_segment(struct virtual_link *link, const struct virtual_packet *packet,
                        struct dmonitor_reply *reply)
{
	struct dmonitor_bytes *partial = &link->partial;

	virtual_packet_read(packet, partial);
	const size_t size_bytes = partial->end;

	if (dmonitor_message_first_bytes(partial, SIZE_MAX) == 0)
		return dmonitor_link_note_incomplete(&link->base, size_bytes);
	partial->end = 0;
	return dmonitor_link_decode_frames(&link->base, partial->bytes, size_bytes, reply);
}

/* Read packets until a reply is complete or has progress to report. EAGAIN: the inbox is empty. */
static int read_reply(struct virtual_link *link, struct dmonitor_reply *reply)
{
	int result = EAGAIN;

	while (result == EAGAIN && link->inbox != NULL) {
		struct virtual_packet *packet = virtual_packet_take(&link->inbox);

		result = 0;
		if (link->path != NULL)
			result = read_segment(link, packet, reply);
		else if (packet->text[0] == '\0')
			virtual_reply_decode(packet, reply);
		else
			result = dmonitor_reply_decode(packet->text, packet->text_bytes,
			                               packet->values, packet->count, reply);
		free(packet);
	}
	return result;
}

/* Wait until ${due_ns} for a ${reply}. If ${base} is NULL, only sleep. */
static int receive(struct dmonitor_link *base, int64_t due_ns, const sigset_t *signals,
                   struct dmonitor_reply *reply)
{
	struct virtual_link *link = (struct virtual_link *)base;
	struct virtual_client *client = virtual_client_self();
	int result;

	(void)signals;
	/* Virtual time advances only during waits, so wait 1 us even if the deadline has passed.
	 * Otherwise a retry loop would spin forever. A deadline of 0 means no wait at all. */
	if (due_ns != 0 && due_ns <= dmonitor_clock_now_ns())
		due_ns = dmonitor_clock_now_ns() + DMONITOR_NS_PER_US;
	while (!client->crashed) {
		if (link != NULL && link->ended)
			return ENOTCONN;
		if (link != NULL && (result = read_reply(link, reply)) != EAGAIN)
			return result;
		if (link != NULL && link->connected && !link->announced) {
			link->announced = true;
			break;
		}
		if (dmonitor_clock_now_ns() >= due_ns)
			break;
		client->receiving = true;
		virtual_client_pause(due_ns);
		client->receiving = false;
	}
	return EAGAIN;
}

const struct dmonitor_way dmonitor_way_plain = { .open = open_link,
	                                         .close = close_link,
	                                         .send = send_message,
	                                         .receive = receive,
	                                         .is_open = is_open,
	                                         .has_ended = has_ended,
	                                         .address = address,
	                                         .event_fd = event_fd };
const struct dmonitor_way dmonitor_way_zeromq = { .open = open_link };

int dmonitor_poll_until(struct pollfd *fds, unsigned count, int64_t due_ns, const sigset_t *signals)
{
	(void)fds;
	(void)count;
	(void)receive(NULL, due_ns, signals, NULL);
	return 0;
}

void virtual_link_receive(void *packet)
{
	struct virtual_packet *arrived = packet;
	struct virtual_link *link = arrived->link;

	if (link->closed || link->ended) {
		free(arrived);
		return;
	}
	if (arrived->kind == VIRTUAL_CONNECTED) {
		link->connected = true;
		virtual_link_set_accepted(link, !link->close_sent);
	}
	link->ended = arrived->kind == VIRTUAL_CLOSED;
	if (arrived->kind == VIRTUAL_MESSAGE)
		DL_APPEND(link->inbox, arrived);
	else
		free(arrived);
	if (link->client->receiving)
		virtual_client_wake(link->client);
	else
		virtual_keeper_poll(link->client);
}
