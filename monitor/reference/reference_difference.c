/* reference_difference.c: in which field two replies differ first, and which rule is about it. */
#include "reference_internal.h"

#include <string.h>

#define DIFFERS(member, text)                                                                      \
	do {                                                                                       \
		if (said->member != due->member)                                                   \
			return (struct difference){ #member, text };                               \
	} while (0)

#define READS_OTHERWISE(member, text)                                                              \
	do {                                                                                       \
		if (strcmp(said->member, due->member) != 0)                                        \
			return (struct difference){ #member, text };                               \
	} while (0)

#define BYTES_DIFFER(member, text)                                                                 \
	do {                                                                                       \
		if (memcmp(&said->member, &due->member, sizeof(due->member)) != 0)                 \
			return (struct difference){ #member, text };                               \
	} while (0)

/* The index of the first waiter on ${condition} before ${end}, or ${end} if there is none. */
static size_t first_waiter(const struct dmonitor_status_report *report, size_t end,
                           const char *condition)
{
	size_t i = report->line_count;

	while (i < end && strcmp(report->clients[i].condition_name, condition) != 0)
		i++;
	return i;
}

static bool same_client(const struct dmonitor_report_client *a,
                        const struct dmonitor_report_client *b)
{
	return strcmp(a->id, b->id) == 0 && strcmp(a->label, b->label) == 0 &&
	       strcmp(a->condition_name, b->condition_name) == 0;
}

/* Whether ${said} lists the groups of waiters in ${due}, in any order. Only its last group may be
 * truncated. ${due} holds all waiters, even beyond its client_count. */
static bool same_waiters(const struct dmonitor_status_report *said,
                         const struct dmonitor_status_report *due)
{
	const size_t end = due->line_count + due->waiters_length;

	for (size_t i = said->line_count; i < said->client_count;) {
		const char *condition = said->clients[i].condition_name;
		size_t j = first_waiter(due, end, condition);

		if (j == end || first_waiter(said, i, condition) != i)
			return false;
		while (i < said->client_count && j < end &&
		       strcmp(due->clients[j].condition_name, condition) == 0)
			if (!same_client(&said->clients[i++], &due->clients[j++]))
				return false;
	}
	return true;
}

/* A report is not decoded, so from a record it is absent; ages of places are the core's own. */
static struct difference report_difference(const struct dmonitor_status_report *said,
                                           const struct dmonitor_status_report *due)
{
	static const char *const rule = "I22: STATUS reports accurate counts";
	static const char *const lent = "I24: a monitor is lent only on request";

	if (said == NULL)
		return (struct difference){ NULL, NULL };
	DIFFERS(uptime_ms, rule);
	DIFFERS(grants, rule);
	DIFFERS(sessions, rule);
	DIFFERS(monitors, rule);
	DIFFERS(queues, rule);
	BYTES_DIFFER(items, rule);
	DIFFERS(ignored, rule);
	DIFFERS(loans, rule);
	DIFFERS(recalls, rule);
	DIFFERS(has_monitor, rule);
	DIFFERS(abandoned, rule);
	DIFFERS(has_owner, rule);
	DIFFERS(line_length, rule);
	DIFFERS(waiters_length, rule);
	DIFFERS(line_count, rule);
	DIFFERS(client_count, rule);
	BYTES_DIFFER(received, rule);
	BYTES_DIFFER(sent, rule);
	BYTES_DIFFER(errors, rule);
	READS_OTHERWISE(owner.id, "I14: STATUS reports only the current owner");
	DIFFERS(owner.lent, lent);
	DIFFERS(owner.release, rule);
	DIFFERS(owner.disconnected, rule);
	for (size_t i = 0; i < due->line_count; i++) {
		READS_OTHERWISE(clients[i].id, "I5: the entry queue is FIFO");
		READS_OTHERWISE(clients[i].label, "I5: the entry queue is FIFO");
		READS_OTHERWISE(clients[i].condition_name,
		                "I14: each waiter is listed under its condition");
	}
	if (!same_waiters(said, due))
		return (struct difference){
			"waiters", "I14: each waiter is listed under its condition, in FIFO order"
		};
	return (struct difference){ NULL, NULL };
}

/* The first from ${variable} on that ${reply} tells of. */
static const struct dmonitor_variable *told(const struct dmonitor_reply *reply,
                                            const struct dmonitor_variable *variable)
{
	return reply->carried == DMONITOR_CARRIED_ALL ? dmonitor_variable_set(variable) : variable;
}

/* Whether both set the same, in the same order, or else unset. */
static bool same_list(const struct dmonitor_reply *a, const struct dmonitor_reply *b, bool unset)
{
	const struct dmonitor_variable *one = told(a, a->changes), *other = told(b, b->changes);

	for (;;) {
		while (one != NULL && one->unset != unset)
			one = told(a, one->next);
		while (other != NULL && other->unset != unset)
			other = told(b, other->next);
		if (one == NULL || other == NULL)
			return one == other;
		if ((other->name != NULL && strcmp(one->name, other->name) != 0) ||
		    one->size_bytes != other->size_bytes ||
		    (one->size_bytes > 0 && memcmp(one->bytes, other->bytes, one->size_bytes) != 0))
			return false;
		one = told(a, one->next);
		other = told(b, other->next);
	}
}

/* As with a report, a record has no decoded list. */
static struct difference queues_difference(const struct dmonitor_queue_list *said,
                                           const struct dmonitor_queue_list *due)
{
	static const char *const rule = "I22: QUEUES reports accurate counts";

	if (said == NULL)
		return (struct difference){ NULL, NULL };
	DIFFERS(count, rule);
	DIFFERS(next_id, rule);
	for (size_t i = 0; i < due->count; i++) {
		READS_OTHERWISE(queues[i].name, rule);
		BYTES_DIFFER(queues[i].settings, rule);
		BYTES_DIFFER(queues[i].items, rule);
		DIFFERS(queues[i].oldest_ms, rule);
		DIFFERS(queues[i].handles, rule);
		DIFFERS(queues[i].producers, rule);
		DIFFERS(queues[i].consumers, rule);
		DIFFERS(queues[i].joiners, rule);
		DIFFERS(queues[i].holder_count, rule);
		for (size_t j = 0; j < due->queues[i].holder_count; j++) {
			READS_OTHERWISE(queues[i].holders[j].id, rule);
			READS_OTHERWISE(queues[i].holders[j].label, rule);
			DIFFERS(queues[i].holders[j].reserved, rule);
			DIFFERS(queues[i].holders[j].disconnected, rule);
		}
	}
	return (struct difference){ NULL, NULL };
}

const char *reference_queue_rule(enum dmonitor_action action)
{
	static const char *const rules[DMONITOR_ACTION_COUNT] = {
		[DMONITOR_ACTION_LENGTH] = REFERENCE_I25, [DMONITOR_ACTION_UNDO] = REFERENCE_I25,
		[DMONITOR_ACTION_ACK] = REFERENCE_I26,    [DMONITOR_ACTION_RELEASE] = REFERENCE_I26,
		[DMONITOR_ACTION_RETRY] = REFERENCE_I27,  [DMONITOR_ACTION_PUT] = REFERENCE_I28,
		[DMONITOR_ACTION_TAKE] = REFERENCE_I28,   [DMONITOR_ACTION_JOIN] = REFERENCE_I28,
	};

	return rules[action];
}

static struct difference queue_difference(const struct dmonitor_queue_reply *said,
                                          const struct dmonitor_queue_reply *due, const char *rule)
{
	DIFFERS(handle, "I4: tokens increase monotonically");
	BYTES_DIFFER(settings, "see OPEN in docs/protocol.md");
	DIFFERS(count, rule != NULL ? rule : REFERENCE_I28);
	DIFFERS(id, REFERENCE_I25);
	DIFFERS(receipt, REFERENCE_I27);
	DIFFERS(run_count, REFERENCE_I25);
	for (size_t i = 0; i < due->run_count; i++) {
		DIFFERS(runs[i].id, REFERENCE_I25);
		DIFFERS(runs[i].count, REFERENCE_I25);
		DIFFERS(runs[i].deliveries, REFERENCE_I27);
		DIFFERS(runs[i].due, REFERENCE_I25);
		DIFFERS(runs[i].delay_ms, REFERENCE_I25);
	}
	return (struct difference){ NULL, NULL };
}

/* The error messages that docs/protocol.md quotes. They are the same in every release. */
static const char *const fixed_messages[] = {
	"Already in monitor",
	"Not mutex owner",
	"Missing process_id for ENTER",
	"Missing condition_name for WAIT",
};

bool dmonitor_reference_is_rewording(const struct dmonitor_reply *said,
                                     const struct dmonitor_reply *due)
{
	for (size_t i = 0; i < sizeof(fixed_messages) / sizeof(*fixed_messages); i++)
		if (strcmp(due->message, fixed_messages[i]) == 0)
			return false;
	return said->message[0] != '\0' && due->message[0] != '\0';
}

struct difference reference_difference(const struct dmonitor_reference *reference,
                                       const struct dmonitor_reply *said,
                                       const struct dmonitor_reply *due)
{
	static const char *const once =
	    "I12: each request is executed once, and replies are in sequence";
	static const char *const handed_on =
	    "I23: a new owner receives all variables as the previous owner left them";
	static const char *const loan = "I24: a monitor is lent only on request, and its holder is "
	                                "notified when other clients want it";
	static const char *const apart = "I20: monitors are independent of each other";

	DIFFERS(status, "see the state table in docs/protocol.md");
	DIFFERS(code, "see the state table in docs/protocol.md");
	READS_OTHERWISE(monitor_name, apart);
	READS_OTHERWISE(condition_name, apart);
	DIFFERS(seq, once);
	DIFFERS(cancel_seq, once);
	READS_OTHERWISE(ref, once);
	DIFFERS(tokens, loan);
	DIFFERS(wanted, loan);
	DIFFERS(waiting, loan);
	DIFFERS(asks, loan);
	DIFFERS(lends, loan);
	DIFFERS(tenure_us, loan);
	DIFFERS(outage_ms, once);
	if (due->status != DMONITOR_STATUS_OK) /* in STATUS, the flag belongs to the report */
		DIFFERS(abandoned, "I16: the next owner, and no later one, is notified that the "
		                   "monitor was abandoned");
	DIFFERS(timed_out, "I8: each return from WAIT reports its actual cause");
	DIFFERS(cancelled, "I8: each return from WAIT reports its actual cause");
	DIFFERS(tells_woken, "I7: the reply to a signal reports how many waiters it woke");
	DIFFERS(tells_next, "I5: the reply to a release names the next owner");
	READS_OTHERWISE(next_granted_to,
	                "I5: the client that has waited longest is the next owner");
	DIFFERS(failed_seq, once);
	DIFFERS(failed_code, once);
	DIFFERS(protocol, "the protocol version is fixed");
	DIFFERS(lease_ms, "I15: the reply reports the session's actual lease");
	DIFFERS(release, "I15: the reply reports the session's actual release rule");
	DIFFERS(retry_ms, "I15: the reply reports when the disconnected session expires");
	DIFFERS(last_seq, once);
	DIFFERS(resumed, once);
	DIFFERS(pending, once);
	READS_OTHERWISE(session, "I10: a session is identified by its secret");
	READS_OTHERWISE(server, "the server ID does not change");
	if (!reference->allows_rewording || !dmonitor_reference_is_rewording(said, due))
		READS_OTHERWISE(message, "see the error replies in docs/protocol.md");
	DIFFERS(locked, "I13: checks report the current state and change nothing");
	DIFFERS(oversized, "I13: checks report the current state and change nothing");
	DIFFERS(carried, handed_on);
	if (!same_list(said, due, false) || !same_list(said, due, true))
		return due->status == DMONITOR_STATUS_DELIVERED
		           ? (struct difference){ "the items", REFERENCE_I25 }
		           : (struct difference){ "set or unset", handed_on };
	DIFFERS(holdoff_ms, "I29: a hold-off outlasts every known lease");
	DIFFERS(namesake, "see namesake in docs/protocol.md");
	if (due->queue.count != 0)
		DIFFERS(token, "I4: tokens increase monotonically");
	if (due->queues != NULL)
		return queues_difference(said->queues, due->queues);
	if (due->report != NULL)
		return report_difference(said->report, due->report);
	return queue_difference(&said->queue, &due->queue, reference_queue_rule(reference->action));
}
