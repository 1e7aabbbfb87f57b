/*
 * lookalike.h: characters that look like those of ASCII and are others. Word processors, web pages
 * and keyboards of other scripts put them where a person means the plain one: a no-break space
 * before a comment, the dash of 0–3, full-width digits. Pure.
 */
#ifndef PERF_LOOKALIKE_H
#define PERF_LOOKALIKE_H

#include <stdbool.h>

/* Replace each in ${text}, which never grows, by what it looks like; quotation marks of any kind,
 * and what cannot be seen, by nothing. Whether there was one. */
bool lookalike_replace(char *text);

#endif
