/* proxy_meter.h: detects a client that bypasses its link, by comparing the link's traffic with what
 * the client has done. Items are random, so no batching or compression makes their bytes
 * predictable, whereas heartbeats and handshakes repeat. All functions accept a NULL meter. */
#ifndef SIM_PROXY_METER_H
#define SIM_PROXY_METER_H

#include <stddef.h>
#include <stdint.h>

enum { PROXY_METER_HASH_BITS = 14, PROXY_METER_ITEMS = 1021 };

/* One per link, in memory that the proxy and all clients share. */
struct proxy_meter {
	/* Written by the proxy. */
	_Atomic uint64_t replies;   /* reads from the server */
	_Atomic uint64_t new_bytes; /* in the items' direction, that `guesses` did not predict */
	unsigned char guesses[1 << PROXY_METER_HASH_BITS]; /* by a hash of the preceding bytes */
	/* Written by the client. */
	_Atomic bool started, consumes;
	uint64_t items;
	int64_t item_bits;                /* a lower bound on the information in its items */
	uint64_t seen[PROXY_METER_ITEMS]; /* recent items' headers, to skip redeliveries */
	bool locked_elsewhere;            /* it acquired a lock without a reply on the link */
	uint32_t link;
	_Atomic uint64_t *last_grant; /* common to all links: a lock's number and a link */
};

/* In the proxy: count the data of one read. */
void proxy_meter_read(struct proxy_meter *meter, bool from_server, const unsigned char *bytes,
                      size_t size_bytes);

/* The client has connected. Traffic before the link's first such call does not count. */
void proxy_meter_start(struct proxy_meter *meter, bool consumes);

/* The client has put or received an item of item_write(). */
void proxy_meter_item(struct proxy_meter *meter, const void *item, size_t size_bytes);

/* The client has acquired ${lock}, perhaps for the ${first} time, in a call that began when the
 * meter had counted ${replies}. */
void proxy_meter_lock(struct proxy_meter *meter, size_t lock, bool first, uint64_t replies);

/* Whether a lock, or most items, took another path. A producer may have buffered up to
 * ${lost_bytes} of items that it never sent. */
bool proxy_meter_bypassed(const struct proxy_meter *meter, int64_t lost_bytes);

/* After a bypass: whether the link carried enough data for a reference to each item. */
bool proxy_meter_saw_references(const struct proxy_meter *meter);

#endif
