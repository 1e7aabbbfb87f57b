/* client_spare.c: see client_spare.h. */
#include "client_spare.h"

#include <errno.h>

/* How long a slow attempt continues. */
#define SLOW_NS (4 * DMONITOR_NS_PER_S)

/* Advance *${link} and discard its replies. Returns whether it still exists. */
static bool advance(dmonitor_session *session, struct dmonitor_link **link)
{
	struct dmonitor_reply late;
	int result = 0;

	while (*link != NULL && result == 0) {
		result = dmonitor_link_receive(*link, 0, NULL, &late);
		if (result == 0)
			dmonitor_reply_fini(&late);
		else if (result != EAGAIN)
			dmonitor_drop_link(session, link);
	}
	return *link != NULL;
}

bool dmonitor_spare_exists(dmonitor_session *session)
{
	return advance(session, &session->spare);
}

bool dmonitor_spare_greets(dmonitor_session *session, int64_t now_ns, int64_t turn_ns)
{
	if (dmonitor_slow_take(session, &session->spare, now_ns))
		return true;
	if (session->spare == NULL) {
		session->spare_ns = now_ns;
		(void)dmonitor_link_open(session->where, session->flags, &session->spare);
	}
	if (dmonitor_spare_exists(session) && dmonitor_link_is_open(session->spare))
		return true;
	if (dmonitor_address_count(session->where) > 1 &&
	    (session->spare == NULL || now_ns - session->spare_ns > turn_ns)) {
		dmonitor_slow_keep(session, &session->spare, now_ns);
		dmonitor_address_turn(&session->where);
	}
	return false;
}

void dmonitor_spare_close(dmonitor_session *session)
{
	dmonitor_drop_link(session, &session->spare);
	dmonitor_drop_link(session, &session->slow);
}

void dmonitor_slow_keep(dmonitor_session *session, struct dmonitor_link **link, int64_t now_ns)
{
	if (session->slow == NULL) {
		session->slow = *link;
		session->slow_ns = now_ns;
		*link = NULL;
	}
	dmonitor_drop_link(session, link);
}

bool dmonitor_slow_take(dmonitor_session *session, struct dmonitor_link **link, int64_t now_ns)
{
	if (now_ns - session->slow_ns > SLOW_NS)
		dmonitor_drop_link(session, &session->slow);
	if (!advance(session, &session->slow) || !dmonitor_link_is_open(session->slow))
		return false;
	dmonitor_drop_link(session, link);
	*link = session->slow;
	session->slow = NULL;
	return true;
}
