/* reference_difference.c: compares a reply with the expected one, and names the violated rule. */
#include "reference_internal.h"

#include <string.h>

#define RETURN_IF(differs, member, text)                                                           \
	do {                                                                                       \
		if (differs)                                                                       \
			return (struct difference){ #member, text };                               \
	} while (0)

/* Return from the calling function if a member differs between `actual` and `expected`. */
#define DIFFERS(member, text) RETURN_IF(actual->member != expected->member, member, text)
#define TEXT_DIFFERS(member, text)                                                                 \
	RETURN_IF(strcmp(actual->member, expected->member) != 0, member, text)
#define BYTES_DIFFER(member, text)                                                                 \
	RETURN_IF(memcmp(&actual->member, &expected->member, sizeof(actual->member)) != 0, member, \
	          text)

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

/* Whether both reports list the same waiters for each condition; the conditions may be in any
 * order. A reply has limited room, so ${actual} may stop partway through a condition's waiters. The
 * array in ${expected} holds all waiters, even those past its client_count. */
static bool same_waiters(const struct dmonitor_status_report *actual,
                         const struct dmonitor_status_report *expected)
{
	const size_t end = expected->line_count + expected->waiters_length;

	for (size_t i = actual->line_count; i < actual->client_count;) {
		const char *condition = actual->clients[i].condition_name;
		size_t j = first_waiter(expected, end, condition);

		if (j == end || first_waiter(actual, i, condition) != i)
			return false;
		while (i < actual->client_count && j < end &&
		       strcmp(expected->clients[j].condition_name, condition) == 0)
			if (!same_client(&actual->clients[i++], &expected->clients[j++]))
				return false;
	}
	return true;
}

/* Compare STATUS reports, ignoring clients' ages. ${actual} is NULL for a reply read from a log. */
static struct difference report_difference(const struct dmonitor_status_report *actual,
                                           const struct dmonitor_status_report *expected)
{
	static const char *const rule = "I22: STATUS reports accurate counts";
	static const char *const lent = "I24: a monitor is lent only on request";

	if (actual == NULL)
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
	TEXT_DIFFERS(owner.id, "I14: STATUS reports only the current owner");
	DIFFERS(owner.lent, lent);
	DIFFERS(owner.release, rule);
	DIFFERS(owner.disconnected, rule);
	for (size_t i = 0; i < expected->line_count; i++) {
		TEXT_DIFFERS(clients[i].id, "I5: the entry queue is FIFO");
		TEXT_DIFFERS(clients[i].label, "I5: the entry queue is FIFO");
		TEXT_DIFFERS(clients[i].condition_name,
		             "I14: each waiter is listed under its condition");
	}
	if (!same_waiters(actual, expected))
		return (struct difference){
			"waiters", "I14: each waiter is listed under its condition, in FIFO order"
		};
	return (struct difference){ NULL, NULL };
}

/* Skip to the next variable that ${reply} sets or, with ${unset}, deletes. A reply that carries all
 * variables includes no deletions. */
static const struct dmonitor_variable *next_included(const struct dmonitor_reply *reply,
                                                     const struct dmonitor_variable *variable,
                                                     bool unset)
{
	while (variable != NULL && variable->unset != unset)
		variable = variable->next;
	return unset && reply->carried == DMONITOR_CARRIED_ALL ? NULL : variable;
}

/* Whether both replies set (or ${unset}) the same variables, with the same values and order. */
static bool same_list(const struct dmonitor_reply *a, const struct dmonitor_reply *b, bool unset)
{
	const struct dmonitor_variable *one = a->changes, *other = b->changes;

	for (;; one = one->next, other = other->next) {
		one = next_included(a, one, unset);
		other = next_included(b, other, unset);
		if (one == NULL || other == NULL)
			return one == other;
		if ((other->name != NULL && strcmp(one->name, other->name) != 0) ||
		    one->size_bytes != other->size_bytes ||
		    (one->size_bytes > 0 && memcmp(one->bytes, other->bytes, one->size_bytes) != 0))
			return false;
	}
}

/* Compare the replies to QUEUES. A reply read from a log has no decoded list, so it passes. */
static struct difference queues_difference(const struct dmonitor_queue_list *actual,
                                           const struct dmonitor_queue_list *expected)
{
	static const char *const rule = "I22: QUEUES reports accurate counts";

	if (actual == NULL)
		return (struct difference){ NULL, NULL };
	DIFFERS(count, rule);
	DIFFERS(next_id, rule);
	for (size_t i = 0; i < expected->count; i++) {
		TEXT_DIFFERS(queues[i].name, rule);
		BYTES_DIFFER(queues[i].settings, rule);
		BYTES_DIFFER(queues[i].items, rule);
		DIFFERS(queues[i].oldest_ms, rule);
		DIFFERS(queues[i].handles, rule);
		DIFFERS(queues[i].producers, rule);
		DIFFERS(queues[i].consumers, rule);
		DIFFERS(queues[i].joiners, rule);
		DIFFERS(queues[i].holder_count, rule);
		for (size_t j = 0; j < expected->queues[i].holder_count; j++) {
			TEXT_DIFFERS(queues[i].holders[j].id, rule);
			TEXT_DIFFERS(queues[i].holders[j].label, rule);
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

static struct difference queue_difference(const struct dmonitor_queue_reply *actual,
                                          const struct dmonitor_queue_reply *expected,
                                          const char *rule)
{
	DIFFERS(handle, "I4: tokens increase monotonically");
	BYTES_DIFFER(settings, "see OPEN in docs/protocol.md");
	DIFFERS(count, rule != NULL ? rule : REFERENCE_I28);
	DIFFERS(id, REFERENCE_I25);
	DIFFERS(receipt, REFERENCE_I27);
	DIFFERS(run_count, REFERENCE_I25);
	for (size_t i = 0; i < expected->run_count; i++) {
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

bool dmonitor_reference_is_rewording(const struct dmonitor_reply *actual,
                                     const struct dmonitor_reply *expected)
{
	for (size_t i = 0; i < sizeof(fixed_messages) / sizeof(*fixed_messages); i++)
		if (strcmp(expected->message, fixed_messages[i]) == 0)
			return false;
	return actual->message[0] != '\0' && expected->message[0] != '\0';
}

struct difference reference_difference(const struct dmonitor_reference *reference,
                                       const struct dmonitor_reply *actual,
                                       const struct dmonitor_reply *expected)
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
	TEXT_DIFFERS(monitor_name, apart);
	TEXT_DIFFERS(condition_name, apart);
	DIFFERS(seq, once);
	DIFFERS(cancel_seq, once);
	TEXT_DIFFERS(ref, once);
	DIFFERS(tokens, loan);
	DIFFERS(wanted, loan);
	DIFFERS(waiting, loan);
	DIFFERS(asks, loan);
	DIFFERS(lends, loan);
	DIFFERS(tenure_us, loan);
	DIFFERS(outage_ms, once);
	if (expected->status != DMONITOR_STATUS_OK) /* for STATUS, report_difference() checks it */
		DIFFERS(abandoned, "I16: the next owner, and no later one, is notified that the "
		                   "monitor was abandoned");
	DIFFERS(timed_out, "I8: each return from WAIT reports its actual cause");
	DIFFERS(cancelled, "I8: each return from WAIT reports its actual cause");
	DIFFERS(tells_woken, "I7: the reply to a signal reports how many waiters it woke");
	DIFFERS(tells_next, "I5: the reply to a release names the next owner");
	TEXT_DIFFERS(next_granted_to, "I5: the client that has waited longest is the next owner");
	DIFFERS(failed_seq, once);
	DIFFERS(failed_code, once);
	DIFFERS(protocol, "the protocol version is fixed");
	DIFFERS(lease_ms, "I15: the reply reports the session's actual lease");
	DIFFERS(release, "I15: the reply reports the session's actual release rule");
	DIFFERS(retry_ms, "I15: the reply reports when the disconnected session expires");
	DIFFERS(last_seq, once);
	DIFFERS(resumed, once);
	DIFFERS(pending, once);
	TEXT_DIFFERS(session, "I10: a session is identified by its secret");
	TEXT_DIFFERS(server, "the server ID does not change");
	if (!reference->allows_rewording || !dmonitor_reference_is_rewording(actual, expected))
		TEXT_DIFFERS(message, "see the error replies in docs/protocol.md");
	DIFFERS(locked, "I13: checks report the current state and change nothing");
	DIFFERS(oversized, "I13: checks report the current state and change nothing");
	DIFFERS(carried, handed_on);
	if (!same_list(actual, expected, false) || !same_list(actual, expected, true))
		return expected->status == DMONITOR_STATUS_DELIVERED
		           ? (struct difference){ "the items", REFERENCE_I25 }
		           : (struct difference){ "set or unset", handed_on };
	DIFFERS(holdoff_ms, "I29: a hold-off outlasts every known lease");
	DIFFERS(namesake, "see namesake in docs/protocol.md");
	if (expected->queue.count != 0)
		DIFFERS(token, "I4: tokens increase monotonically");
	if (expected->queues != NULL)
		return queues_difference(actual->queues, expected->queues);
	if (expected->report != NULL)
		return report_difference(actual->report, expected->report);
	return queue_difference(&actual->queue, &expected->queue,
	                        reference_queue_rule(reference->action));
}
