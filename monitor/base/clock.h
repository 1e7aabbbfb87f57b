/*
 * clock.h: the clocks, in nanoseconds. The only file that reads one, so that everything else can
 * be given a time instead. None of these functions can fail on Linux.
 */
#ifndef DMONITOR_CLOCK_H
#define DMONITOR_CLOCK_H

#include <stdint.h>
#include <sys/types.h>
#include <time.h>

#define DMONITOR_NS_PER_US INT64_C(1000)
#define DMONITOR_NS_PER_MS INT64_C(1000000)
#define DMONITOR_NS_PER_S  INT64_C(1000000000)

/* Since some fixed instant of this boot; never goes back. All durations are taken with it. */
int64_t dmonitor_clock_now_ns(void);

/* The same, but that it goes on while the machine sleeps. */
int64_t dmonitor_clock_boot_ns(void);

/* Since 1970 (UTC). For timestamps, never for durations. */
int64_t dmonitor_clock_wall_ns(void);

/* CPU time that ${process} has used so far in all its threads; -1 if it is gone. */
int64_t dmonitor_clock_cpu_ns(pid_t process);

/* CPU time that the calling thread has used so far. This is a system call. */
int64_t dmonitor_clock_thread_cpu_ns(void);

/* Milliseconds from now to ${due_ns}, as poll() and libzmq want them: rounded up, 0 if it has come,
 * -1 for INT64_MAX, which is never. */
int dmonitor_clock_milliseconds_to(int64_t due_ns);

/* Sleep until dmonitor_clock_now_ns() has reached ${due_ns}, however often signals interrupt. */
void dmonitor_clock_sleep_until(int64_t due_ns);

/* ${span_ms} after ${start_ns}; INT64_MAX, which is never, if it is negative or too long. */
static inline int64_t dmonitor_due_ns(int64_t start_ns, int64_t span_ms)
{
	if (span_ms < 0 || span_ms > (INT64_MAX - start_ns) / DMONITOR_NS_PER_MS)
		return INT64_MAX;
	return start_ns + span_ms * DMONITOR_NS_PER_MS;
}

/* The same for a timeout that starts now. */
static inline int64_t dmonitor_deadline_ns(int64_t timeout_ms)
{
	return dmonitor_due_ns(dmonitor_clock_now_ns(), timeout_ms);
}

static inline struct timespec dmonitor_clock_timespec(int64_t time_ns)
{
	return (struct timespec){ .tv_sec = (time_t)(time_ns / DMONITOR_NS_PER_S),
		                  .tv_nsec = (long)(time_ns % DMONITOR_NS_PER_S) };
}

#endif
