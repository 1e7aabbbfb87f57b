/*
 * audit_doubts.c: operations in doubt, and the items that nobody is known to have got.
 *
 * A get that nobody has confirmed did not happen if a later one got its item; else it did. Of who
 * died in the act of getting only the token is known, and of a missing item when it must have gone:
 * these are matched, each get with the one that must go soonest of those that can have gone then.
 * That finds a taker for as many as can be, and none too late for what was put behind it.
 */
#include <errno.h>
#include <stdlib.h>

#include "audit_internal.h"

static int by_token(const void *left, const void *right)
{
	const struct doubtful_get *a = left, *b = right;

	if (a->token != b->token)
		return a->token < b->token ? -1 : 1;
	if (a->consumer != b->consumer)
		return a->consumer < b->consumer ? -1 : 1;
	return (a->index > b->index) - (a->index < b->index);
}

static void list(struct audit *audit, const struct audit_log *logs, size_t count, bool gets)
{
	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < logs[i].count; k++) {
			const bool open = audit_may_not_have_happened(&logs[i], k);

			audit->doubtful += audit_doubt_of(&logs[i], k) != AUDIT_CERTAIN;
			audit->result.unknown += open;
			if (gets && open)
				audit->doubtful_gets[audit->doubtful_count++] =
				    (struct doubtful_get){ logs[i].entries[k].token, i, k, NULL };
		}
}

void audit_list_doubts(struct audit *audit)
{
	const struct audit_input *input = audit->input;

	list(audit, input->puts, input->producers, false);
	list(audit, input->gets, input->consumers, true);
	qsort(audit->doubtful_gets, audit->doubtful_count, sizeof(*audit->doubtful_gets), by_token);
}

const struct audit_entry *audit_taken_by(const struct audit *audit, size_t consumer, size_t index)
{
	const struct doubtful_get wanted = {
		.token = audit->input->gets[consumer].entries[index].token,
		.consumer = consumer,
		.index = index,
	};
	const struct doubtful_get *found =
	    bsearch(&wanted, audit->doubtful_gets, audit->doubtful_count,
	            sizeof(*audit->doubtful_gets), by_token);

	return found == NULL ? NULL : found->item;
}

static enum audit_doubt doubt_of(const struct audit *audit, const struct doubtful_get *get)
{
	return audit_doubt_of(&audit->input->gets[get->consumer], get->index);
}

/* A get that nobody has confirmed has seen its item in the buffer: nobody can have got it before.
 */
static void settle_unconfirmed(struct audit *audit, struct doubtful_get *get)
{
	const struct audit_entry *entry = &audit->input->gets[get->consumer].entries[get->index];
	uint64_t *got = audit_got_of(audit, entry);

	if (got == NULL) {
		audit->result.invented++;
	} else if (*got == 0) {
		*got = get->token + 1;
		get->item = entry;
		audit->result.taken++;
	} else if (*got - 1 <= get->token) {
		audit->result.doubled++;
	}
}

static bool is_missing(const struct audit *audit, size_t producer, size_t index)
{
	const struct audit_log *log = &audit->input->puts[producer];

	return audit_find_put(audit, &log->entries[index]) != NULL &&
	       audit->got[audit->first[producer] + index] == 0 &&
	       !audit_may_not_have_happened(log, index);
}

/* List what is missing of a producer's items that nobody is known to have got, from ${begin} up to
 * ${end}: all of them went between what was got before and behind them. */
static void list_missing(struct audit *audit, size_t producer, size_t begin, size_t end)
{
	const struct audit_log *log = &audit->input->puts[producer];
	const uint64_t *got = audit->got + audit->first[producer];
	const uint64_t before = begin > 0 ? got[begin - 1] - 1 : 0;
	const uint64_t behind = end < log->count ? got[end] - 1 : UINT64_MAX;

	for (size_t k = begin; k < end; k++) {
		const uint64_t put = log->entries[k].token;

		if (is_missing(audit, producer, k))
			audit->missing[audit->missing_count++] =
			    (struct missing_item){ .producer = producer,
				                   .index = k,
				                   .lowest = before > put ? before : put,
				                   .highest = behind };
	}
}

