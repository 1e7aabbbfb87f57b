/* accepting.c: manages the listening sockets, and limits the CPU time spent on new connections. */
#include "accepting.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <unistd.h>

#include <utlist.h>

#include "monitor/base/clock.h"
#include "monitor/wire/endpoint.h"
#include "listener.h"
#include "refusal.h"
#include "server_log.h"

/* The most connections accepted in one batch. New connections may use only a fifth of the server's
 * time (accept_terms), including their handshake and close, so that clients are still served. */
enum { ACCEPTED_AT_ONCE = 32, ACCEPTED_UNTHROTTLED = 1024 };
/* TLS uses smaller batches. Each handshake takes 1 ms (RSA-4096: 6 ms), but counts against the time
 * limit only when it runs, after the whole batch has been accepted. */
enum { TLS_AT_ONCE = 8 };
#define CREDIT_NS         (50 * DMONITOR_NS_PER_MS)
#define CREDIT_SPAN_NS    (20 * DMONITOR_NS_PER_S)
#define HANDSHAKE_COST_NS INT64_C(50000)
static const struct budget_terms accept_terms = { .divisor = 5,
	                                          .burst_ns = 20 * DMONITOR_NS_PER_MS };

struct listener {
	struct source source; /* while not listening: a socket that reserves the port, or -1 */
	struct listener *next;
	bool listening;
	int error; /* errno value of the last attempt to listen again */
	struct listener_address address;
	struct dmonitor_tls_context *tls;    /* NULL: not a TLS endpoint */
	char zeromq_name[ZEROMQ_NAME_BYTES]; /* libzmq's name for the socket; "": not libzmq's */
	char endpoint[];
};

/* Start to accept connections at the socket of ${listener}. A failure closes the socket. */
static int attach(struct dmonitor_transport *transport, struct listener *listener)
{
	const int result = endpoint_over_zeromq(listener->endpoint) != NULL
	                       ? zeromq_listen(transport, listener->source.descriptor,
	                                       listener->endpoint, listener->zeromq_name)
	                       : peers_watch(transport, &listener->source, EPOLL_CTL_ADD, EPOLLIN);

	listener->listening = result == 0;
	if (result != 0) {
		close(listener->source.descriptor);
		listener->source.descriptor = -1;
	}
	return result;
}

int dmonitor_transport_bind(struct dmonitor_transport *transport, const char *endpoint,
                            struct dmonitor_tls_context *tls, char *bound, size_t room_bytes)
{
	const size_t endpoint_bytes = strlen(endpoint) + 1;
	struct listener *made = calloc(1, sizeof(*made) + endpoint_bytes);
	int result;

	if (made == NULL)
		return ENOMEM;
	memcpy(made->endpoint, endpoint, endpoint_bytes);
	made->source.kind = SOURCE_LISTENER;
	made->tls = tls;
	result = listener_open(endpoint, &made->source.descriptor, bound, room_bytes);
	if (result == 0)
		result = attach(transport, made);
	if (result != 0) {
		free(made);
		return result;
	}
	if (tls == NULL && !endpoint_is_encrypted(endpoint))
		admission_prepare(&transport->admission, made->source.descriptor);
	made->address = listener_address_of(made->source.descriptor);
	LL_PREPEND(transport->listeners, made);
	return 0;
}

void accepting_free(struct dmonitor_transport *transport)
{
	struct listener *listener, *next;

	LL_FOREACH_SAFE (transport->listeners, listener, next) {
		if (listener->zeromq_name[0] == '\0' && listener->source.descriptor >= 0)
			close(listener->source.descriptor);
		free(listener);
	}
}

/* ----- Accepting ----- */

/* The process is out of descriptors: free the spare one to accept and refuse a connection. */
static void refuse_with_spare(struct dmonitor_transport *transport, const struct listener *listener)
{
	close(transport->spare);
	const int descriptor = accept4(listener->source.descriptor, NULL, NULL, SOCK_CLOEXEC);

	if (descriptor >= 0) {
		refusal_log(REFUSAL_DESCRIPTORS, descriptor);
		refusal_send_limit(descriptor, listener->tls != NULL);
		close(descriptor);
	}
	transport->spare = open("/dev/null", O_RDONLY | O_CLOEXEC);
}

/* Stop or resume polling the listeners. A pause lasts until the next timer check, peers_look(). */
static void set_paused(struct dmonitor_transport *transport, bool paused)
{
	transport->accepting_paused = paused;
	for (struct listener *at = transport->listeners; at != NULL; at = at->next)
		if (at->listening && at->zeromq_name[0] == '\0')
			peers_watch(transport, &at->source, EPOLL_CTL_MOD, paused ? 0 : EPOLLIN);
}

void accepting_charge(struct dmonitor_transport *transport, int64_t cost_ns)
{
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (transport->credit_ns > 0 && now_ns < transport->credit_end_ns)
		transport->credit_ns -= cost_ns;
	else if (!transport->unthrottled)
		budget_charge(&transport->accepting, accept_terms, now_ns, cost_ns);
}

/* Allow extra CPU time for the handshake with which a disconnected TLS client will reconnect. If
 * hundreds reconnect at once, the normal limit would delay them until their leases expire. */
void accepting_expect_return(struct dmonitor_transport *transport, const struct peer *peer)
{
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (!dmonitor_keys_is_tls(peer->key) || now_ns - peer->gate.since_ns < DMONITOR_NS_PER_S)
		return;
	if (now_ns >= transport->credit_end_ns)
		transport->credit_ns = 0;
	transport->credit_ns = MIN(transport->credit_ns + CREDIT_NS, CREDIT_SPAN_NS);
	transport->credit_end_ns = now_ns + CREDIT_SPAN_NS;
}

