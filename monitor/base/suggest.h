/* suggest.h: "did you mean": which known word a mistyped one is nearest to. Pure. */
#ifndef PERF_SUGGEST_H
#define PERF_SUGGEST_H

#include <stddef.h>

/* How many insertions, deletions, replacements and swaps of neighbours make ${a} into ${b}. Words
 * longer than 128 bytes are as far apart as can be: SIZE_MAX. */
size_t suggest_distance(const char *a, const char *b);

/* The nearest of ${words} (NULL ends them) to ${word}, if it is near enough that somebody may have
 * meant it: at most one third of the word changed, and two at most; or else, of four letters or
 * more, a part of it or the whole of which it is a part; or NULL. */
const char *suggest(const char *word, const char *const *words);

enum { SUGGEST_HINT_BYTES = 256 };

/* The end of an error message about ${word}: "; did you mean NAME?" or, if no name is similar, ";
 * expected one of: " and ${names}. Returns ${hint}. */
const char *suggest_hint(const char *word, const char *const *names, char hint[SUGGEST_HINT_BYTES]);

#endif
