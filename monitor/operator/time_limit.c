/* time_limit.c: computes deadlines from --timeout, and enforces them with SIGALRM. */
#include "time_limit.h"

#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/client/supervision.h"

/* The time allowed for a reply. The minimum lets even "--timeout 0" reach a distant server. */
enum { DEFAULT_SERVER_MS = 5000, MIN_SERVER_MS = 1000 };

struct time_limit time_limit_start(const struct command_line *line)
{
	return (struct time_limit){
		.start_ns = dmonitor_clock_now_ns(),
		.timeout_ms = line->timeout_s < 0 ? -1 : (int64_t)(line->timeout_s * 1000),
		.try_only = line->try_only,
	};
}

int64_t time_limit_server_ms(const struct time_limit *limit)
{
	if (limit->timeout_ms < 0)
		return DEFAULT_SERVER_MS;
	return limit->timeout_ms < MIN_SERVER_MS ? MIN_SERVER_MS : limit->timeout_ms;
}

int64_t time_limit_reply_due_ns(const struct time_limit *limit)
{
	return (limit->timeout_ms < 0 ? dmonitor_clock_now_ns() : limit->start_ns) +
	       time_limit_server_ms(limit) * DMONITOR_NS_PER_MS;
}

int64_t time_limit_connect_ms(const struct time_limit *limit)
{
	const int64_t left_ms = time_limit_ms_until(time_limit_reply_due_ns(limit));

	return left_ms > 0 ? left_ms : 1; /* 0 would select the library's default */
}

int64_t time_limit_enter_ms(const struct time_limit *limit)
{
	if (limit->try_only)
		return 0;
	if (limit->timeout_ms < 0)
		return -1;
	return time_limit_ms_until(limit->start_ns + limit->timeout_ms * DMONITOR_NS_PER_MS);
}

int64_t time_limit_ms_until(int64_t due_ns)
{
	const int64_t left_ns = due_ns - dmonitor_clock_now_ns();

	return left_ns <= 0 ? 0 : (left_ns + DMONITOR_NS_PER_MS - 1) / DMONITOR_NS_PER_MS;
}

/* Keeps time_limit_extend(), in the library's thread, from restarting a cancelled alarm. */
static pthread_mutex_t alarm_lock = PTHREAD_MUTEX_INITIALIZER;
static const char *volatile alarm_message;
static volatile sig_atomic_t alarm_status;

static void give_up(int number)
{
	const ssize_t written = write(STDERR_FILENO, alarm_message, strlen(alarm_message));

	(void)number;
	(void)written;
	_exit(alarm_status);
}

void time_limit_arm(const struct time_limit *limit, const char *message, int status)
{
	sigset_t signals;

	if (limit->timeout_ms < 0)
		return;
	alarm_message = message;
	alarm_status = status;
	sigemptyset(&signals);
	sigaddset(&signals, SIGALRM);
	signal(SIGALRM, give_up);
	pthread_sigmask(SIG_UNBLOCK, &signals, NULL);
	alarm((unsigned)(time_limit_ms_until(time_limit_reply_due_ns(limit)) / 1000) + 1);
}

void time_limit_extend(void)
{
	static const struct itimerval stall = { .it_value.tv_sec = DMONITOR_STALL_MS / 1000 };
	struct itimerval left;

	pthread_mutex_lock(&alarm_lock);
	if (getitimer(ITIMER_REAL, &left) == 0 && timerisset(&left.it_value) &&
	    left.it_value.tv_sec < stall.it_value.tv_sec)
		setitimer(ITIMER_REAL, &stall, NULL);
	pthread_mutex_unlock(&alarm_lock);
}

void time_limit_disarm(void)
{
	pthread_mutex_lock(&alarm_lock);
	alarm(0);
	pthread_mutex_unlock(&alarm_lock);
}
