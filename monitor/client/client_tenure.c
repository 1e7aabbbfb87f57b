/*
 * client_tenure.c: how long a client keeps a lent monitor that other clients want.
 *
 * A handover leaves the monitor unused for one round trip, and a client that has slept through a
 * long wait needs about 100 us to warm its caches. Limits that suit loopback would therefore end
 * every loan on a slow network after one use, so both limits grow with the round-trip time.
 * There, a wasted loan also costs less than a missed one, so a single pause is ignored, and
 * one quick re-entry resets the program's average pause.
 */
#include "client.h"

#include "monitor/base/clock.h"

/* On loopback, a program that re-enters within this time is faster than a handover. */
#define SOON_MIN_NS INT64_C(20000)

enum {
	RTT_PER_TENURE = 4, /* other clients wait at most a quarter longer than for a handover */
	RTT_PER_SOON = 16,
	PROBES_PER_CONNECTION = 3
};

static bool is_slow(const struct dmonitor_rtt *rtt)
{
	return rtt->min_ns / RTT_PER_SOON > SOON_MIN_NS;
}

void dmonitor_tenure_measure(dmonitor_session *session, int64_t sent_ns, bool new_connection)
{
	struct dmonitor_rtt *rtt = &session->rtt;

	if (!new_connection && !is_slow(rtt))
		return;
	const int64_t sample_ns = dmonitor_clock_now_ns() - sent_ns;

	if (new_connection)
		*rtt = (struct dmonitor_rtt){ .min_ns = sample_ns };
	else if (sample_ns < rtt->min_ns)
		rtt->min_ns = sample_ns;
}

void dmonitor_tenure_begin(dmonitor *monitor, bool wanted)
{
	struct dmonitor_conversation *conversation = &monitor->session->conversation;
	struct dmonitor_rtt *rtt = &monitor->session->rtt;
	struct dmonitor_loan *loan = &monitor->loan;

	loan->slow = is_slow(rtt);
	loan->soon_ns = loan->slow ? rtt->min_ns / RTT_PER_SOON : SOON_MIN_NS;
	loan->tenure_ns = conversation->tenure_ns;
	if (loan->tenure_ns > 0 && loan->tenure_ns < rtt->min_ns / RTT_PER_TENURE)
		loan->tenure_ns = rtt->min_ns / RTT_PER_TENURE;
	/* Under contention each sample includes a wait in the entry queue. A heartbeat does not. */
	if (wanted && loan->slow && rtt->probes < PROBES_PER_CONNECTION) {
		rtt->probes++;
		dmonitor_conversation_beat_now(conversation, loan->begin_ns);
	}
}
