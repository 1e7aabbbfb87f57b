/* link.c: in the place of client_link.c: connections over a network that need not be good. */
#include "internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A session has its retained connections, the current one and a spare. */
static void check_open_links(struct simulated_client *client)
{
	unsigned count = 0;

	for (const struct dmonitor_link *link = client->simulation->links; link != NULL;
	     link = link->next)
		count += link->client == client && !link->closed;
	if (count >= DMONITOR_RETAINED_LINKS + 2)
		simulation_blame(client->simulation, "client %d has more than %u connections",
		                 client->number, count);
}

int dmonitor_link_open(struct dmonitor_address *where, unsigned session_flags,
                       struct dmonitor_link **link)
{
	struct simulated_client *client = current_client;
	struct simulation *simulation = client->simulation;
	struct dmonitor_link *made = calloc(1, sizeof(*made));

	(void)where;
	(void)session_flags;
	check_open_links(client);
	if (made == NULL)
		abort();
	made->client = client;
	made->direct = simulation_draw(simulation, 4) != 0;
	made->next = simulation->links;
	simulation->links = made;
	client->link = made;
	*link = made;
	/* A client that has crashed, or is cut off, does not reach the server. */
	if (client->crashed || client->refused_until_ns > simulation->now_ns)
		made->ended = true;
	else
		arrange(simulation,
		        simulation->now_ns + (int64_t)simulation_draw(simulation, 2 * MS),
		        LINK_MADE)
		    ->link = made;
	return 0;
}

static void tell_server(struct dmonitor_link *link, enum dmonitor_close cause)
{
	struct simulation *simulation = link->client->simulation;
	/* The end of a connection comes after what was sent on it, and soon. */
	int64_t at_ns = simulation->now_ns + (int64_t)simulation_draw(simulation, 5 * MS);

	/* Of one that was forgotten only the server's own questions tell. */
	if (link->forgotten)
		at_ns += 1000 * MS;
	if (link->server_closed)
		return;
	link->server_closed = true;
	link->cause = link->forgotten ? DMONITOR_CLOSE_UNCLEAR : cause;
	if (at_ns < link->server_last_ns)
		at_ns = link->server_last_ns;
	arrange(simulation, at_ns, SERVER_CLOSED)->link = link;
}

/* Between connect and disconnect, the library must not make its client look crashed. */
static void check_close(const struct dmonitor_link *link)
{
	const struct simulated_client *client = link->client;

	if (link == client->evidence && !link->server_closed && client->session != NULL &&
	    !client->crashed)
		simulation_blame(client->simulation,
		                 "client %d closed the direct connection of its session",
		                 client->number);
}

void dmonitor_link_close(struct dmonitor_link **link)
{
	if (*link == NULL)
		return;
	check_close(*link);
	(*link)->closed = true;
	if ((*link)->client->link == *link)
		(*link)->client->link = NULL;
	tell_server(*link, DMONITOR_CLOSE_EOF);
	*link = NULL;
}

bool dmonitor_link_is_open(const struct dmonitor_link *link)
{
	return link->made && !link->ended;
}

bool dmonitor_link_has_ended(struct dmonitor_link *link)
{
	return link->ended;
}

void dmonitor_link_address(struct dmonitor_link *link, char text[DMONITOR_NAME_BYTES + 1])
{
	(void)link;
	strcpy(text, link->direct ? SIMULATION_PEER_ADDRESS : "behind-a-proxy");
}

int dmonitor_link_event_fd(const struct dmonitor_link *link, short *events)
{
	(void)link;
	*events = 0;
	return -1;
}

static bool strikes(struct simulation *simulation, uint64_t chance)
{
	return simulation_draw(simulation, 1000) < chance;
}

static void carry_once(struct dmonitor_link *link, struct parcel *parcel, bool to_server)
{
	struct simulation *simulation = link->client->simulation;
	int64_t *last_ns = to_server ? &link->server_last_ns : &link->client_last_ns;
	const int64_t span = strikes(simulation, simulation->faults.delay) ? 40 * MS : MS;
	int64_t at_ns =
	    simulation->now_ns + 50000 + (int64_t)simulation_draw(simulation, (uint64_t)span);
	struct happening *happening;

	/* Messages of a connection do not overtake each other. */
	if (at_ns < *last_ns)
		at_ns = *last_ns;
	*last_ns = at_ns;
	happening = arrange(simulation, at_ns, to_server ? TO_SERVER : TO_CLIENT);
	happening->link = link;
	happening->parcel = parcel;
}

