/*
 * text_link.h: a buffered TCP connection for protocols that consist of lines and of bodies with a
 * known size, each followed by CRLF. Output is sent by the next flush or read, so that requests are
 * pipelined. That call also reports an earlier failure to buffer the output.
 *
 * Errors   ECONNRESET, ENOMEM, and those of dial(), send(2) and recv(2)
 */
#ifndef PERF_ENGINES_TEXT_LINK_H
#define PERF_ENGINES_TEXT_LINK_H

#include <stddef.h>

enum { TEXT_LINK_LINE_BYTES = 1024 }; /* longer lines are truncated */

struct text_link;

int text_link_open(const char *endpoint, struct text_link **link);
void text_link_close(struct text_link *link); /* accepts NULL */

/* Append a line or a body to the output, and add the CRLF. */
__attribute__((format(printf, 2, 3))) void text_link_print(struct text_link *link,
                                                           const char *format, ...);
void text_link_write(struct text_link *link, const void *body, size_t size_bytes);

/* Make a read fail with EAGAIN after ${seconds} without input; 0: never. */
void text_link_set_timeout(struct text_link *link, long seconds);

int text_link_flush(struct text_link *link);

/* Read a line or a body, with a NUL in place of the CRLF. A body is valid until the next read. */
int text_link_read_line(struct text_link *link, char line[TEXT_LINK_LINE_BYTES]);
int text_link_read_body(struct text_link *link, size_t size_bytes, const char **body);

#endif
