/* span.h: a piece of a text, which nothing copies until it is known to be good. Pure. */
#ifndef PERF_SPAN_H
#define PERF_SPAN_H

#include <stdbool.h>
#include <stddef.h>

struct span {
	const char *at;
	size_t length;
};

bool span_is_blank(char c);

/* Whether a ; or #. */
bool span_opens_comment(char c);

/* ${span} without the blanks around it. */
struct span span_trim(struct span span);

/* The same without the comment behind it, which opens at a ; or # that stands first or behind a
 * blank, and goes to *${comment}, unless that is NULL. */
struct span span_without_comment(struct span span, struct span *comment);

bool span_equals(struct span span, const char *text);

/* A string of its own, to be freed; NULL without memory. */
char *span_copy(struct span span);

/* For sentences, as the precision of %.*s: at most 40 bytes of it, never half a character. */
int span_shown(struct span span);

#endif
