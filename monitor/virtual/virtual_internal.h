/* virtual_internal.h: what the files of this directory share. */
#ifndef DMONITOR_VIRTUAL_INTERNAL_H
#define DMONITOR_VIRTUAL_INTERNAL_H

#include "monitor/client/client.h"
#include "monitor/base/clock.h"
#include "monitor/transport/stream.h"
#include "virtual.h"

/* The address that the server sees for every connection. */
#define VIRTUAL_PEER_ADDRESS "direct"

/* A packet in transit, allocated in one block with its text and values. If link->path is set,
 * ${text} is a TCP-sized piece of the ZMTP byte stream; otherwise it is a whole message, in JSON
 * or in the binary form of virtual_wire.c. */
struct virtual_packet {
	struct virtual_timer arrival;
	struct virtual_packet *prev, *next; /* links the queue of the sender or the receiver */
	struct virtual_link *link;
	enum virtual_packet_kind kind;
	const char *text;
	size_t text_bytes;
	size_t bytes; /* the size of the values and of the text, as JSON */
	size_t count;
	struct dmonitor_frame values[];
};

/* ----- virtual_network.c ----- */

extern const struct virtual_model *virtual_model;

/* Return ${memory}, or abort if it is NULL. */
void *virtual_need(void *memory);

struct virtual_link *virtual_link_new(struct virtual_client *client);

void virtual_link_set_accepted(struct virtual_link *link, bool accepted);

/* Close the server's end of every connection, without notifying the clients. */
void virtual_links_forget(void);

/* Append a message to ${queue} once for each copy that the network model will deliver. */
void virtual_message_queue(struct virtual_packet **queue, struct virtual_link *link,
                           const char *text, const struct dmonitor_variable *variables);

/* Split the ZMTP bytes in ${messages} into TCP-sized packets on ${queue}, and free ${messages}. */
void virtual_frames_queue(struct virtual_packet **queue, struct virtual_link *link,
                          struct dmonitor_bytes *messages);

void virtual_packet_read(const struct virtual_packet *packet, struct dmonitor_bytes *bytes);

struct virtual_packet *virtual_packet_take(struct virtual_packet **queue);
void virtual_packets_free(struct virtual_packet **queue);

/* Send ${packet}, which leaves its sender at ${departure_ns}. The network takes ownership. */
void virtual_packet_send(struct virtual_packet *packet, enum virtual_direction direction,
                         int64_t departure_ns);

void virtual_link_notify(struct virtual_link *link, enum virtual_packet_kind kind,
                         enum virtual_direction direction);

/* Notify the server, once, that ${link} has ended. */
void virtual_link_hang_up(struct virtual_link *link, enum dmonitor_close cause);

/* ----- virtual_wire.c ----- */

/* The start of a binary message. */
struct virtual_head {
	char nul; /* JSON never starts with this */
	uint16_t size_bytes, json_bytes;
};

struct virtual_head virtual_head_of(const char *message);

/* Encode ${reply}, for the caller to free(), in binary if the model allows that, or else as JSON.
 */
char *virtual_reply_encode(const struct dmonitor_reply *reply);

/* Decode a binary message. A ${request} is valid until ${packet} is freed or the next is decoded.
 */
void virtual_request_decode(const struct virtual_packet *packet, struct dmonitor_request *request);
void virtual_reply_decode(const struct virtual_packet *packet, struct dmonitor_reply *reply);

/* ----- The receivers, which take ownership of the packet ----- */

void virtual_link_receive(void *packet);
void virtual_server_receive(void *packet);

/* ----- virtual_client.c ----- */

/* Make ${client}, which may be NULL, the one whose clock the library reads. */
void virtual_client_enter(struct virtual_client *client);

/* The virtual time at which the clock of ${client} reads about ${due_ns}. */
int64_t virtual_client_time_ns(const struct virtual_client *client, int64_t due_ns);

/* ----- virtual_keeper.c ----- */

/* The timer callback that does the work of the library's background thread for ${client}. */
void virtual_keeper_attend(void *client);

/* Wake the background timer of ${client} if its connection would wake the real thread. */
void virtual_keeper_poll(struct virtual_client *client);

#endif