void link_carry(struct dmonitor_link *link, struct parcel *parcel, bool to_server)
{
	struct simulation *simulation = link->client->simulation;

	if (link->forgotten || link->client->silent_until_ns > simulation->now_ns ||
	    strikes(simulation, simulation->faults.lose)) {
		simulation->lost++;
		parcel_free(parcel);
		return;
	}
	if (strikes(simulation, simulation->faults.double_up)) {
		simulation->doubled++;
		parcel->users++;
		carry_once(link, parcel, to_server);
	}
	carry_once(link, parcel, to_server);
}

int dmonitor_link_send(struct dmonitor_link *link, const char *text,
                       const struct dmonitor_variable *variables)
{
	if (!link->made || link->ended || link->client->crashed)
		return EAGAIN;
	link_carry(link, parcel_new(strdup(text), variables), true);
	return 0;
}

int dmonitor_link_receive(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
                          struct dmonitor_reply *reply)
{
	struct simulated_client *client = current_client;

	(void)signals;
	for (;;) {
		if (client->crashed)
			return EAGAIN;
		if (link != NULL && link->ended)
			return ENOTCONN;
		if (link != NULL && link->inbox_read < link->inbox_count) {
			struct parcel *parcel = link->inbox[link->inbox_read++];
			const int result =
			    dmonitor_reply_decode(parcel->text, strlen(parcel->text),
			                          parcel->values, parcel->count, reply);

			parcel_free(parcel);
			if (link->inbox_read == link->inbox_count)
				link->inbox_read = link->inbox_count = 0;
			return result;
		}
		if (link != NULL && link->news) {
			link->news = false;
			return EAGAIN;
		}
		if (client_now_ns(client) >= due_ns)
			return EAGAIN;
		strand_pause(&client->program, due_ns);
	}
}

void link_arrives(struct dmonitor_link *link, struct parcel *parcel)
{
	if (link->closed || link->ended || link->client->crashed) {
		parcel_free(parcel);
		return;
	}
	if (link->inbox_count == link->inbox_room) {
		link->inbox_room = link->inbox_room * 2 + 8;
		link->inbox = realloc(link->inbox, link->inbox_room * sizeof(*link->inbox));
		if (link->inbox == NULL)
			abort();
	}
	link->inbox[link->inbox_count++] = parcel;
	strand_wake(&link->client->program);
}

void link_is_made(struct dmonitor_link *link)
{
	if (link->closed || link->ended)
		return;
	link->peer = ++link->client->simulation->last_peer;
	link->made = link->news = true;
	strand_wake(&link->client->program);
}

void link_is_ended(struct dmonitor_link *link)
{
	if (link->closed || link->ended)
		return;
	link->ended = true;
	strand_wake(&link->client->program);
	strand_wake(&link->client->keeper);
}

/* A proxy may close its connection to the server in an orderly way while the client lives. On a
 * direct connection only the client's kernel does that. */
void link_cut(struct dmonitor_link *link)
{
	struct simulation *simulation = link->client->simulation;
	const bool orderly =
	    (link->client->crashed || !link->direct) && simulation_draw(simulation, 4) != 0;

	arrange(simulation, simulation->now_ns + (int64_t)simulation_draw(simulation, 5 * MS),
	        LINK_ENDED)
	    ->link = link;
	tell_server(link, orderly ? DMONITOR_CLOSE_EOF : DMONITOR_CLOSE_UNCLEAR);
}

void simulation_interrupt(struct simulation *simulation, int64_t span_ns)
{
	current_client->refused_until_ns = simulation->now_ns + span_ns;
	tell_server(current_client->link, DMONITOR_CLOSE_UNCLEAR);
	link_is_ended(current_client->link);
}

void link_free(struct dmonitor_link *link)
{
	while (link->inbox_read < link->inbox_count)
		parcel_free(link->inbox[link->inbox_read++]);
	free(link->inbox);
	free(link);
}
