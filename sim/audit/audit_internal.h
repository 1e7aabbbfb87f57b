/* audit_internal.h: what the parts of the audit share: items in audit.c, operations in doubt in
 * audit_doubts.c, the history in audit_history.c. */
#ifndef SIM_AUDIT_INTERNAL_H
#define SIM_AUDIT_INTERNAL_H

#include "audit.h"

/* A get of which it is not certain whether it has happened. */
struct doubtful_get {
	uint64_t token;
	size_t consumer;
	size_t index;                   /* in its log */
	const struct audit_entry *item; /* that it must have taken; NULL: it did not happen */
};

/* An item that was put and that nobody is known to have got, and between which tokens it must have
 * been: those that were got before and after it by its producer's order tell. */
struct missing_item {
	size_t producer;
	size_t index; /* in its log */
	uint64_t lowest;
	uint64_t highest;
	bool found;
};

struct audit {
	const struct audit_input *input;
	struct audit_result result;
	size_t *first;     /* for each producer, the number of its first item among all */
	uint64_t *got;     /* for each item, 1 + the token under which it was got; 0: it was not */
	uint64_t doubtful; /* operations that are not certain */
	struct doubtful_get *doubtful_gets; /* by token */
	size_t doubtful_count;
	struct missing_item *missing;
	size_t missing_count;
};

/* The entry of the put of ${entry}'s item, or NULL. */
const struct audit_entry *audit_find_put(const struct audit *audit,
                                         const struct audit_entry *entry);

/* Where it is told under which token an item was got, if there is such an item; or NULL. */
uint64_t *audit_got_of(const struct audit *audit, const struct audit_entry *entry);

enum audit_doubt audit_doubt_of(const struct audit_log *log, size_t index);
bool audit_may_not_have_happened(const struct audit_log *log, size_t index);

/* Whether a put has happened: of one in doubt, whether its item was got. */
bool audit_happened(const struct audit *audit, size_t producer, size_t index);

/* Count what is in doubt and list the gets of which it is not certain whether they have happened.
 */
void audit_list_doubts(struct audit *audit);

/* The item that a get of these took; NULL if it did not happen. */
const struct audit_entry *audit_taken_by(const struct audit *audit, size_t consumer, size_t index);

/* Find out which of these have happened, once all certain gets are noted, and what is lost. Errors:
 * ENOMEM. */
int audit_settle_doubts(struct audit *audit);

/* Play the history of the buffer through, into the audit's result. Errors: ENOMEM. */
int audit_history(struct audit *audit);

/* Check the deliveries of a queue, into the audit's result. Errors: ENOMEM. */
int audit_queue(struct audit *audit);

#endif
