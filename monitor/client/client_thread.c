/* client_thread.c: starts a thread with all signals blocked. */
#include "client_thread.h"

#include <signal.h>

int dmonitor_thread_start(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *argument)
{
	sigset_t all, before;
	int result;

	/* The thread inherits the mask. The sanitizers ignore one that is set in the attributes. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	result = pthread_create(thread, attributes, run, argument);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return result;
}
