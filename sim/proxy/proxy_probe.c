/* proxy_probe.c: times round trips with probes, which are echoed messages that carry their send
 * time. With a long delay, several connections (lanes) are used at staggered times, so that the
 * measurement is quick and no probe queues behind another. */
#include "proxy_probe.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "proxy_address.h"

enum { PROBES = 31, LANES_MAX = 16 };

#define LANE_GAP_NS (2 * DMONITOR_NS_PER_MS)
#define TIMEOUT_NS  (10 * DMONITOR_NS_PER_S)

struct probing {
	struct pollfd ends[2 * LANES_MAX]; /* the client sockets, then the server sockets */
	size_t lanes, opened;
	int timeout_ms;
	bool busy[LANES_MAX];
	int64_t times_ns[PROBES];
	size_t started, finished;
};

static size_t lanes_for(const struct proxy_delay *delay)
{
	const int64_t lanes = delay->rtt_ns / LANE_GAP_NS;

	return lanes < 1 ? 1 : lanes > LANES_MAX ? LANES_MAX : (size_t)lanes;
}

int64_t proxy_probe_ns(const struct proxy_delay *delay)
{
	return delay->rtt_ns * (2 + PROBES / (int64_t)lanes_for(delay));
}

static int add_end(struct probing *probing, int fd)
{
	if (fd == -1)
		return errno;
	proxy_address_no_delay(fd);
	probing->ends[probing->opened++] = (struct pollfd){ .fd = fd, .events = POLLIN };
	return 0;
}

static int open_lanes(struct probing *probing, uint16_t port, int listener)
{
	const struct proxy_address proxy = proxy_address_local(port);
	struct pollfd waiting = { .fd = listener, .events = POLLIN };
	int error = 0;

	while (error == 0 && probing->opened < probing->lanes) {
		const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

		if ((error = add_end(probing, fd)) == 0 &&
		    connect(fd, (const struct sockaddr *)&proxy.socket, proxy.size_bytes) != 0)
			error = errno;
	}
	while (error == 0 && probing->opened < 2 * probing->lanes) {
		const int ready = poll(&waiting, 1, probing->timeout_ms);

		if (ready == 1)
			error = add_end(probing, accept4(listener, NULL, NULL, SOCK_CLOEXEC));
		else if (ready == 0)
			error = ETIMEDOUT;
	}
	return error;
}

static int send_time(int fd, int64_t time_ns)
{
	return send(fd, &time_ns, sizeof(time_ns), MSG_NOSIGNAL) == sizeof(time_ns) ? 0 : EPIPE;
}

/* Read a probe from socket ${index}. A server socket echoes it; a client records the round trip. */
static int receive(struct probing *probing, size_t index)
{
	const int fd = probing->ends[index].fd;
	int64_t start_ns;

	if (recv(fd, &start_ns, sizeof(start_ns), MSG_WAITALL) != sizeof(start_ns))
		return EPIPE;
	if (index >= probing->lanes)
		return send_time(fd, start_ns);
	if (!probing->busy[index])
		return EPROTO;
	probing->busy[index] = false;
	probing->times_ns[probing->finished++] = dmonitor_clock_now_ns() - start_ns;
	return 0;
}

static int exchange(struct probing *probing, int64_t gap_ns)
{
	int64_t next_ns = 0;
	int error = 0;

	while (error == 0 && probing->finished < PROBES) {
		const size_t lane = probing->started % probing->lanes;
		const bool may_start = probing->started < PROBES && !probing->busy[lane];
		const int64_t now_ns = dmonitor_clock_now_ns();
		int ready;

		if (may_start && now_ns >= next_ns) {
			probing->busy[lane] = true;
			probing->started++;
			next_ns = now_ns + gap_ns;
			error = send_time(probing->ends[lane].fd, now_ns);
			continue;
		}
		ready =
		    poll(probing->ends, probing->opened,
		         may_start ? dmonitor_clock_milliseconds_to(next_ns) : probing->timeout_ms);
		if (ready == 0 && !may_start)
			error = ETIMEDOUT;
		for (size_t i = 0; ready > 0 && error == 0 && i < probing->opened; i++)
			if (probing->ends[i].revents != 0)
				error = receive(probing, i);
	}
	return error;
}

static int by_time(const void *left, const void *right)
{
	const int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;

	return (a > b) - (a < b);
}

int proxy_probe(uint16_t port, int listener, const struct proxy_delay *delay, int64_t *median_ns)
{
	struct probing probing = {
		.lanes = lanes_for(delay),
		.timeout_ms =
		    (int)((TIMEOUT_NS + delay->rtt_ns + delay->jitter_ns) / DMONITOR_NS_PER_MS),
	};
	int error = open_lanes(&probing, port, listener);

	if (error == 0)
		error = exchange(&probing, probing.lanes > 1 ? LANE_GAP_NS / 2 : 0);
	for (size_t i = 0; i < probing.opened; i++)
		close(probing.ends[i].fd);
	if (error != 0)
		return error;
	qsort(probing.times_ns, PROBES, sizeof(probing.times_ns[0]), by_time);
	*median_ns = probing.times_ns[PROBES / 2];
	return 0;
}
