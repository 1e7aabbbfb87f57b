/*
 * proxy.h: a process between clients and a server that forwards ZMTP 3.x messages, and does so
 * badly on demand: it closes connections, lets no new ones in, falls silent, and drops, doubles and
 * delays whole messages. Like server_process it lives no longer than who started it.
 *
 * Every client gets a link, an endpoint of its own, so that one can be hit and the others spared.
 * Handshakes are never touched, but by silence; order on a connection is always kept.
 *
 * The proxy can also delay any byte stream, as a network would. Faults act on top of that delay. In
 * a stream that is encrypted or is not ZMTP, messages cannot be told apart: PROXY_DELAY then delays
 * each read, and PROXY_DROP and PROXY_DUPLICATE break the connection before or after a read.
 */
#ifndef SIM_PROXY_H
#define SIM_PROXY_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct proxy;
struct proxy_meter;

enum proxy_order {
	PROXY_CUT,       /* close the link's connections now */
	PROXY_REFUSE,    /* the same, and close new ones as they come, for a time */
	PROXY_SILENCE,   /* forward nothing either way for a time; connections stay open */
	PROXY_DROP,      /* for a time, of four messages drop about one */
	PROXY_DUPLICATE, /* for a time, send about every second message twice */
	PROXY_DELAY,     /* for a time, let each message wait, at most a twentieth of that time */
	PROXY_HEAL,      /* forward as usual from now on */
};

#define PROXY_ALL SIZE_MAX /* as a link: all of them */

/* Each direction delays data, connects and closes by half of a time that is drawn uniformly from
 * rtt_ns - jitter_ns to rtt_ns + jitter_ns. A negative time counts as 0. */
struct proxy_delay {
	int64_t rtt_ns;
	int64_t jitter_ns;
};

struct distribution_random;

/* Draw the delay of one direction. */
int64_t proxy_delay_draw(const struct proxy_delay *delay, struct distribution_random *random);

/* What has been done so far; it can be read at any time. */
struct proxy_counts {
	uint64_t connections; /* let in */
	uint64_t refused;
	uint64_t cut;
	uint64_t forwarded; /* messages, either way, as the next three; handshakes apart */
	uint64_t dropped;
	uint64_t duplicated;
	uint64_t delayed;
	uint64_t sends;         /* times that data became due and was sent */
	uint64_t lag_ns;        /* the sum of how late those sends were */
	uint64_t sampled_sends; /* sends for which the proxy's CPU use is known */
	double busy_sends;      /* the same, each weighted by that use as a share of one CPU */
	int64_t server_rtt_ns;  /* the fastest TCP handshake with the server; 0: none */
	int connect_error; /* the first failure to connect to the server since the last success */
	int error;         /* why the proxy has exited; 0: it has not, or it was killed */
};

/**
 * proxy_start(server, links, seed, delay, proxy, error, room_bytes):
 * Start a proxy with ${links} links, each on tcp://127.0.0.1:*, in front of ${server}, which is any
 * endpoint or list of endpoints that the library accepts. Random choices are drawn from ${seed}.
 * Every link adds the network ${delay}.
 *
 * Owns     on 0 the caller owns *${proxy} until proxy_stop(). It is killed when the calling thread
 *          ends, however that ends.
 * Blocks   hardly.
 * Errors   EINVAL   ${server} is invalid, or its host is unknown
 *          others   those of fork(2), socket(2) and mmap(2); a sentence is in ${error}
 */
int proxy_start(const char *server, size_t links, uint64_t seed, struct proxy_delay delay,
                struct proxy **proxy, char *error, size_t room_bytes);

/* Measure the median round-trip time of a link that leads back to the caller. Call it before any
 * client connects. Blocks for about proxy_probe_ns(). Errors: those of proxy_probe(). */
int proxy_measure(struct proxy *proxy, int64_t *rtt_ns);

/* Where clients of ${link} connect to. It keeps the prefix (such as curve+) and
 * the key file of the server's endpoint. Valid until proxy_stop(). */
const char *proxy_endpoint(const struct proxy *proxy, size_t link);

/**
 * proxy_order(proxy, order, link, length_ns):
 * Give an order for ${link} or PROXY_ALL. A link obeys its latest order only.
 *
 * Blocks   until it is obeyed.
 * Errors   EINVAL  no such link
 *          EPIPE   the proxy has ended
 */
int proxy_order(struct proxy *proxy, enum proxy_order order, size_t link, int64_t length_ns);

const volatile struct proxy_counts *proxy_counts(const struct proxy *proxy);

/* The meter of ${link}, valid until proxy_stop(); NULL if ${proxy} is NULL. */
struct proxy_meter *proxy_meter(const struct proxy *proxy, size_t link);

/* Kill the proxy, reap it, free *${proxy} and null it; it may be NULL. */
void proxy_stop(struct proxy **proxy);

#endif
