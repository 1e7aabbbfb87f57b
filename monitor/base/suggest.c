/* suggest.c: the optimal string alignment distance, over three rows of its table. */
#include "suggest.h"

#include <stdint.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

enum { WORD_MAX = 128, PART_MIN = 4 };

size_t suggest_distance(const char *a, const char *b)
{
	size_t a_bytes = strlen(a);
	size_t b_bytes = strlen(b);
	if (a_bytes > WORD_MAX || b_bytes > WORD_MAX)
		return SIZE_MAX;
	/* table[i % 3][j]: from the first i bytes of a to the first j of b */
	size_t table[3][WORD_MAX + 1];
	for (size_t j = 0; j <= b_bytes; j++)
		table[0][j] = j;
	for (size_t i = 1; i <= a_bytes; i++) {
		size_t *row = table[i % 3];
		const size_t *above = table[(i - 1) % 3];
		row[0] = i;
		for (size_t j = 1; j <= b_bytes; j++) {
			size_t replaced = above[j - 1] + (a[i - 1] != b[j - 1] ? 1 : 0);
			row[j] = MIN(replaced, MIN(above[j], row[j - 1]) + 1);
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				row[j] = MIN(row[j], table[(i - 2) % 3][j - 2] + 1);
		}
	}
	return table[a_bytes % 3][b_bytes];
}

/* How much longer one of two words is that holds the other, whole; SIZE_MAX: neither does. */
static size_t surplus(const char *a, const char *b)
{
	size_t a_bytes = strlen(a);
	size_t b_bytes = strlen(b);
	if (MIN(a_bytes, b_bytes) < PART_MIN || (!strstr(a, b) && !strstr(b, a)))
		return SIZE_MAX;
	return a_bytes > b_bytes ? a_bytes - b_bytes : b_bytes - a_bytes;
}

const char *suggest(const char *word, const char *const *words)
{
	/* of two letters one is half the word: "on" is not meant to be "no" */
	size_t nearest = strlen(word) < 3 ? 1 : MIN(2, (strlen(word) + 2) / 3) + 1;
	size_t smallest = SIZE_MAX;
	const char *near = NULL;
	const char *part = NULL;
	for (; *words != NULL; words++) {
		size_t distance = suggest_distance(word, *words);
		if (distance < nearest) {
			nearest = distance;
			near = *words;
		}
		if (surplus(word, *words) < smallest) {
			smallest = surplus(word, *words);
			part = *words;
		}
	}
	return near != NULL ? near : part;
}

const char *suggest_hint(const char *word, const char *const *names, char hint[SUGGEST_HINT_BYTES])
{
	const char *meant = suggest(word, names);
	size_t used = 0;

	*hint = '\0';
	if (meant != NULL)
		snprintf(hint, SUGGEST_HINT_BYTES, "; did you mean %s?", meant);
	for (size_t i = 0; meant == NULL && names[i] != NULL; i++) {
		const char *before = i == 0 ? "; expected one of: " : ", ";
		const bool fits = used + strlen(before) + strlen(names[i]) + sizeof(", ...") <=
		                  SUGGEST_HINT_BYTES;

		used += (size_t)snprintf(hint + used, SUGGEST_HINT_BYTES - used, "%s%s", before,
		                         fits ? names[i] : "...");
		if (!fits)
			break;
	}
	return hint;
}
