/* http.c: a small read-only HTTP server, built on libmicrohttpd. */
#include "http.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <microhttpd.h>

#include "monitor/base/clock.h"

/* The limit on live connections. 12 more may be shut down and waiting to be closed. */
enum { SLOTS = HTTP_CONNECTIONS - 12 };
enum { IDLE_S = 10 };

#define FRESH_DATA_WAIT_NS (200 * DMONITOR_NS_PER_MS)

/* Sleep this long per poll and per request, so that HTTP leaves CPU time for serving locks. */
#define PAUSE_NS DMONITOR_NS_PER_MS

struct slot {
	int descriptor;
	int64_t since_ns; /* 0: the slot is free */
};

struct http {
	struct MHD_Daemon *daemon;
	struct http_pages pages;
	int events;
	int64_t round_ns, round_requests;
	struct slot slots[SLOTS];
};

/* Assign or free a connection's slot. If all slots are taken, shut down the oldest connection, so
 * that slow clients cannot lock out a health check. */
static void track(void *context, struct MHD_Connection *connection, void **state,
                  enum MHD_ConnectionNotificationCode code)
{
	const int descriptor =
	    MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	struct http *http = context;
	struct slot *slot = *state;

	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		if (slot->descriptor == descriptor)
			slot->since_ns = 0;
		return;
	}
	slot = http->slots;
	for (size_t i = 1; i < SLOTS; i++)
		if (http->slots[i].since_ns < slot->since_ns)
			slot = &http->slots[i];
	if (slot->since_ns != 0)
		shutdown(slot->descriptor, SHUT_RDWR);
	*slot = (struct slot){ descriptor, dmonitor_clock_now_ns() };
	*state = slot;
}

static unsigned print_page(struct http *http, const char *method, const char *path, FILE *body)
{
	struct pollfd others = { .fd = http->events, .events = POLLIN };

	if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0 &&
	    strcmp(method, "OPTIONS") != 0) {
		fputs("method not allowed; use GET, HEAD or OPTIONS\n", body);
		return MHD_HTTP_METHOD_NOT_ALLOWED;
	}
	while (http->pages.is_stale(http->pages.context, path, http->round_ns))
		if (dmonitor_clock_now_ns() > http->round_ns + FRESH_DATA_WAIT_NS ||
		    poll(&others, 1, 2) != 0)
			break;
	return http->pages.print(http->pages.context, path, body);
}

static enum MHD_Result respond(void *context, struct MHD_Connection *connection, const char *path,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_bytes, void **state)
{
	struct http *http = context;
	struct MHD_Response *response = NULL;
	enum MHD_Result result;
	char *text = NULL;
	size_t size_bytes;
	unsigned status;
	FILE *body = open_memstream(&text, &size_bytes);

	(void)version, (void)upload, (void)upload_bytes, (void)state;
	if (body == NULL)
		return MHD_NO;
	http->round_requests++;
	status = print_page(http, method, path, body);
	if (fclose(body) == 0)
		response = MHD_create_response_from_buffer(size_bytes, text, MHD_RESPMEM_MUST_COPY);
	free(text);
	if (response == NULL)
		return MHD_NO;
	MHD_add_response_header(response, "Content-Type",
	                        "text/plain; version=0.0.4; charset=utf-8");
	MHD_add_response_header(response, "Cache-Control", "no-store");
	MHD_add_response_header(response, "Allow", "GET, HEAD, OPTIONS");
	MHD_add_response_header(response, "Connection", "close");
	result = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return result;
}

struct http *http_new(int descriptor, const struct http_pages *pages)
{
	struct http *http = calloc(1, sizeof(*http));
	const int defer_s = 1;

	if (http == NULL) {
		close(descriptor);
		return NULL;
	}
	/* Accept only connections that have sent data, so that silent ones displace no others. */
	setsockopt(descriptor, IPPROTO_TCP, TCP_DEFER_ACCEPT, &defer_s, sizeof(defer_s));
	http->pages = *pages;
	http->daemon = MHD_start_daemon(
	    MHD_USE_EPOLL, 0, NULL, NULL, respond, http, MHD_OPTION_LISTEN_SOCKET, descriptor,
	    MHD_OPTION_CONNECTION_LIMIT, (unsigned)HTTP_CONNECTIONS, MHD_OPTION_CONNECTION_TIMEOUT,
	    (unsigned)IDLE_S, MHD_OPTION_NOTIFY_CONNECTION, track, http, MHD_OPTION_END);
	if (http->daemon == NULL) {
		free(http);
		return NULL;
	}
	http->events = MHD_get_daemon_info(http->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
	return http;
}

void http_free(struct http **http)
{
	if (*http != NULL)
		MHD_stop_daemon((*http)->daemon);
	free(*http);
	*http = NULL;
}

void http_serve(struct http *http, int64_t deadline_ns, int stop)
{
	struct pollfd sources[] = { { .fd = stop, .events = POLLIN },
		                    { .fd = http->events, .events = POLLIN } };

	while (sources[0].revents == 0 && dmonitor_clock_now_ns() < deadline_ns) {
		MHD_UNSIGNED_LONG_LONG timeout_ms;
		const bool has_work =
		    MHD_get_timeout(http->daemon, &timeout_ms) == MHD_YES && timeout_ms == 0;

		poll(sources, 2, has_work ? 0 : dmonitor_clock_milliseconds_to(deadline_ns));
		http->round_ns = dmonitor_clock_now_ns();
		http->round_requests = 0;
		MHD_run(http->daemon);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() +
		                           (1 + http->round_requests) * PAUSE_NS);
	}
}
