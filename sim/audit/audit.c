/*
 * audit.c: nothing lost, nothing doubled, nothing out of order, the buffer within its bounds.
 *
 * An item exists if its producer's log has it at its place. All gets are held against that first;
 * what is missing then is held against the gets in doubt (audit_doubts.c). If the entries carry
 * tokens the history is played (audit_history.c); else each log is checked for its own order.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "audit_internal.h"

int audit_log_add(struct audit_log *log, const struct audit_entry *entry, enum audit_doubt doubt)
{
	if (log->entries != NULL && log->count == log->room)
		return EOVERFLOW;
	if (log->entries != NULL)
		log->entries[log->count] = *entry;
	if (log->doubts != NULL)
		log->doubts[log->count] = (uint8_t)doubt;
	__atomic_store_n(&log->count, log->count + 1, __ATOMIC_RELEASE);
	return 0;
}

enum audit_doubt audit_doubt_of(const struct audit_log *log, size_t index)
{
	return log->doubts == NULL ? AUDIT_CERTAIN : (enum audit_doubt)log->doubts[index];
}

bool audit_may_not_have_happened(const struct audit_log *log, size_t index)
{
	const enum audit_doubt doubt = audit_doubt_of(log, index);

	return doubt == AUDIT_UNKNOWN || doubt == AUDIT_UNCONFIRMED;
}

const struct audit_entry *audit_find_put(const struct audit *audit, const struct audit_entry *entry)
{
	const struct audit_entry *put;
	const struct audit_log *log;

	if (entry->producer >= audit->input->producers)
		return NULL;
	log = &audit->input->puts[entry->producer];
	if (entry->number < log->first_number || entry->number - log->first_number >= log->count)
		return NULL;
	put = &log->entries[entry->number - log->first_number];
	return put->producer == entry->producer && put->number == entry->number ? put : NULL;
}

uint64_t *audit_got_of(const struct audit *audit, const struct audit_entry *entry)
{
	const struct audit_log *log;

	if (audit_find_put(audit, entry) == NULL)
		return NULL;
	log = &audit->input->puts[entry->producer];
	return &audit->got[audit->first[entry->producer] + entry->number - log->first_number];
}

bool audit_happened(const struct audit *audit, size_t producer, size_t index)
{
	return !audit_may_not_have_happened(&audit->input->puts[producer], index) ||
	       audit->got[audit->first[producer] + index] != 0;
}

static void check_puts(struct audit *audit)
{
	for (size_t p = 0; p < audit->input->producers; p++) {
		const struct audit_log *log = &audit->input->puts[p];

		for (size_t k = 0; k < log->count; k++)
			if (log->entries[k].producer != p ||
			    log->entries[k].number != log->first_number + k)
				audit->result.invented++;
	}
}

static void check_gets(struct audit *audit)
{
	for (size_t c = 0; c < audit->input->consumers; c++) {
		const struct audit_log *log = &audit->input->gets[c];

		for (size_t k = 0; k < log->count; k++) {
			const struct audit_entry *entry = &log->entries[k];
			uint64_t *got;

			if (audit_may_not_have_happened(log, k))
				continue;
			if ((got = audit_got_of(audit, entry)) == NULL) {
				audit->result.invented++;
				continue;
			}
			audit->result.doubled += *got != 0;
			*got = entry->token + 1;
		}
	}
}

/* What can be said of the order without tokens: that of each consumer by itself. */
static int check_order_of_each(struct audit *audit)
{
	uint64_t *behind = calloc(audit->input->producers + 1, sizeof(*behind));

	if (behind == NULL)
		return ENOMEM;
	for (size_t c = 0; c < audit->input->consumers; c++) {
		const struct audit_log *log = &audit->input->gets[c];

		memset(behind, 0, audit->input->producers * sizeof(*behind));
		for (size_t k = 0; k < log->count; k++) {
			const struct audit_entry *entry = &log->entries[k];

			if (audit_find_put(audit, entry) == NULL)
				continue;
			if ((uint64_t)entry->number + 1 < behind[entry->producer])
				audit->result.out_of_order++;
			else
				behind[entry->producer] = (uint64_t)entry->number + 1;
		}
	}
	free(behind);
	return 0;
}

