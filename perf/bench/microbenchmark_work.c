/* microbenchmark_work.c: what the workers of the microbenchmark do while they are timed. */
#include "microbenchmark.h"

#include <stdio.h>
#include <zmq.h>

#include "monitor/base/clock.h"
#include "perf/statistics/statistics.h"

enum {
	ROUND_TRIPS = 3000,
	PAIRS = 3000,
	CONTENDED_PAIRS = 4000, /* of all contenders together, */
	LENT_TIMES = 250,       /* and so many times as many where the monitor is lent */
	ITEMS = 2000,
	LENT_ITEMS = 10, /* times as many as well */
	CAPACITY = 10
};

/* Both ends of a REQ/REP ping-pong; worker 0 answers, as a server would. */
static int echo(struct board *board, struct worker *self)
{
	void *context = zmq_ctx_new();
	void *socket = zmq_socket(context, ZMQ_REP);
	size_t room = sizeof(board->endpoint);
	char bytes[128];

	if (zmq_bind(socket, "tcp://127.0.0.1:*") != 0 ||
	    zmq_getsockopt(socket, ZMQ_LAST_ENDPOINT, board->endpoint, &room) != 0)
		return zmq_errno();
	worker_ready(self);
	for (int i = 0; i < ROUND_TRIPS + 1; i++) {
		const int size = zmq_recv(socket, bytes, sizeof(bytes), 0);

		if (size < 0 || zmq_send(socket, bytes, (size_t)size, 0) < 0)
			return zmq_errno();
	}
	zmq_close(socket);
	zmq_ctx_term(context);
	return 0;
}

static int round_trip(void *socket)
{
	static const char request[70] = "as long as an ENTER is, so that the same bytes are moved";
	char bytes[128];

	if (zmq_send(socket, request, sizeof(request), 0) < 0 ||
	    zmq_recv(socket, bytes, sizeof(bytes), 0) < 0)
		return zmq_errno();
	return 0;
}

static int ping(struct board *board, struct worker *self)
{
	static double times_ns[ROUND_TRIPS];
	void *context = zmq_ctx_new();
	void *socket = zmq_socket(context, ZMQ_REQ);
	int result = 0;

	worker_ready(self); /* the other end is bound when all are ready */
	if (zmq_connect(socket, board->endpoint) != 0)
		return zmq_errno();
	result = round_trip(socket);
	for (int i = 0; i < ROUND_TRIPS && result == 0; i++) {
		const int64_t begin_ns = dmonitor_clock_now_ns();

		result = round_trip(socket);
		times_ns[i] = (double)(dmonitor_clock_now_ns() - begin_ns);
	}
	board->median_ns = statistics_median(times_ns, ROUND_TRIPS);
	zmq_close(socket);
	zmq_ctx_term(context);
	return result;
}

int work_round_trip(struct board *board, size_t index, struct worker *self)
{
	return index == 0 ? echo(board, self) : ping(board, self);
}

static int enter_and_exit(dmonitor *monitor)
{
	const int result = dmonitor_enter(monitor);

	return result != 0 ? result : dmonitor_exit(monitor);
}

/* Open the monitor that all share, and use it once. */
static int begin(const struct board *board, dmonitor_session **session, dmonitor **monitor)
{
	int result = dmonitor_connect(board->endpoint, NULL, session);

	if (result == 0)
		result = dmonitor_open(*session, "microbenchmark", board->measure->flags, monitor);
	return result != 0 ? result : enter_and_exit(*monitor);
}

/* Pairs on as many monitors in turn as the measure says. */
int work_pair(struct board *board, size_t index, struct worker *self)
{
	static double times_ns[PAIRS];
	static dmonitor *monitors[MICROBENCHMARK_MONITORS_MAX];
	const size_t count = board->measure->monitors;
	dmonitor_session *session;
	int result = dmonitor_connect(board->endpoint, NULL, &session);

	for (size_t i = 0; i < count && result == 0; i++) {
		char name[48];

		snprintf(name, sizeof(name), "microbenchmark-%zu", i);
		result = dmonitor_open(session, name, board->measure->flags, &monitors[i]);
	}
	if (result == 0)
		result = enter_and_exit(monitors[0]);
	if (result != 0)
		return result;
	worker_ready(self);
	board->operations[index] = PAIRS;
	for (size_t i = 0; i < PAIRS && result == 0; i++) {
		const int64_t begin_ns = dmonitor_clock_now_ns();

		result = enter_and_exit(monitors[i % count]);
		times_ns[i] = (double)(dmonitor_clock_now_ns() - begin_ns);
	}
	board->median_ns = statistics_median(times_ns, PAIRS);
	return result != 0 ? result : dmonitor_disconnect(&session);
}