static bool has_event(int descriptor, short event)
{
	return poll(&(struct pollfd){ .fd = descriptor, .events = event }, 1, 0) > 0;
}

static int batch_size(const struct dmonitor_transport *transport, const struct listener *listener,
                      int64_t now_ns)
{
	if (listener->tls == NULL)
		return transport->unthrottled ? ACCEPTED_UNTHROTTLED : ACCEPTED_AT_ONCE;
	return budget_allows(&transport->accepting, accept_terms, now_ns) ? TLS_AT_ONCE : 1;
}

/* Measure the cost in CPU time. Elapsed time would include preemption by other processes. */
void accepting_take(struct dmonitor_transport *transport, const struct source *source)
{
	const struct listener *listener = (const struct listener *)source;
	const int64_t now_ns = dmonitor_clock_now_ns(), begin_cpu_ns = dmonitor_clock_cpu_ns(0);
	const int limit = batch_size(transport, listener, now_ns);
	int64_t cost_ns = 0;
	int error = 0;

	for (int i = 0; i < limit && error == 0; i++) {
		const int descriptor =
		    accept4(source->descriptor, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

		/* Drop a TLS client that has already hung up, to save the costly handshake. */
		if (descriptor < 0)
			error = errno;
		else if ((listener->tls != NULL && has_event(descriptor, POLLRDHUP)) ||
		         peers_add(transport, descriptor, NULL, listener->tls, now_ns) == NULL)
			close(descriptor);
		else
			cost_ns += HANDSHAKE_COST_NS;
	}
	if (error == EMFILE || error == ENFILE)
		refuse_with_spare(transport, listener);
	accepting_charge(transport, dmonitor_clock_cpu_ns(0) - begin_cpu_ns + cost_ns);
	if (error == ENOMEM || error == ENOBUFS ||
	    !budget_allows(&transport->accepting, accept_terms, now_ns)) {
		set_paused(transport, true);
		transport->look_ns = dmonitor_clock_now_ns() + 10 * DMONITOR_NS_PER_MS;
	}
}

void dmonitor_transport_throttle(struct dmonitor_transport *transport, bool throttled)
{
	transport->unthrottled = !throttled;
}

bool dmonitor_transport_has_backlog(const struct dmonitor_transport *transport)
{
	for (const struct listener *at = transport->listeners; at != NULL; at = at->next)
		if (!at->listening || has_event(at->source.descriptor, POLLIN))
			return true;
	return false;
}

/* ----- Suspension ----- */

static void reopen(struct dmonitor_transport *transport, struct listener *listener)
{
	int result = listener_reopen(&listener->address, &listener->source.descriptor);

	if (result == 0)
		result = attach(transport, listener);
	if (result != 0 && result != listener->error)
		server_log(LOG_WARNS, "cannot listen on %s again: %s; retrying", listener->endpoint,
		           listener_error(listener->endpoint, result));
	listener->error = result;
	transport->accepting_paused |= result != 0;
}

void accepting_resume(struct dmonitor_transport *transport)
{
	set_paused(transport, false);
	for (struct listener *at = transport->listeners; at != NULL; at = at->next)
		if (!at->listening && !transport->suspended)
			reopen(transport, at);
}

/* Close ${listener}, but reserve its port. Closing a libzmq listener also closes its connections,
 * which ends the sessions of polling clients. With ${keeps_zeromq}, such a listener therefore stays
 * open, and only drops new connection attempts. */
static void stop_listening(struct dmonitor_transport *transport, struct listener *listener,
                           bool keeps_zeromq)
{
	if (listener->zeromq_name[0] == '\0') {
		peers_watch(transport, &listener->source, EPOLL_CTL_DEL, 0);
		close(listener->source.descriptor);
	} else if (keeps_zeromq ||
	           !zeromq_unbind(transport, listener->source.descriptor, listener->zeromq_name)) {
		listener_drop_packets(listener->source.descriptor, true);
		return;
	}
	listener->listening = false;
	listener->zeromq_name[0] = '\0';
	listener->source.descriptor = listener_reserve(&listener->address);
}

/* Shut the connection down, so that the client looks for another server. Setting stream.error keeps
 * the event loop from mistaking the resulting EOF for a client crash. */
static void disconnect(struct dmonitor_transport *transport, struct peer *peer)
{
	peer->stream.error = ECONNABORTED;
	if (peer->stream.zeromq != NULL)
		zeromq_shut_down(transport, peer->stream.zeromq);
	else
		shutdown(peer->stream.descriptor, SHUT_RDWR);
}

static void suspend(struct dmonitor_transport *transport)
{
	bool keeps_zeromq = false;

	for (const struct peer *peer = transport->peers; peer != NULL; peer = peer->hh.next)
		keeps_zeromq |= peer->polls && peer->stream.zeromq != NULL;
	for (struct peer *peer = transport->peers; peer != NULL; peer = peer->hh.next)
		if (!peer->stream.ended && ((peer->resumes && !peer->polls) ||
		                            (peer->stream.zeromq != NULL && !keeps_zeromq)))
			disconnect(transport, peer);
	for (struct listener *at = transport->listeners; at != NULL; at = at->next)
		if (at->listening)
			stop_listening(transport, at, keeps_zeromq);
}

void dmonitor_transport_suspend(struct dmonitor_transport *transport, bool suspended)
{
	if (suspended == transport->suspended)
		return;
	transport->suspended = suspended;
	if (suspended) {
		suspend(transport);
		return;
	}
	for (const struct listener *at = transport->listeners; at != NULL; at = at->next)
		if (at->listening)
			listener_drop_packets(at->source.descriptor, false);
	accepting_resume(transport);
	transport->look_ns = dmonitor_clock_now_ns();
}
