/* client_interrupt.c: waiting for descriptors until a signal handler or an eventfd interrupts. */
#include "client_link.h"

#include <errno.h>
#include <sys/eventfd.h>

#include "monitor/dmonitor_binding.h"

static thread_local int interrupt_fd = -1;

void dmonitor_interrupt_on(int eventfd)
{
	interrupt_fd = eventfd;
}

static int poll_until(struct pollfd *fds, unsigned count, int64_t due_ns, const sigset_t *signals)
{
	const int64_t left_ns = due_ns - dmonitor_clock_now_ns();
	const struct timespec limit = dmonitor_clock_timespec(left_ns > 0 ? left_ns : 0);

	return ppoll(fds, count, due_ns == INT64_MAX ? NULL : &limit, signals);
}

/* Read the interrupt eventfd, and return whether it was signalled. If the descriptor is broken,
 * stop using it, because poll() would report it for ever. */
static bool read_interrupt(void)
{
	eventfd_t value;

	errno = 0;
	if (eventfd_read(interrupt_fd, &value) == 0)
		return true;
	if (errno != EAGAIN)
		interrupt_fd = -1;
	return false;
}

int dmonitor_poll_until(struct pollfd *fds, unsigned count, int64_t due_ns, const sigset_t *signals)
{
	struct pollfd all[DMONITOR_POLL_FDS + 1];

	if (signals == NULL || interrupt_fd < 0)
		return poll_until(fds, count, due_ns, signals);
	for (unsigned i = 0; i < count; i++)
		all[i] = fds[i];
	do {
		int ready;

		all[count] = (struct pollfd){ .fd = interrupt_fd, .events = POLLIN };
		ready = poll_until(all, count + 1, due_ns, signals);
		for (unsigned i = 0; i < count; i++)
			fds[i] = all[i];
		if (all[count].revents == 0)
			return ready;
		/* Ready descriptors take precedence, as they do over a signal. */
		if (ready > 1)
			return ready - 1;
	} while (!read_interrupt());
	errno = EINTR;
	return -1;
}
