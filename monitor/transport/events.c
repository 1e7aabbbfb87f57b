/* events.c: see events.h. */
#include "events.h"

#include <errno.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "accepting.h"

enum { EVENTS = 256 };

struct ready {
	int epoll;
	int count;
	struct epoll_event *events;
};

int events_open_signals(struct dmonitor_transport *transport)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	sigaddset(&signals, SIGHUP);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	transport->signals.descriptor = signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
	return transport->signals.descriptor < 0
	           ? errno
	           : peers_watch(transport, &transport->signals, EPOLL_CTL_ADD, EPOLLIN);
}

static void note_peer_event(struct dmonitor_transport *transport, struct peer *peer,
                            uint32_t events)
{
	if (peer->gone) {
		if (peer->until_ns != 0)
			peers_hear_out(transport, peer);
		return;
	}
	if ((events & EPOLLOUT) != 0) {
		peer->writable = true;
		peers_note_unsent(transport, peer);
	}
	if ((events & ~(uint32_t)EPOLLOUT) == 0)
		return;
	if (peer->until_ns != 0) /* it has gone: it is read to its end, else this would not end */
		peers_go_on(transport, peer);
	peer->readable = true;
	peers_wait_for_turn(transport, peer);
}

/* Note what signals have come. */
static void take_signals(struct dmonitor_transport *transport)
{
	struct signalfd_siginfo signal;

	while (read(transport->signals.descriptor, &signal, sizeof(signal)) == sizeof(signal))
		if (signal.ssi_signo == SIGHUP)
			transport->hung_up = true;
		else
			transport->stopped = true;
}

static bool has_events(void *context)
{
	struct ready *ready = context;

	ready->count = epoll_wait(ready->epoll, ready->events, EVENTS, 0);
	return ready->count != 0;
}

bool events_await(struct dmonitor_transport *transport, int64_t deadline_ns)
{
	struct epoll_event events[EVENTS];
	struct ready ready = { .epoll = transport->epoll, .events = events };
	const bool more = zeromq_take(transport) || transport->turns != NULL;
	const int64_t due_ns = more ? 0 : deadline_ns;

	if (!dmonitor_spin_begin(&transport->spin, due_ns, has_events, &ready))
		ready.count =
		    epoll_wait(ready.epoll, events, EVENTS, dmonitor_clock_milliseconds_to(due_ns));
	dmonitor_spin_end(&transport->spin);
	for (int i = 0; i < ready.count; i++) {
		struct source *source = events[i].data.ptr;

		if (source->kind == SOURCE_SIGNALS)
			take_signals(transport);
		else if (source->kind == SOURCE_LISTENER)
			accepting_take(transport, source->descriptor);
		else if (source->kind == SOURCE_PEER)
			note_peer_event(transport, (struct peer *)source, events[i].events);
	}
	return more || ready.count > 0;
}
