/* groups.h: links the elements of an array that have the same hash. Pure. */
#ifndef PERF_GROUPS_H
#define PERF_GROUPS_H

#include <stddef.h>
#include <stdint.h>

#define GROUPS_END SIZE_MAX

/* Indexes of elements with the same hash, in ascending order. The caller sets the hash. */
struct group_link {
	uint64_t hash;
	size_t first, next;
};

/* Link the ${count} ${links}. Errors: ENOMEM. */
int groups_link(struct group_link *links, size_t count);

/* Let the new variable ${i} visit the group of the element ${member}. */
#define GROUP_FOREACH(i, links, member)                                                            \
	for (size_t i = (links)[member].first; (i) != GROUPS_END; (i) = (links)[i].next)

#endif
