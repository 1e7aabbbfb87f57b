/* http.h: a read-only HTTP server with bounded use of descriptors and CPU time. Single-threaded. */
#ifndef DMONITOR_HTTP_H
#define DMONITOR_HTTP_H

#include <stdint.h>
#include <stdio.h>

enum { HTTP_CONNECTIONS = 60, HTTP_DESCRIPTORS = HTTP_CONNECTIONS + 4 };

struct http_pages {
	/* Whether a request for ${path} that arrived at ${arrival_ns} should wait for newer data.
	 * It waits only briefly, and not at all if that would delay other requests. */
	bool (*is_stale)(void *context, const char *path, int64_t arrival_ns);
	/* Print the page and return its HTTP status. */
	unsigned (*print)(void *context, const char *path, FILE *body);
	void *context;
};

struct http;

/* Takes ownership of the listening socket ${descriptor}. NULL: out of memory or descriptors. */
struct http *http_new(int descriptor, const struct http_pages *pages);
void http_free(struct http **http);

/* Serve requests until ${deadline_ns}, or until the descriptor ${stop} is readable. */
void http_serve(struct http *http, int64_t deadline_ns, int stop);

#endif
