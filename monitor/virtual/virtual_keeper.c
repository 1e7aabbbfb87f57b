/* virtual_keeper.c: simulates the library's background thread with one timer for each client. The
 * timer's callback never blocks, so it needs no fiber. Replaces client_keeper.c. */
#include "virtual_internal.h"

#include <sys/param.h>

void virtual_keeper_poll(struct virtual_client *client)
{
	const dmonitor_session *session = client->session;
	const struct virtual_link *link =
	    session != NULL ? (struct virtual_link *)session->link : NULL;

	if (link != NULL && (link->ended || link->connected != link->announced ||
	                     (link->inbox != NULL && dmonitor_needs_listener(session))))
		virtual_timer_advance(&client->keeper, virtual_now_ns());
}

static void schedule(struct virtual_client *client)
{
	const dmonitor_session *session = client->session;
	int64_t due_ns = dmonitor_next_look_ns(session);

	if (session->kept.timer_ns != 0)
		due_ns = MIN(due_ns, session->kept.timer_ns);
	/* Wake 1 us late, so that virtual time advances even if the deadline stays in the past. */
	if (due_ns != INT64_MAX)
		due_ns = MAX(due_ns, dmonitor_clock_now_ns()) + DMONITOR_NS_PER_US;
	virtual_timer_advance(&client->keeper, virtual_client_time_ns(client, due_ns));
	virtual_keeper_poll(client);
}

void virtual_keeper_attend(void *client)
{
	struct virtual_client *own = client;
	dmonitor_session *session = own->session;

	if (own->stopped_until_ns > virtual_now_ns()) {
		virtual_timer_set(&own->keeper, own->stopped_until_ns);
		return;
	}
	/* If a library call holds the lock, it does this work and sets the timer on return. */
	if (pthread_mutex_trylock(&session->lock) != 0)
		return;
	virtual_client_enter(own);
	dmonitor_hear_all(session);
	dmonitor_loans_look(session);
	schedule(own);
	virtual_client_enter(NULL);
	pthread_mutex_unlock(&session->lock);
}

int dmonitor_keeper_join(dmonitor_session *session)
{
	virtual_client_self()->session = session;
	return 0;
}

void dmonitor_keeper_leave(dmonitor_session *session)
{
	struct virtual_client *client = virtual_client_self();

	if (client->session != session)
		return;
	client->session = NULL;
	virtual_timer_set(&client->keeper, INT64_MAX);
}

bool dmonitor_keeper_lacks(dmonitor_session *session)
{
	(void)session;
	return true;
}

void dmonitor_keeper_follow(dmonitor_session *session, bool lacks)
{
	struct virtual_client *client = virtual_client_self();

	(void)lacks;
	if (client->session == session)
		schedule(client);
}

void dmonitor_keeper_set_timer(dmonitor_session *session, int64_t at_ns)
{
	session->kept.timer_ns = at_ns;
}

void dmonitor_keeper_stand_back(dmonitor_session *session)
{
	session->kept.timer_ns = 0;
}

bool dmonitor_keeper_listens(const dmonitor_session *session)
{
	(void)session;
	return true;
}
