/* text_link.c: a buffered TCP connection for line-based protocols. */
#include "text_link.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "perf/engines/dial.h"
#include "monitor/wire/bytes.h"

enum { READ_BYTES = 32768, BODY_MAX_BYTES = 1 << 30, CRLF_BYTES = 2 };

struct text_link {
	int socket;
	int failure; /* the first output error, which is permanent */
	struct dmonitor_bytes in;
	struct dmonitor_bytes out;
};

void text_link_write(struct text_link *link, const void *body, size_t size_bytes)
{
	if (link->failure == 0 && !dmonitor_bytes_make_room(&link->out, size_bytes + CRLF_BYTES))
		link->failure = ENOMEM;
	if (link->failure != 0)
		return;
	dmonitor_bytes_put(&link->out, body, size_bytes);
	dmonitor_bytes_put(&link->out, "\r\n", CRLF_BYTES);
}

void text_link_print(struct text_link *link, const char *format, ...)
{
	char line[TEXT_LINK_LINE_BYTES];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	text_link_write(link, line, strlen(line));
}

int text_link_flush(struct text_link *link)
{
	struct dmonitor_bytes *out = &link->out;
	while (link->failure == 0 && out->at < out->end) {
		ssize_t sent = send(link->socket, out->bytes + out->at, dmonitor_bytes_size(out),
		                    MSG_NOSIGNAL);
		if (sent >= 0)
			out->at += (size_t)sent;
		else if (errno != EINTR)
			link->failure = errno;
	}
	return link->failure;
}

void text_link_set_timeout(struct text_link *link, long seconds)
{
	const struct timeval timeout = { .tv_sec = seconds };
	setsockopt(link->socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
}

static int await_bytes(struct text_link *link, size_t size_bytes)
{
	struct dmonitor_bytes *in = &link->in;
	int failure = text_link_flush(link);
	while (failure == 0 && dmonitor_bytes_size(in) < size_bytes) {
		if (!dmonitor_bytes_make_room(in, READ_BYTES))
			return ENOMEM;
		ssize_t got = recv(link->socket, in->bytes + in->end, in->room - in->end, 0);
		if (got > 0)
			in->end += (size_t)got;
		else if (got == 0 || errno != EINTR)
			failure = got == 0 ? ECONNRESET : errno;
	}
	return failure;
}

int text_link_read_body(struct text_link *link, size_t size_bytes, const char **body)
{
	int failure =
	    size_bytes > BODY_MAX_BYTES ? ENOMEM : await_bytes(link, size_bytes + CRLF_BYTES);
	if (failure != 0)
		return failure;
	char *begin = (char *)link->in.bytes + link->in.at;
	begin[size_bytes] = '\0';
	link->in.at += size_bytes + CRLF_BYTES;
	*body = begin;
	return 0;
}

int text_link_read_line(struct text_link *link, char line[TEXT_LINK_LINE_BYTES])
{
	struct dmonitor_bytes *in = &link->in;
	for (size_t searched_bytes = 0;;) {
		int failure = await_bytes(link, searched_bytes + 1);
		if (failure != 0)
			return failure;
		searched_bytes = dmonitor_bytes_size(in);
		const char *begin = (const char *)in->bytes + in->at;
		const char *end = memmem(begin, searched_bytes, "\r\n", CRLF_BYTES);
		if (end != NULL) {
			snprintf(line, TEXT_LINK_LINE_BYTES, "%.*s", (int)(end - begin), begin);
			in->at += (size_t)(end - begin) + CRLF_BYTES;
			return 0;
		}
	}
}

int text_link_open(const char *endpoint, struct text_link **link)
{
	struct text_link *opened = calloc(1, sizeof(*opened));
	int failure = opened == NULL ? ENOMEM : dial(endpoint, &opened->socket);
	if (failure == 0)
		*link = opened;
	else
		free(opened);
	return failure;
}

void text_link_close(struct text_link *link)
{
	if (link == NULL)
		return;
	close(link->socket);
	free(link->in.bytes);
	free(link->out.bytes);
	free(link);
}
