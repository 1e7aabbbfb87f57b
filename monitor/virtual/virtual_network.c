/* virtual_network.c: the table of connections, and the packets that travel on them. */
#include "virtual_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <utlist.h>

enum { SEGMENT_BYTES = 1448 }; /* the payload of a TCP segment over Ethernet */

const struct virtual_model *virtual_model;

static struct virtual_link **links; /* indexed by peer - 1 */
static size_t link_count, link_room;

void *virtual_need(void *memory)
{
	if (memory == NULL) {
		fputs("the simulation ran out of memory\n", stderr);
		abort();
	}
	return memory;
}

void virtual_begin(const struct virtual_model *model)
{
	virtual_model = model;
}

void virtual_end(void)
{
	virtual_timers_reset(free);
	while (link_count > 0)
		free(links[--link_count]);
}

struct virtual_link *virtual_link_new(struct virtual_client *client)
{
	struct virtual_link *link = virtual_need(calloc(1, sizeof(*link)));

	if (link_count == link_room) {
		link_room = 2 * link_room + 64;
		links = virtual_need(reallocarray(links, link_room, sizeof(struct virtual_link *)));
	}
	links[link_count++] = link;
	link->client = client;
	link->path = client->path;
	link->peer = link_count;
	return link;
}

struct virtual_link *virtual_link_of(dmonitor_peer peer)
{
	return peer - 1 < link_count && links[peer - 1]->accepted ? links[peer - 1] : NULL;
}

/* The server's stream is opened as a libzmq stream, because that kind needs no socket. */
void virtual_link_set_accepted(struct virtual_link *link, bool accepted)
{
	link->accepted = accepted;
	if (accepted && link->path != NULL) {
		link->stream = virtual_need(calloc(1, sizeof(*link->stream)));
		stream_open_zeromq(link->stream, -1, (struct zeromq_link *)link);
	} else if (link->stream != NULL) {
		stream_close(link->stream);
		free(link->stream);
		link->stream = NULL;
	}
}

void virtual_links_forget(void)
{
	for (size_t i = 0; i < link_count; i++)
		virtual_link_set_accepted(links[i], false);
}

static struct virtual_packet *packet_new(struct virtual_link *link, enum virtual_packet_kind kind,
                                         const char *text, size_t text_bytes,
                                         const struct dmonitor_variable *variables)
{
	const struct dmonitor_variable *value;
	size_t count = 0, bytes = text_bytes;

	for (value = dmonitor_variable_set(variables); value != NULL;
	     value = dmonitor_variable_set(value->next)) {
		count++;
		bytes += value->size_bytes;
	}
	struct virtual_packet *packet =
	    virtual_need(malloc(sizeof(*packet) + count * sizeof(packet->values[0]) + bytes));
	char *at = (char *)(packet->values + count);

	*packet = (struct virtual_packet){
		.link = link, .kind = kind, .text = at, .text_bytes = text_bytes, .bytes = bytes
	};
	at = mempcpy(at, text, text_bytes);
	for (value = dmonitor_variable_set(variables); value != NULL;
	     value = dmonitor_variable_set(value->next)) {
		packet->values[packet->count++] = (struct dmonitor_frame){ at, value->size_bytes };
		at = mempcpy(at, value->bytes, value->size_bytes);
	}
	return packet;
}

static unsigned copies_of(struct virtual_link *link, const char *bytes, size_t size_bytes)
{
	const struct dmonitor_frame message = { bytes, size_bytes };
	const unsigned copies =
	    virtual_model->copies != NULL ? virtual_model->copies(link, message) : 1;

	return link->black_holed ? 0 : copies;
}

void virtual_message_queue(struct virtual_packet **queue, struct virtual_link *link,
                           const char *text, const struct dmonitor_variable *variables)
{
	const bool is_binary = text[0] == '\0';
	const size_t text_bytes = is_binary ? virtual_head_of(text).size_bytes : strlen(text);

	for (unsigned copies = copies_of(link, text, text_bytes); copies > 0; copies--) {
		struct virtual_packet *packet =
		    packet_new(link, VIRTUAL_MESSAGE, text, text_bytes, variables);

		if (is_binary)
			packet->bytes += virtual_head_of(text).json_bytes - text_bytes;
		DL_APPEND(*queue, packet);
	}
}

