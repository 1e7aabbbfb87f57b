/* client_link_context.c: the ZeroMQ contexts that the links of a process share. Contexts do not
 * survive fork(), so a child ignores those that it inherited and creates its own. */
#include "client_link.h"

#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include <zmq.h>

#include <utlist.h>

/* Closing a socket takes libzmq time in proportion to the connections in its context, so limit them
 * to CONTEXT_LINKS. Each needs only three sockets. CONTEXT_SOCKETS is much higher because libzmq
 * closes sockets in the background, and counts them until it has finished. */
enum { CONTEXT_LINKS = 256, CONTEXT_SOCKETS = 32 * CONTEXT_LINKS };

struct context {
	struct context *next;
	void *zeromq;
	int links;
};

static struct {
	pthread_mutex_t lock;
	pid_t process;
	uint64_t links_ever;
	struct context *contexts;
} shared = { .lock = PTHREAD_MUTEX_INITIALIZER };

/* The file descriptors that a link needs, without and with a new context. */
enum { LINK_DESCRIPTORS = 4, FIRST_DESCRIPTORS = 10 };

/* Return 0 if ${wanted} descriptors are available. libzmq aborts if it runs out of them. */
static int check_descriptors(int wanted)
{
	int taken[FIRST_DESCRIPTORS], count = 0, result = 0;

	while (result == 0 && count < wanted)
		if ((taken[count] = eventfd(0, EFD_CLOEXEC)) == -1)
			result = errno;
		else
			count++;
	while (count > 0)
		close(taken[--count]);
	return result;
}

static struct context *context_new(void)
{
	struct context *context = calloc(1, sizeof(*context));

	if (context == NULL || (context->zeromq = zmq_ctx_new()) == NULL) {
		free(context);
		return NULL;
	}
	/* SCHED_BATCH keeps libzmq's I/O thread from preempting the program at each send, so that
	 * an EXIT and the following ENTER can go out together. */
	zmq_ctx_set(context->zeromq, ZMQ_THREAD_SCHED_POLICY, SCHED_BATCH);
	zmq_ctx_set(context->zeromq, ZMQ_MAX_SOCKETS, CONTEXT_SOCKETS);
	LL_PREPEND(shared.contexts, context);
	return context;
}

int dmonitor_context_acquire(void **context, uint64_t *number)
{
	struct context *found;
	int result;

	pthread_mutex_lock(&shared.lock);
	if (shared.process != getpid()) {
		shared.process = getpid();
		shared.contexts = NULL;
	}
	found = shared.contexts;
	while (found != NULL && found->links == CONTEXT_LINKS)
		found = found->next;
	result = check_descriptors(found == NULL ? FIRST_DESCRIPTORS : LINK_DESCRIPTORS);
	if (result == 0 && found == NULL && (found = context_new()) == NULL)
		result = ENOMEM;
	if (result == 0) {
		found->links++;
		*context = found->zeromq;
		*number = ++shared.links_ever;
	}
	pthread_mutex_unlock(&shared.lock);
	return result;
}

void dmonitor_context_release(void *context)
{
	struct context *found;

	pthread_mutex_lock(&shared.lock);
	LL_SEARCH_SCALAR(shared.contexts, found, zeromq, context);
	if (found != NULL && --found->links == 0) {
		/* Retry on EINTR, or libzmq's threads and descriptors would leak. */
		while (zmq_ctx_term(context) != 0 && errno == EINTR)
			continue;
		LL_DELETE(shared.contexts, found);
		free(found);
	}
	pthread_mutex_unlock(&shared.lock);
}
