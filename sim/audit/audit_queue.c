/* audit_queue.c: replays the deliveries of a queue in the order of their tokens, and checks that
 *
 *   - each delivery has a new token, and the tokens of each consumer increase;
 *   - first deliveries are in FIFO order. Each put is logged with one token, issued when the whole
 *     batch is stored. Some items may be delivered earlier, but puts still finish in queue order;
 *   - no put completed while the queue was full;
 *   - an item is delivered again only with a higher delivery count, and only if its previous
 *     consumer failed before an acknowledgement was confirmed;
 *   - every confirmed put is delivered, and so is every item that a failed consumer had reserved.
 *
 * A get that a fault interrupts may have received a batch of items without logging them. For each
 * such get, the audit tolerates as many anomalies as a batch has items. Without acknowledgements,
 * such an item is missing. With them, it is redelivered, and its delivery count skips a value. If
 * the client never confirmed receipt, the server did not count the delivery. The item then returns
 * with the same count, or looks like a first delivery that is out of order. */
#include <errno.h>
#include <stdlib.h>

#include "audit_internal.h"

/* A range of one consumer's log with consecutive tokens. Ranges sort faster than single entries. */
struct span {
	uint64_t token;
	const struct audit_log *log;
	size_t begin, end;
};

/* The latest delivery of an item. */
struct fate {
	uint32_t deliveries; /* 0: the item was never delivered */
	enum audit_doubt doubt;
};

struct replay {
	struct audit *audit;
	struct fate *fates; /* indexed by audit.first[producer] plus the item's offset */
	uint32_t *numbers;  /* for each producer, the highest item number delivered so far */
	uint64_t *firsts;   /* the tokens of the first deliveries */
	size_t first_count;
	uint64_t get_token, put_token; /* the highest tokens replayed so far */
	uint64_t unlogged; /* how many more missing log entries interrupted gets can account for */
};

static int by_token(const void *left, const void *right)
{
	const struct span *a = left, *b = right;

	return (a->token > b->token) - (a->token < b->token);
}

static size_t list_spans(struct audit *audit, struct span *spans)
{
	size_t count = 0;

	for (size_t c = 0; c < audit->input->consumers; c++) {
		const struct audit_log *log = &audit->input->gets[c];

		for (size_t k = 0; k < log->count; k++) {
			const uint64_t token = log->entries[k].token;

			if (k == 0 || token != log->entries[k - 1].token + 1)
				spans[count++] = (struct span){ token, log, k, k };
			spans[count - 1].end++;
			audit->result.two_owners += k > 0 && token < log->entries[k - 1].token;
		}
	}
	qsort(spans, count, sizeof(*spans), by_token);
	return count;
}

/* A get that a fault interrupted may have received items without logging them. Deduct ${count}
 * deliveries from the allowance for such items. Returns false if too little of it is left. */
static bool explain(struct replay *replay, uint64_t count)
{
	if (count > replay->unlogged)
		return false;
	replay->unlogged -= count;
	return true;
}

static bool explain_uncounted(struct replay *replay)
{
	return replay->audit->input->ack && explain(replay, 1);
}

static void check_first(struct replay *replay, const struct audit_entry *put, uint64_t token)
{
	struct audit_result *result = &replay->audit->result;
	const size_t capacity = replay->audit->input->capacity;
	const bool confirmed = put->token != 0;

	if (put->number < replay->numbers[put->producer] ||
	    (confirmed && put->token < replay->put_token)) {
		if (explain_uncounted(replay))
			return;
		result->out_of_order++;
	} else {
		replay->numbers[put->producer] = put->number;
		replay->put_token = confirmed ? put->token : replay->put_token;
	}
	if (confirmed && replay->first_count >= capacity)
		result->out_of_bounds +=
		    put->token < replay->firsts[replay->first_count - capacity] &&
		    !explain_uncounted(replay);
	replay->firsts[replay->first_count++] = token;
}

static void check_delivery(struct replay *replay, const struct audit_log *log, size_t index)
{
	struct audit *audit = replay->audit;
	const struct audit_entry *get = &log->entries[index];
	const struct audit_entry *put = audit_find_put(audit, get);
	const uint32_t deliveries =
	    audit->input->ack && log->deliveries != NULL ? log->deliveries[index] : 1;

	audit->result.two_owners += get->token <= replay->get_token;
	replay->get_token = get->token;
	if (put == NULL) {
		audit->result.invented++;
		return;
	}
	struct fate *fate = &replay->fates[audit->first[put->producer] + put->number -
	                                   audit->input->puts[put->producer].first_number];

	if (deliveries < fate->deliveries || (fate->deliveries > 0 && fate->doubt == AUDIT_CERTAIN))
		audit->result.doubled++;
	else if (deliveries == fate->deliveries)
		audit->result.doubled += !explain_uncounted(replay);
	else if (!explain(replay, deliveries - fate->deliveries - 1))
		audit->result.doubled++;
	else if (deliveries == 1)
		check_first(replay, put, get->token);
	if (deliveries > fate->deliveries)
		fate->deliveries = deliveries;
	fate->doubt = audit_doubt_of(log, index);
}

static void check_fate(struct replay *replay, const struct fate *fate, bool confirmed)
{
	struct audit_result *result = &replay->audit->result;

	result->unknown += !confirmed;
	if (fate->deliveries > 0) {
		result->redelivered += fate->deliveries - 1;
		result->lost += fate->doubt == AUDIT_RESERVED;
	} else if (confirmed && !replay->audit->input->ack && explain(replay, 1)) {
		result->taken++;
	} else {
		result->lost += confirmed;
	}
}

static void check_all(struct replay *replay, struct span *spans)
{
	struct audit *audit = replay->audit;
	const struct audit_input *input = audit->input;
	const size_t count = list_spans(audit, spans);

	for (size_t c = 0; c < input->consumers; c++)
		replay->unlogged += input->gets[c].open_gets * input->batch;
	audit->result.unknown = replay->unlogged;
	for (size_t i = 0; i < count; i++)
		for (size_t k = spans[i].begin; k < spans[i].end; k++)
			check_delivery(replay, spans[i].log, k);
	for (size_t p = 0; p < input->producers; p++)
		for (size_t k = 0; k < input->puts[p].count; k++)
			check_fate(replay, &replay->fates[audit->first[p] + k],
			           !audit_may_not_have_happened(&input->puts[p], k));
	audit->result.history_checked = true;
}

int audit_queue(struct audit *audit)
{
	struct span *spans = calloc(audit->result.consumed + 1, sizeof(*spans));
	struct replay replay = {
		.audit = audit,
		.fates = calloc(audit->result.produced + 1, sizeof(*replay.fates)),
		.numbers = calloc(audit->input->producers + 1, sizeof(*replay.numbers)),
		.firsts = calloc(audit->result.consumed + 1, sizeof(*replay.firsts)),
	};
	const bool allocated = spans != NULL && replay.fates != NULL && replay.numbers != NULL &&
	                       replay.firsts != NULL;

	if (allocated)
		check_all(&replay, spans);
	free(replay.firsts);
	free(replay.numbers);
	free(replay.fates);
	free(spans);
	return allocated ? 0 : ENOMEM;
}