void virtual_frames_queue(struct virtual_packet **queue, struct virtual_link *link,
                          struct dmonitor_bytes *messages)
{
	for (size_t size_bytes; (size_bytes = dmonitor_message_first_bytes(messages, SIZE_MAX)) > 0;
	     messages->at += size_bytes) {
		const char *bytes = (const char *)messages->bytes + messages->at;

		for (unsigned copies = copies_of(link, bytes, size_bytes); copies > 0; copies--)
			for (size_t at = 0; at < size_bytes; at += SEGMENT_BYTES) {
				struct virtual_packet *packet =
				    packet_new(link, VIRTUAL_MESSAGE, bytes + at,
				               MIN(size_bytes - at, SEGMENT_BYTES), NULL);

				DL_APPEND(*queue, packet);
			}
	}
	dmonitor_bytes_forget(messages);
}

void virtual_packet_read(const struct virtual_packet *packet, struct dmonitor_bytes *bytes)
{
	if (!dmonitor_bytes_make_room(bytes, packet->text_bytes))
		virtual_need(NULL);
	dmonitor_bytes_put(bytes, packet->text, packet->text_bytes);
}

struct virtual_packet *virtual_packet_take(struct virtual_packet **queue)
{
	struct virtual_packet *first = *queue;

	if (first != NULL)
		DL_DELETE(*queue, first);
	return first;
}

void virtual_packets_free(struct virtual_packet **queue)
{
	while (*queue != NULL)
		free(virtual_packet_take(queue));
}

/* The time at which ${packet} has passed the bottleneck, if its link has one. */
static int64_t cross_path(const struct virtual_packet *packet, enum virtual_direction direction,
                          int64_t departure_ns)
{
	struct virtual_path *path = packet->link->path;

	if (path == NULL || packet->kind != VIRTUAL_MESSAGE)
		return departure_ns;
	path->sent_bytes[direction] += packet->bytes;
	path->busy_until_ns[direction] =
	    MAX(path->busy_until_ns[direction], departure_ns) +
	    (int64_t)packet->bytes * DMONITOR_NS_PER_S / path->bytes_per_second;
	return path->busy_until_ns[direction];
}

void virtual_packet_send(struct virtual_packet *packet, enum virtual_direction direction,
                         int64_t departure_ns)
{
	int64_t *last_ns = &packet->link->last_arrival_ns[direction];
	const int64_t arrival_ns = cross_path(packet, direction, departure_ns) +
	                           virtual_model->delay_ns(packet->link, packet->kind);
	/* A connection keeps its order, except that a reset discards the replies in transit. */
	const bool resets = packet->kind == VIRTUAL_CLOSED && direction == VIRTUAL_TO_CLIENT;

	*last_ns = MAX(*last_ns, arrival_ns);
	packet->arrival.fire =
	    direction == VIRTUAL_TO_SERVER ? virtual_server_receive : virtual_link_receive;
	packet->arrival.context = packet;
	virtual_timer_set(&packet->arrival, resets ? arrival_ns : *last_ns);
}

void virtual_link_notify(struct virtual_link *link, enum virtual_packet_kind kind,
                         enum virtual_direction direction)
{
	virtual_packet_send(packet_new(link, kind, "", 0, NULL), direction, virtual_now_ns());
}

void virtual_link_hang_up(struct virtual_link *link, enum dmonitor_close cause)
{
	if (link->close_sent)
		return;
	link->close_sent = true;
	link->cause = link->black_holed ? DMONITOR_CLOSE_UNCLEAR : cause;
	virtual_link_notify(link, VIRTUAL_CLOSED, VIRTUAL_TO_SERVER);
}

void virtual_link_cut(struct virtual_link *link, enum dmonitor_close cause)
{
	virtual_link_notify(link, VIRTUAL_CLOSED, VIRTUAL_TO_CLIENT);
	virtual_link_hang_up(link, cause);
}