/* An overlap is the mover's own doing if it lost its ownership in that operation; and where only
 * owners can move items, it has then moved none, unless it was told that it has. */
static void check_overlaps(struct audit *audit)
{
	const struct audit_input *input = audit->input;

	for (size_t i = 0; i < input->overlap_count; i++) {
		const struct audit_overlap *overlap = &input->overlaps[i];
		const struct audit_log *log =
		    overlap->worker < input->producers
		        ? &input->puts[overlap->worker]
		        : &input->gets[overlap->worker - input->producers];
		bool doubtful = false, certain = false;

		for (size_t k = 0; k < log->count; k++) {
			if (log->entries[k].token != overlap->token)
				continue;
			doubtful = doubtful || audit_doubt_of(log, k) != AUDIT_CERTAIN;
			certain = certain || !audit_may_not_have_happened(log, k);
		}
		if (input->strict)
			audit->result.two_owners += certain;
		else if (doubtful)
			audit->result.stale++;
		else
			audit->result.two_owners++;
	}
}

static uint64_t count_tokens(const struct audit_log *logs, size_t count)
{
	uint64_t tokens = 0;

	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < logs[i].count; k++)
			tokens += logs[i].entries[k].token != 0;
	return tokens;
}

static void count_operations(struct audit *audit)
{
	const struct audit_input *input = audit->input;
	struct audit_result *result = &audit->result;

	for (size_t p = 0; p < input->producers; p++) {
		audit->first[p] = result->produced;
		result->produced += input->puts[p].count;
	}
	for (size_t c = 0; c < input->consumers; c++) {
		result->consumed += input->gets[c].count;
		result->corrupt += input->gets[c].corrupt;
	}
}

static void check_tokens(struct audit *audit)
{
	const struct audit_input *input = audit->input;
	struct audit_result *result = &audit->result;
	const uint64_t operations = result->produced + result->consumed;
	const uint64_t tokens = count_tokens(input->puts, input->producers) +
	                        count_tokens(input->gets, input->consumers);

	/* A system has tokens or it has none: an operation without one was nobody's. */
	result->history_checked = tokens > 0 && tokens == operations;
	if (tokens > 0)
		result->two_owners += operations - tokens;
}

/* Room for ${count} of something; never none, so that NULL always means a failure. */
static void *room_for(size_t count, size_t size_bytes)
{
	return calloc(count + 1, size_bytes);
}

static int audit_buffer(struct audit *audit)
{
	int error;

	audit->got = room_for(audit->result.produced, sizeof(*audit->got));
	audit->doubtful_gets = room_for(audit->result.consumed, sizeof(*audit->doubtful_gets));
	audit->missing = room_for(audit->result.produced, sizeof(*audit->missing));
	if (audit->got == NULL || audit->doubtful_gets == NULL || audit->missing == NULL)
		return ENOMEM;
	check_tokens(audit);
	audit_list_doubts(audit);
	check_gets(audit);
	if ((error = audit_settle_doubts(audit)) != 0)
		return error;
	audit->result.lost -= MIN(audit->result.lost, audit->result.corrupt);
	check_overlaps(audit);
	if (audit->result.history_checked)
		return audit_history(audit);
	return audit->input->unordered ? 0 : check_order_of_each(audit);
}

