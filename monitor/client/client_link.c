/* client_link.c: a connection, whichever way it goes. */
#include "client_link.h"

#include <errno.h>

#include "monitor/base/clock.h"

int dmonitor_link_open(struct dmonitor_address *where, unsigned session_flags,
                       struct dmonitor_link **link)
{
	const struct dmonitor_way *way =
	    dmonitor_address_of_zeromq(where) == NULL ? &dmonitor_way_plain : &dmonitor_way_zeromq;
	const int result = way->open(where, link);

	if (result == 0)
		(*link)->spin.disabled =
		    way->has_input == NULL || (session_flags & DMONITOR_NO_SPIN) != 0;
	return result;
}

void dmonitor_link_close(struct dmonitor_link **link)
{
	if (*link != NULL)
		(*link)->way->close(*link);
	*link = NULL;
}

int dmonitor_link_send(struct dmonitor_link *link, const char *text,
                       const struct dmonitor_variable *variables)
{
	return link->way->send(link, text, variables);
}

int dmonitor_link_receive(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
                          struct dmonitor_reply *reply)
{
	int result;

	if (link == NULL)
		return dmonitor_poll_until(NULL, 0, due_ns, signals) < 0 ? EINTR : EAGAIN;
	dmonitor_spin_begin(&link->spin, due_ns, link->way->has_input, link);
	result = link->way->receive(link, due_ns, signals, reply);
	dmonitor_spin_end(&link->spin);
	return result;
}

bool dmonitor_link_is_open(const struct dmonitor_link *link)
{
	return link->way->is_open(link);
}

bool dmonitor_link_has_ended(struct dmonitor_link *link)
{
	return link->way->has_ended(link);
}

void dmonitor_link_address(struct dmonitor_link *link, char text[DMONITOR_NAME_BYTES + 1])
{
	link->way->address(link, text);
}

int dmonitor_link_event_fd(const struct dmonitor_link *link, short *events)
{
	*events = 0;
	return link == NULL ? -1 : link->way->event_fd(link, events);
}
