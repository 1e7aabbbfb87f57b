/* stop_signal.c: records SIGTERM, SIGINT and SIGHUP, so that a subcommand can stop cleanly. */
#include "stop_signal.h"

#include <signal.h>
#include <time.h>

#include "monitor/base/clock.h"

static volatile sig_atomic_t count, last, first_sender;
static timer_t interrupter;
static bool has_interrupter;

static void note_stop(int number, siginfo_t *info, void *context)
{
	const struct timespec period = { .tv_nsec = 100 * DMONITOR_NS_PER_MS };

	(void)context;
	if (number == SIGRTMIN || number == SIGPIPE)
		return; /* these signals are caught only to make a blocking call fail */
	last = number;
	if (count++ == 0)
		first_sender = info->si_pid;
	if (has_interrupter)
		timer_settime(interrupter, 0, &(struct itimerspec){ period, period }, NULL);
}

static void handle(int number)
{
	struct sigaction action = { .sa_sigaction = note_stop, .sa_flags = SA_SIGINFO }, inherited;

	sigfillset(&action.sa_mask);
	if (sigaction(number, NULL, &inherited) == 0 && inherited.sa_handler != SIG_IGN)
		sigaction(number, &action, NULL);
}

void stop_signal_catch(void)
{
	struct sigevent event = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN };

	has_interrupter = timer_create(CLOCK_MONOTONIC, &event, &interrupter) == 0;
	handle(SIGRTMIN);
	handle(SIGPIPE); /* not SIG_IGN, which child processes would keep across exec */
	handle(SIGTERM);
	handle(SIGINT);
	handle(SIGHUP);
}

int stop_signal_count(void)
{
	return count;
}

int stop_signal_sender(void)
{
	return first_sender;
}

int stop_signal_obey(int status)
{
	const int number = last;

	if (number == 0)
		return status;
	signal(number, SIG_DFL);
	raise(number);
	return 128 + number;
}