/* All contend until one has done its share, so that the line is never shorter than their number. */
int work_contended(struct board *board, size_t index, struct worker *self)
{
	const bool lent = (board->measure->flags & DMONITOR_LEND) != 0;
	const int64_t share =
	    CONTENDED_PAIRS * (lent ? LENT_TIMES : 1) / (int64_t)board->measure->workers;
	dmonitor_session *session;
	dmonitor *monitor;
	int result = begin(board, &session, &monitor);

	if (result != 0)
		return result;
	board->begin_ns[index] = worker_ready(self);
	while (result == 0 && !board->full) {
		result = enter_and_exit(monitor);
		if (++board->operations[index] == share)
			board->full = 1;
	}
	board->end_ns[index] = dmonitor_clock_now_ns();
	return result != 0 ? result : dmonitor_disconnect(&session);
}

/* Each notes in the board when it signalled, which the other compares with when it wakes. */
int work_signal(struct board *board, size_t index, struct worker *self)
{
	static const char *const conditions[] = { "0", "1" };
	static double times_ns[PAIRS];
	size_t count = 0;
	dmonitor_session *session;
	dmonitor *monitor;
	int result = begin(board, &session, &monitor);

	if (result != 0)
		return result;
	worker_ready(self);
	result = dmonitor_enter(monitor);
	for (int64_t turn = (int64_t)index; turn < PAIRS && result == 0; turn += 2) {
		while (result == 0 && board->operations[0] < turn)
			result = dmonitor_wait(monitor, conditions[index]);
		if (turn > 0)
			times_ns[count++] = (double)(dmonitor_clock_now_ns() - board->begin_ns[0]);
		board->operations[0] = turn + 1;
		board->begin_ns[0] = dmonitor_clock_now_ns();
		if (result == 0)
			result = dmonitor_signal(monitor, conditions[1 - index]);
	}
	if (index == 0)
		board->median_ns = statistics_median(times_ns, count);
	if (result == 0)
		result = dmonitor_exit(monitor);
	return result != 0 ? result : dmonitor_disconnect(&session);
}

int work_buffer(struct board *board, size_t index, struct worker *self)
{
	const size_t pairs = board->measure->workers / 2;
	const bool lent = (board->measure->flags & DMONITOR_LEND) != 0;
	const int64_t share = ITEMS * (lent ? LENT_ITEMS : 1) / (int64_t)pairs;
	const struct dmonitor_options options = { .flags = board->measure->flags };
	dmonitor_session *session;
	bounded_buffer *buffer;
	uint64_t item = 0;
	size_t size;
	int result = dmonitor_connect(board->endpoint, &options, &session);

	if (result == 0)
		result = bounded_buffer_open(session, "microbenchmark", CAPACITY, sizeof(item),
		                             BOUNDED_BUFFER_SHARED_MEMORY, &buffer);
	if (result != 0)
		return result;
	board->begin_ns[index] = worker_ready(self);
	board->operations[index] = share;
	for (int64_t i = 0; i < share && result == 0; i++)
		result = index < pairs ? bounded_buffer_put(buffer, &item, sizeof(item))
		                       : bounded_buffer_get(buffer, &item, sizeof(item), &size);
	board->end_ns[index] = dmonitor_clock_now_ns();
	if (result == 0)
		result = bounded_buffer_close(&buffer);
	return result != 0 ? result : dmonitor_disconnect(&session);
}

/* A put and a get, of two workers in turn: the median time that a put takes until the next one. The
 * buffer is half full, so that nobody waits for the other but for the monitor. */
int work_storage(struct board *board, size_t index, struct worker *self)
{
	static double times_ns[ITEMS];
	const struct measure *measure = board->measure;
	const struct dmonitor_options options = { .flags = measure->flags };
	dmonitor_session *session;
	bounded_buffer *buffer;
	uint64_t item = 0;
	size_t size;
	int result = dmonitor_connect(board->endpoint, &options, &session);

	if (result == 0)
		result = bounded_buffer_open(session, "microbenchmark", measure->monitors,
		                             sizeof(item), measure->storage, &buffer);
	for (size_t i = 0; index == 0 && i < measure->monitors / 2 && result == 0; i++)
		result = bounded_buffer_put(buffer, &item, sizeof(item));
	if (result != 0)
		return result;
	worker_ready(self);
	for (int i = 0; i < ITEMS && result == 0; i++) {
		const int64_t begin_ns = dmonitor_clock_now_ns();

		result = index == 0 ? bounded_buffer_put(buffer, &item, sizeof(item))
		                    : bounded_buffer_get(buffer, &item, sizeof(item), &size);
		times_ns[i] = (double)(dmonitor_clock_now_ns() - begin_ns);
	}
	if (index == 0)
		board->median_ns = statistics_median(times_ns, ITEMS);
	if (result == 0)
		result = bounded_buffer_close(&buffer);
	return result != 0 ? result : dmonitor_disconnect(&session);
}
