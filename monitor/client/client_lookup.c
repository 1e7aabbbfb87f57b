/* client_lookup.c: DNS lookups in a thread. The thread and the caller each hold a reference. */
#include "client_lookup.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "client_thread.h"

struct dmonitor_lookup {
	char host[256];
	char port[8];
	int done_fd; /* an eventfd */
	atomic_bool done;
	int result;
	struct addrinfo *found;
	atomic_int references;
};

static void release(struct dmonitor_lookup *lookup)
{
	if (atomic_fetch_sub(&lookup->references, 1) != 1)
		return;
	if (lookup->found != NULL)
		freeaddrinfo(lookup->found);
	close(lookup->done_fd);
	free(lookup);
}

/* Used instead of AI_ADDRCONFIG, which hides ::1 if only the loopback interface has IPv6. */
static bool kernel_has_ipv6(void)
{
	const int probe = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (probe < 0)
		return errno != EAFNOSUPPORT;
	close(probe);
	return true;
}

int dmonitor_lookup_now(const char *host, const char *port, struct addrinfo **found)
{
	struct addrinfo hints = { .ai_family = kernel_has_ipv6() ? AF_UNSPEC : AF_INET,
		                  .ai_socktype = SOCK_STREAM };
	struct addrinfo *second;
	int result;

	if (strcasecmp(host, "localhost") != 0)
		return getaddrinfo(host, port, &hints, found);
	/* IPv4 comes first, because the server listens there by default. */
	hints.ai_flags = AI_NUMERICHOST;
	result = getaddrinfo("127.0.0.1", port, &hints, found);
	if (result == 0 && getaddrinfo("::1", port, &hints, &second) == 0)
		(*found)->ai_next = second;
	return result;
}

static void *run_lookup(void *argument)
{
	struct dmonitor_lookup *lookup = argument;

	lookup->result = dmonitor_lookup_now(lookup->host, lookup->port, &lookup->found);
	if (lookup->result != 0)
		lookup->found = NULL;
	atomic_store(&lookup->done, true);
	eventfd_write(lookup->done_fd, 1); /* never blocks, because this is the only write */
	release(lookup);
	return NULL;
}

int dmonitor_lookup_begin(const char *host, const char *port, struct dmonitor_lookup **lookup)
{
	struct dmonitor_lookup *made = calloc(1, sizeof(*made));
	pthread_t thread;
	int result;

	if (made == NULL)
		return ENOMEM;
	snprintf(made->host, sizeof(made->host), "%s", host);
	snprintf(made->port, sizeof(made->port), "%s", port);
	atomic_init(&made->references, 2);
	made->done_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	result = made->done_fd < 0 ? errno : dmonitor_thread_start(&thread, NULL, run_lookup, made);
	if (result == 0) {
		pthread_detach(thread);
		*lookup = made;
		return 0;
	}
	if (made->done_fd >= 0)
		close(made->done_fd);
	free(made);
	return result;
}

bool dmonitor_lookup_done(const struct dmonitor_lookup *lookup)
{
	return atomic_load(&lookup->done);
}

int dmonitor_lookup_fd(const struct dmonitor_lookup *lookup)
{
	return lookup->done_fd;
}

int dmonitor_lookup_end(struct dmonitor_lookup **lookup, struct addrinfo **found)
{
	struct dmonitor_lookup *ended = *lookup;
	int result = EAI_AGAIN;

	*lookup = NULL;
	if (dmonitor_lookup_done(ended)) {
		result = ended->result;
		*found = ended->found;
		ended->found = NULL;
	}
	release(ended);
	return result;
}
