/*
 * proxy_flow.h: one direction of a connection through the proxy. It reads bytes, applies the link's
 * fault to them, holds them for the network's delay, and sends them on in their original order. The
 * end of the stream is delayed in the same way.
 */
#ifndef SIM_PROXY_FLOW_H
#define SIM_PROXY_FLOW_H

#include "monitor/wire/bytes.h"
#include "sim/distribution.h"
#include "proxy.h"
#include "proxy_cut.h"
#include "proxy_queue.h"

/* What all flows of a proxy share. */
struct proxy_network {
	struct proxy_delay delay;
	struct distribution_random faults, jitter; /* separate, so that jitter changes no fault */
	volatile struct proxy_counts *counts;
	int64_t now_ns;
};

/* The fault that was last requested for a link. */
struct proxy_fault {
	enum proxy_order order;
	int64_t until_ns;
	int64_t length_ns;
};

struct proxy_flow {
	struct proxy_stream stream;
	struct proxy_queue queue;
	struct dmonitor_bytes input; /* an incomplete message */
	uint64_t opaque_reads;       /* 0 while the stream is unencrypted ZMTP */
	int64_t end_ns;              /* when the receiver learns of the end; INT64_MAX: not ended */
	bool blocked;                /* the receiver has not taken all that is due */
	bool broken;                 /* a fault has ended the stream, and so the connection */
	bool done;                   /* the end was delivered, or the receiver is gone */
};

/* The arrival time of data that enters the network now. */
int64_t proxy_network_due_ns(struct proxy_network *network);

/* The fault that is active now, or PROXY_HEAL if there is none. */
enum proxy_order proxy_fault_order(const struct proxy_fault *fault, int64_t now_ns);

void proxy_flow_init(struct proxy_flow *flow);
void proxy_flow_fini(struct proxy_flow *flow);

/* Whether the flow takes more input. */
bool proxy_flow_reads(const struct proxy_flow *flow);

/* Read once from ${fd}. Errors: ENOMEM. A socket error ends the stream. */
int proxy_flow_read(struct proxy_flow *flow, int fd, const struct proxy_fault *fault,
                    struct proxy_network *network);

/* End the stream after what was read so far. */
void proxy_flow_end(struct proxy_flow *flow, struct proxy_network *network);

/* Send what is due to ${fd}. */
void proxy_flow_send(struct proxy_flow *flow, int fd, struct proxy_network *network);

/* When proxy_flow_send() is needed next; INT64_MAX if the flow is idle or blocked. */
int64_t proxy_flow_due_ns(const struct proxy_flow *flow);

#endif