static int audit_jobs(struct audit *audit)
{
	const struct audit_input *input = audit->input;

	if ((audit->got = room_for(audit->result.produced, sizeof(*audit->got))) == NULL)
		return ENOMEM;
	for (size_t p = 0; p < input->producers; p++)
		for (size_t k = 0; k < input->puts[p].count; k++)
			audit->result.unknown += audit_may_not_have_happened(&input->puts[p], k);
	for (size_t c = 0; c < input->consumers; c++) {
		for (size_t k = 0; k < input->gets[c].count; k++) {
			uint64_t *got = audit_got_of(audit, &input->gets[c].entries[k]);

			if (got == NULL)
				audit->result.invented++;
			else
				audit->result.redelivered += (*got)++ > 0;
		}
	}
	return 0;
}

int audit_run(const struct audit_input *input, struct audit_result *result)
{
	struct audit audit = { .input = input, .result.queue = input->queue };
	int error;

	if ((audit.first = room_for(input->producers, sizeof(*audit.first))) == NULL)
		return ENOMEM;
	count_operations(&audit);
	check_puts(&audit);
	error = input->jobs    ? audit_jobs(&audit)
	        : input->queue ? audit_queue(&audit)
	                       : audit_buffer(&audit);
	if (error == 0)
		*result = audit.result;
	free(audit.missing);
	free(audit.doubtful_gets);
	free(audit.got);
	free(audit.first);
	return error;
}

bool audit_ok(const struct audit_result *result)
{
	return result->lost == 0 && result->doubled == 0 && result->invented == 0 &&
	       result->corrupt == 0 && result->out_of_order == 0 && result->out_of_bounds == 0 &&
	       result->two_owners == 0;
}

void audit_add(struct audit_result *sum, const struct audit_result *more)
{
	sum->produced += more->produced;
	sum->consumed += more->consumed;
	sum->lost += more->lost;
	sum->doubled += more->doubled;
	sum->invented += more->invented;
	sum->corrupt += more->corrupt;
	sum->out_of_order += more->out_of_order;
	sum->out_of_bounds += more->out_of_bounds;
	sum->two_owners += more->two_owners;
	sum->unknown += more->unknown;
	sum->taken += more->taken;
	sum->stale += more->stale;
	sum->redelivered += more->redelivered;
	sum->queue |= more->queue;
	sum->history_checked |= more->history_checked;
}

/* Write what is wrong as "2 lost, 1 duplicated". */
static void list_faults(const struct audit_result *result, char *text, size_t room_bytes)
{
	const struct {
		uint64_t count;
		const char *words;
	} faults[] = {
		{ result->lost, "lost" },
		{ result->doubled, "duplicated" },
		{ result->invented, "never produced" },
		{ result->corrupt, "corrupt" },
		{ result->out_of_order, "out of order" },
		{ result->out_of_bounds, "buffer overflows or underflows" },
		{ result->two_owners,
		  result->queue ? "fencing tokens out of order" : "mutual exclusion violations" },
	};
	size_t length = 0;

	for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]) && length < room_bytes; i++)
		if (faults[i].count != 0)
			length += (size_t)snprintf(text + length, room_bytes - length,
			                           "%s%" PRIu64 " %s", length == 0 ? "" : ", ",
			                           faults[i].count, faults[i].words);
}

void audit_describe(const struct audit_result *result, char *text, size_t room_bytes)
{
	char faults[384] = "";

	list_faults(result, faults, sizeof(faults));
	if (!audit_ok(result))
		snprintf(text, room_bytes,
		         "violated: %" PRIu64 " items produced, %" PRIu64 " consumed; %s",
		         result->produced, result->consumed, faults);
	else if (result->queue)
		snprintf(text, room_bytes,
		         "passed: %" PRIu64 " items delivered in order, within capacity;"
		         " redeliveries: %" PRIu64,
		         result->produced, result->redelivered);
	else
		snprintf(text, room_bytes,
		         "passed: %" PRIu64 " items delivered exactly once and in order%s",
		         result->produced,
		         result->history_checked
		             ? ", within capacity, with one owner at a time"
		             : " (no fencing tokens: bounds and mutual exclusion not checked)");
}
