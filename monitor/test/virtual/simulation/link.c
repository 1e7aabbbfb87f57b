/* link.c: a network that need not be good, and checks of how the library uses connections. */
#include "internal.h"

/* A session has its retained connections, the current one and a spare. */
static void check_open(struct virtual_link *link)
{
	unsigned count = 0;

	for (const struct virtual_link *other = link->next; other != NULL; other = other->next)
		count++;
	if (count >= DMONITOR_RETAINED_LINKS + 2)
		simulation_blame(current_simulation, "client %d has more than %u connections",
		                 client_of(link)->number, count);
	link->proxied = simulation_draw(current_simulation, 4) == 0;
}

/* Between connect and disconnect, the library must not make its client look crashed. */
static void check_close(const struct virtual_link *link)
{
	const struct simulated_client *client = client_of(link);

	if (link == client->evidence && !link->close_sent && client->process.session != NULL &&
	    !client->process.crashed)
		simulation_blame(current_simulation,
		                 "client %d closed the direct connection of its session",
		                 client->number);
}

static int64_t up_to(int64_t span_ns)
{
	return (int64_t)simulation_draw(current_simulation, (uint64_t)span_ns);
}

static int64_t delay_ns(const struct virtual_link *link, enum virtual_packet_kind kind)
{
	if (kind == VIRTUAL_CONNECTED)
		return up_to(2 * MS);
	/* Only keepalive probes reveal the end of a connection that a middlebox has dropped. */
	if (kind == VIRTUAL_CLOSED)
		return up_to(5 * MS) + (link->black_holed ? 1000 * MS : 0);
	return 50000 +
	       up_to((uint64_t)up_to(1000) < current_simulation->faults.delay ? 40 * MS : MS);
}

static unsigned copies(struct virtual_link *link, struct dmonitor_frame message)
{
	struct simulation *simulation = current_simulation;

	(void)message;
	if (client_of(link)->silent_until_ns > virtual_now_ns() ||
	    strikes(simulation, simulation->faults.lose, &simulation->lost))
		return 0;
	return strikes(simulation, simulation->faults.double_up, &simulation->doubled) ? 2 : 1;
}

const struct virtual_model faulty_model = { .delay_ns = delay_ns,
	                                    .copies = copies,
	                                    .opened = check_open,
	                                    .closing = check_close,
	                                    .step = server_checked_step };

/* A proxy may close its connection to the server in an orderly way while the client lives. On a
 * direct connection only the client's kernel does that. */
void link_cut(struct virtual_link *link)
{
	const bool orderly = (link->client->crashed || link->proxied) && up_to(4) != 0;

	virtual_link_cut(link, orderly ? DMONITOR_CLOSE_EOF : DMONITOR_CLOSE_UNCLEAR);
}

void simulation_interrupt(struct simulation *simulation, int64_t span_ns)
{
	struct virtual_client *client = virtual_client_self();

	client->refused_until_ns = simulation_now_ns(simulation) + span_ns;
	virtual_link_cut(client->links, DMONITOR_CLOSE_UNCLEAR);
	client->links->ended = true;
	virtual_timer_advance(&client->keeper, 0);
}
