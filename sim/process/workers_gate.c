/* workers_gate.c: the shared-memory barrier at which workers wait for a common start. */
#include "workers_gate.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdatomic.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "monitor/base/clock.h"

static bool await_start(const struct worker *self, int64_t timeout_ns)
{
	const struct timespec timeout = dmonitor_clock_timespec(timeout_ns);
	struct gate *gate = self->gate;
	const uint32_t round = self->waited_for - 1;

	while (atomic_load(&gate->round) == round)
		if (syscall(SYS_futex, &gate->round, FUTEX_WAIT, round, &timeout, NULL, 0) == -1 &&
		    errno == ETIMEDOUT)
			return atomic_load(&gate->round) != round;
	return true;
}

bool worker_ready_for(struct worker *self, int64_t timeout_ns)
{
	if (!self->waiting)
		self->waited_for = atomic_load(&self->gate->round) + 1;
	self->waiting = true;
	atomic_store(&self->gate->arrived[self->index], self->waited_for);
	(void)eventfd_write(self->news_fd, 1); /* fails only if the eventfd is already readable */
	if (!await_start(self, timeout_ns))
		return false;
	self->waiting = false;
	dmonitor_clock_sleep_until(atomic_load(&self->gate->start_ns));
	return true;
}

int64_t worker_ready(struct worker *self)
{
	while (!worker_ready_for(self, 3600 * DMONITOR_NS_PER_S))
		continue;
	return atomic_load(&self->gate->start_ns);
}

void worker_not_ready(struct worker *self)
{
	atomic_store(&self->gate->arrived[self->index], 0);
}

void workers_gate_open(struct gate *gate, int64_t start_ns)
{
	atomic_store(&gate->start_ns, start_ns);
	atomic_fetch_add(&gate->round, 1);
	syscall(SYS_futex, &gate->round, FUTEX_WAKE, INT_MAX, NULL, NULL, 0);
}