static void list_all_missing(struct audit *audit)
{
	for (size_t p = 0; p < audit->input->producers; p++) {
		const uint64_t *got = audit->got + audit->first[p];
		const size_t count = audit->input->puts[p].count;

		for (size_t begin = 0, end; begin < count; begin = end + 1) {
			end = begin;
			while (end < count && got[end] == 0)
				end++;
			list_missing(audit, p, begin, end);
		}
	}
}

static int by_lowest(const void *left, const void *right)
{
	const struct missing_item *a = left, *b = right;

	return (a->lowest > b->lowest) - (a->lowest < b->lowest);
}

/* What must go sooner, and of one producer's what was put sooner. */
static bool goes_before(const struct missing_item *a, const struct missing_item *b)
{
	if (a->highest != b->highest)
		return a->highest < b->highest;
	return a->producer != b->producer ? a->producer < b->producer : a->index < b->index;
}

/* Missing items that can have gone by now, as a heap: the first one must go soonest. */
struct waiting {
	struct missing_item **items;
	size_t count;
};

static void add(struct waiting *waiting, struct missing_item *item)
{
	size_t at = waiting->count++;

	for (; at > 0 && goes_before(item, waiting->items[(at - 1) / 2]); at = (at - 1) / 2)
		waiting->items[at] = waiting->items[(at - 1) / 2];
	waiting->items[at] = item;
}

static void remove_first(struct waiting *waiting)
{
	struct missing_item *last = waiting->items[--waiting->count];
	size_t at = 0, next;

	while ((next = 2 * at + 1) < waiting->count) {
		if (next + 1 < waiting->count &&
		    goes_before(waiting->items[next + 1], waiting->items[next]))
			next++;
		if (!goes_before(waiting->items[next], last))
			break;
		waiting->items[at] = waiting->items[next];
		at = next;
	}
	waiting->items[at] = last;
}

static void settle_unknown(struct audit *audit, struct doubtful_get *get,
                           struct missing_item *taken)
{
	taken->found = true;
	get->item = &audit->input->puts[taken->producer].entries[taken->index];
	audit->got[audit->first[taken->producer] + taken->index] = get->token + 1;
	audit->result.taken++;
}

/* Let each get of which only the token is known have, of what can have gone then, what must go
 * soonest. */
static int settle_all_unknown(struct audit *audit)
{
	struct waiting waiting = { .items =
		                       calloc(audit->missing_count + 1, sizeof(*waiting.items)) };
	size_t next = 0;

	if (waiting.items == NULL)
		return ENOMEM;
	qsort(audit->missing, audit->missing_count, sizeof(*audit->missing), by_lowest);
	for (size_t i = 0; i < audit->doubtful_count; i++) {
		struct doubtful_get *get = &audit->doubtful_gets[i];

		if (doubt_of(audit, get) != AUDIT_UNKNOWN)
			continue;
		while (next < audit->missing_count && audit->missing[next].lowest <= get->token)
			add(&waiting, &audit->missing[next++]);
		while (waiting.count > 0 && waiting.items[0]->highest < get->token)
			remove_first(&waiting);
		if (waiting.count == 0)
			continue;
		settle_unknown(audit, get, waiting.items[0]);
		remove_first(&waiting);
	}
	free(waiting.items);
	return 0;
}

int audit_settle_doubts(struct audit *audit)
{
	int error;

	/* Of several that saw one item the last has it. */
	for (size_t i = audit->doubtful_count; i-- > 0;)
		if (doubt_of(audit, &audit->doubtful_gets[i]) == AUDIT_UNCONFIRMED)
			settle_unconfirmed(audit, &audit->doubtful_gets[i]);
	list_all_missing(audit);
	if ((error = settle_all_unknown(audit)) != 0)
		return error;
	for (size_t i = 0; i < audit->missing_count; i++)
		audit->result.lost += !audit->missing[i].found;
	return 0;
}
