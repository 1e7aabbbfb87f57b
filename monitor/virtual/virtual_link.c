/* virtual_link.c: the client's end of a connection. Replaces client_link.c. */
#include "virtual_internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include <utlist.h>

int dmonitor_link_open(struct dmonitor_address *where, unsigned session_flags,
                       struct dmonitor_link **link)
{
	struct virtual_client *client = virtual_client_self();
	struct dmonitor_link *made = virtual_link_new(client);

	(void)where;
	(void)session_flags;
	LL_PREPEND(client->links, made);
	if (virtual_model->opened != NULL)
		virtual_model->opened(made);
	made->ended = client->crashed || client->refused_until_ns > virtual_now_ns();
	if (!made->ended)
		virtual_link_notify(made, VIRTUAL_CONNECTED, VIRTUAL_TO_CLIENT);
	*link = made;
	return 0;
}

void dmonitor_link_close(struct dmonitor_link **link)
{
	struct dmonitor_link *closed = *link;

	if (closed == NULL)
		return;
	*link = NULL;
	if (virtual_model->closing != NULL)
		virtual_model->closing(closed);
	closed->closed = true;
	LL_DELETE(closed->client->links, closed);
	virtual_packets_free(&closed->inbox);
	virtual_link_hang_up(closed, DMONITOR_CLOSE_EOF);
}

bool dmonitor_link_is_open(const struct dmonitor_link *link)
{
	return link->connected && !link->ended;
}

/* The simulated network drops no SYN, so a redial needs no shorter limit. */
bool dmonitor_link_is_connecting(const struct dmonitor_link *link)
{
	(void)link;
	return false;
}

bool dmonitor_link_has_ended(struct dmonitor_link *link)
{
	return link->ended;
}

void dmonitor_link_address(struct dmonitor_link *link, struct dmonitor_ends *ends)
{
	snprintf(ends->client, sizeof(ends->client), "%s",
	         link->proxied ? "proxied" : VIRTUAL_PEER_ADDRESS);
}

int dmonitor_link_send(struct dmonitor_link *link, const char *text,
                       const struct dmonitor_variable *variables)
{
	struct virtual_client *client = link->client;
	struct virtual_packet *copies = NULL;

	if (!dmonitor_link_is_open(link) || client->crashed)
		return EAGAIN;
	client->busy_until_ns =
	    MAX(client->busy_until_ns, virtual_now_ns()) + virtual_model->costs.client_message_ns;
	virtual_message_queue(&copies, link, text, variables);
	while (copies != NULL)
		virtual_packet_send(virtual_packet_take(&copies), VIRTUAL_TO_SERVER,
		                    client->busy_until_ns);
	return 0;
}

/* The simulated network delivers each message whole, so there is nothing to overtake. */
int dmonitor_link_send_ahead(struct dmonitor_link *link, const char *text)
{
	return dmonitor_link_send(link, text, NULL);
}

struct dmonitor_transfer dmonitor_link_transfer(const struct dmonitor_link *link)
{
	(void)link;
	return (struct dmonitor_transfer){ .progress_ns = 0 };
}

static int read_reply(struct dmonitor_link *link, struct dmonitor_reply *reply)
{
	struct virtual_packet *packet = virtual_packet_take(&link->inbox);
	const int result = dmonitor_reply_decode(packet->text, packet->text_bytes, packet->values,
	                                         packet->count, reply);

	free(packet);
	return result;
}

int dmonitor_link_receive(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
                          struct dmonitor_reply *reply)
{
	struct virtual_client *client = virtual_client_self();

	(void)signals;
	/* A caller that keeps waiting for a past deadline must not stop the clock. 0 only polls. */
	if (due_ns != 0 && due_ns <= dmonitor_clock_now_ns())
		due_ns = dmonitor_clock_now_ns() + DMONITOR_NS_PER_US;
	while (!client->crashed) {
		if (link != NULL && link->ended)
			return ENOTCONN;
		if (link != NULL && link->inbox != NULL)
			return read_reply(link, reply);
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

void virtual_link_receive(void *packet)
{
	struct virtual_packet *arrived = packet;
	struct dmonitor_link *link = arrived->link;

	if (link->closed || link->ended) {
		free(arrived);
		return;
	}
	if (arrived->kind == VIRTUAL_CONNECTED) {
		link->connected = true;
		link->accepted = !link->close_sent;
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
