/* groups.c: see groups.h. */
#include "groups.h"

#include <errno.h>
#include <stdlib.h>

static int by_hash(const void *left, const void *right)
{
	const struct group_link *a = *(struct group_link *const *)left;
	const struct group_link *b = *(struct group_link *const *)right;
	if (a->hash != b->hash)
		return a->hash < b->hash ? -1 : 1;
	return (a > b) - (a < b);
}

int groups_link(struct group_link *links, size_t count)
{
	struct group_link **sorted = calloc(count + 1, sizeof(struct group_link *));
	if (sorted == NULL)
		return ENOMEM;
	for (size_t i = 0; i < count; i++)
		sorted[i] = &links[i];
	qsort((void *)sorted, count, sizeof(struct group_link *), by_hash);
	for (size_t i = 0; i < count; i++) {
		struct group_link *link = sorted[i];
		link->first = (size_t)(link - links);
		link->next = GROUPS_END;
		if (i > 0 && sorted[i - 1]->hash == link->hash) {
			sorted[i - 1]->next = link->first;
			link->first = sorted[i - 1]->first;
		}
	}
	free((void *)sorted);
	return 0;
}
