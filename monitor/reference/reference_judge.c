/*
 * reference_judge.c: whether the core said what the reference expects, and if not, which rule
 * broke. The two are compared reply by reply; where they first differ, what was said, what was
 * expected and what the reference knows of those concerned tell the rule.
 */
#include "reference_internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

__attribute__((format(printf, 2, 3))) static const char *sentence(
    struct dmonitor_reference *reference, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(reference->sentence, sizeof(reference->sentence), format, arguments);
	va_end(arguments);
	return reference->sentence;
}

static bool is_grant(const struct dmonitor_reply *reply)
{
	return reply->status == DMONITOR_STATUS_GRANTED ||
	       reply->status == DMONITOR_STATUS_GRANTED_AFTER_WAIT;
}

/* Who is meant by a peer, in words; several may use one connection. */
static const char *name_of(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	const struct reference_client *only = NULL;
	size_t count = 0;

	for (size_t i = 0; i < reference->client_count; i++)
		if (reference->clients[i].peer == peer) {
			only = &reference->clients[i];
			count++;
		}
	if (count == 1)
		snprintf(reference->who, sizeof(reference->who), "client %s", only->id);
	else
		snprintf(reference->who, sizeof(reference->who), "the client at peer %llu",
		         (unsigned long long)peer);
	return reference->who;
}

static const char *id_of(struct dmonitor_reference *reference, const struct reference_place *place)
{
	return reference_client(reference, place->client)->id;
}

/* What ${reply} says, in a few words. */
static const char *words_of(const struct dmonitor_reply *reply, char *words, size_t room_bytes)
{
	if (reply->code != DMONITOR_CODE_NONE)
		snprintf(words, room_bytes, "error %s", dmonitor_code_word(reply->code));
	else
		snprintf(words, room_bytes, "%s", dmonitor_status_word(reply->status));
	return words;
}

/* The place at ${name} of the one client at ${peer} that has one. */
static struct reference_place *place_at(struct dmonitor_reference *reference, dmonitor_peer peer,
                                        const char *name)
{
	for (size_t i = 0; i < reference->place_count; i++)
		if (strcmp(reference->places[i].monitor, name) == 0 &&
		    reference_client(reference, reference->places[i].client)->peer == peer)
			return &reference->places[i];
	return NULL;
}

/* A grant was said that is not due. */
static const char *granted_wrongly(struct dmonitor_reference *reference,
                                   const struct dmonitor_delivery *said)
{
	const char *name = said->reply.monitor_name;
	const struct reference_place *owner = reference_owner(reference, name);
	const struct reference_place *place = place_at(reference, said->to, name);
	const bool time_passed =
	    reference->kind != DMONITOR_EVENT_MESSAGE || reference->action == DMONITOR_ACTION_HELLO;
	const char *who = name_of(reference, said->to);

	if (reference->holdoff.due_ns != 0)
		return sentence(reference, "%s was granted %s (I29: a hold-off has no grants)", who,
		                name);
	if (place != NULL && place == owner && place->token <= reference->token_before)
		return sentence(reference,
		                "%s received another grant for %s, which it already holds, without "
		                "a request (I12: each request is executed once and gets one reply)",
		                who, name);
	if (place != NULL && place == owner)
		return sentence(reference,
		                "%s was granted %s twice (I2: each ownership is granted once)", who,
		                name);
	if (owner != NULL && owner->token > reference->token_before &&
	    (place == NULL || place->state != REFERENCE_WAITING))
		return sentence(reference,
		                "%s was granted %s although %s was ahead of it in the entry queue "
		                "(I5: the entry queue is FIFO)",
		                who, name, id_of(reference, owner));
	if (place != NULL && place->state == REFERENCE_WAITING)
		return sentence(reference,
		                "%s was granted %s while waiting on condition %s, although nothing "
		                "woke it (I8: every wakeup has a cause)",
		                who, name, place->condition);
	if (owner != NULL && (said->reply.abandoned || time_passed))
		return sentence(
		    reference,
		    "%s was granted %s although neither the lease nor the reconnect grace period "
		    "of its owner %s has expired (I15: no session expires early)",
		    who, name, id_of(reference, owner));
	if (owner != NULL)
		return sentence(
		    reference,
		    "%s was granted %s while %s holds it (I2: a monitor has at most one owner)",
		    who, name, id_of(reference, owner));
	return sentence(reference,
	                "%s was granted %s without being in its entry queue: the client had left "
	                "the queue, lost its session or never requested the monitor (I14: only "
	                "queued clients are granted a monitor)",
	                who, name);
}

/* A grant was due and not said. */
static const char *not_granted(struct dmonitor_reference *reference,
                               const struct dmonitor_delivery *due)
{
	const char *name = due->reply.monitor_name;
	const char *who = name_of(reference, due->to);

	if (reference->ended[0] != '\0' && reference->action != DMONITOR_ACTION_BYE)
		return sentence(
		    reference,
		    "the session of client %s has ended, but %s, first in the entry queue of %s, "
		    "was not granted the monitor (I15: a failed client's monitors are released by "
		    "the first tick after its lease or reconnect grace period expires)",
		    reference->ended, who, name);
	if (due->reply.status == DMONITOR_STATUS_GRANTED_AFTER_WAIT && !due->reply.timed_out &&
	    !due->reply.cancelled)
		return sentence(reference,
		                "%s was woken from condition %s and is first in the entry queue of "
		                "%s, but was not granted the monitor (I7: no wakeup is lost)",
		                who, due->reply.condition_name, name);
	return sentence(reference,
	                "%s is first in the entry queue of %s, which is free, but was not granted "
	                "the monitor (I5: a free monitor is handed over immediately)",
	                who, name);
}

static const char *wrong_token(struct dmonitor_reference *reference,
                               const struct dmonitor_delivery *said,
                               const struct dmonitor_delivery *due)
{
	const unsigned long long told = said->reply.token, right = due->reply.token;
	const bool is_new = right > reference->token_before;
	const char *name = said->reply.monitor_name;
	const char *who = name_of(reference, said->to);

	if (!is_new)
		return sentence(reference,
		                "%s was sent token %llu for %s, which it holds with token %llu "
		                "(I13: a repeated query changes nothing)",
		                who, told, name, right);
	if (told <= reference->token_before &&
	    said->reply.status == DMONITOR_STATUS_GRANTED_AFTER_WAIT)
		return sentence(reference,
		                "%s returned from WAIT on %s with token %llu, but token %llu had "
		                "already been issued (I11: WAIT returns with a new token; I4: "
		                "tokens increase monotonically)",
		                who, name, told, (unsigned long long)reference->token_before);
	if (told <= reference->token_before)
		return sentence(reference,
		                "%s was granted %s with token %llu, but token %llu had already "
		                "been issued (I4: tokens increase monotonically)",
		                who, name, told, (unsigned long long)reference->token_before);
	return sentence(reference,
	                "%s was granted %s with token %llu, but the next token is %llu (I4: tokens "
	                "count the changes of ownership)",
	                who, name, told, right);
}

static const char *wrong_woken(struct dmonitor_reference *reference,
                               const struct dmonitor_delivery *said,
                               const struct dmonitor_delivery *due)
{
	const bool more = said->reply.woken_processes > due->reply.woken_processes;

	return sentence(
	    reference,
	    "%s was notified that it woke %lld waiters of %s, but the expected number is %lld (%s)",
	    name_of(reference, said->to), (long long)said->reply.woken_processes,
	    said->reply.monitor_name, (long long)due->reply.woken_processes,
	    more ? "I8: every wakeup has a cause" : "I7: no wakeup is lost");
}

/* The rule behind two answers of different status to the same request. */
static const char *rule_of_answer(const struct dmonitor_reference *reference,
                                  const struct dmonitor_reply *said,
                                  const struct dmonitor_reply *due)
{
	if (said->code == DMONITOR_CODE_SESSION_LOST)
		return "I15: no session expires early";
	if (said->code == DMONITOR_CODE_LIMIT)
		return "I22: a limit rejects a request only when it is reached";
	switch (due->code) {
	case DMONITOR_CODE_SESSION_LOST:
		return "I14: a session that has ended is not served";
	case DMONITOR_CODE_LIMIT:
		return "I22: no limit is exceeded";
	case DMONITOR_CODE_SEQ_GAP:
	case DMONITOR_CODE_SEQ_REUSED:
	case DMONITOR_CODE_BUSY:
		return "I12: each request is executed once, in sequence";
	default:
		break;
	}
	if (reference_queue_rule(reference->action) != NULL)
		return reference_queue_rule(reference->action);
	switch (reference->action) {
	case DMONITOR_ACTION_CHECK_GRANT:
	case DMONITOR_ACTION_CHECK_AWAKENED:
		return "I13: checks report the current state and change nothing";
	case DMONITOR_ACTION_EXIT:
	case DMONITOR_ACTION_WAIT:
	case DMONITOR_ACTION_SIGNAL:
	case DMONITOR_ACTION_BROADCAST:
	case DMONITOR_ACTION_CHECK:
		return "I10: this request succeeds if and only if the client is the owner";
	case DMONITOR_ACTION_ENTER:
		return "I2: a monitor has at most one owner, and other clients queue";
	default:
		return "see the reply tables in docs/protocol.md";
	}
}

/* Both are to the same peer, and differ. */
static const char *differing(struct dmonitor_reference *reference,
                             const struct dmonitor_delivery *said,
                             const struct dmonitor_delivery *due)
{
	const struct difference difference_found =
	    reference_difference(reference, &said->reply, &due->reply);
	const char *who = name_of(reference, said->to);
	char got[80], wanted[80];

	if (said->reply.status != due->reply.status || said->reply.code != due->reply.code) {
		if (is_grant(&said->reply) && said->reply.token > reference->token_before)
			return granted_wrongly(reference, said);
		return sentence(reference, "%s received the reply %s instead of %s (%s)", who,
		                words_of(&said->reply, got, sizeof(got)),
		                words_of(&due->reply, wanted, sizeof(wanted)),
		                rule_of_answer(reference, &said->reply, &due->reply));
	}
	if (difference_found.field == NULL && said->reply.token != due->reply.token)
		return wrong_token(reference, said, due);
	if (difference_found.field == NULL)
		return wrong_woken(reference, said, due);
	return sentence(reference, "%s received the reply %s with a wrong value in %s (%s)", who,
	                words_of(&said->reply, got, sizeof(got)), difference_found.field,
	                difference_found.rule);
}

static const char *missing(struct dmonitor_reference *reference,
                           const struct dmonitor_delivery *due)
{
	char wanted[80];

	if (is_grant(&due->reply) && due->reply.token > reference->token_before)
		return not_granted(reference, due);
	if (due->reply.status == DMONITOR_STATUS_DELIVERED &&
	    due->reply.token > reference->token_before)
		return sentence(
		    reference,
		    "%s has the oldest pending TAKE, but did not receive the ready items (%s)",
		    name_of(reference, due->to), REFERENCE_I28);
	return sentence(reference,
	                "%s did not receive the expected reply %s (I12: each completed request "
	                "gets exactly one reply)",
	                name_of(reference, due->to), words_of(&due->reply, wanted, sizeof(wanted)));
}

static const char *surplus(struct dmonitor_reference *reference,
                           const struct dmonitor_delivery *said)
{
	char got[80];

	if (is_grant(&said->reply))
		return granted_wrongly(reference, said);
	if (said->reply.status == DMONITOR_STATUS_DELIVERED)
		return sentence(reference, "%s received items although none was ready for it (%s)",
		                name_of(reference, said->to), REFERENCE_I26);
	return sentence(reference,
	                "%s received the reply %s without a matching request (I12: each completed "
	                "request gets exactly one reply)",
	                name_of(reference, said->to), words_of(&said->reply, got, sizeof(got)));
}

static bool same(const struct dmonitor_reference *reference, const struct dmonitor_delivery *a,
                 const struct dmonitor_delivery *b)
{
	return a->to == b->to &&
	       reference_difference(reference, &a->reply, &b->reply).field == NULL &&
	       a->reply.token == b->reply.token &&
	       a->reply.woken_processes == b->reply.woken_processes;
}

static bool is_among(const struct dmonitor_delivery *one, const struct dmonitor_outbox *all,
                     size_t from)
{
	for (size_t i = from; i < all->count; i++)
		if (all->deliveries[i].to == one->to &&
		    all->deliveries[i].reply.status == one->reply.status &&
		    strcmp(all->deliveries[i].reply.monitor_name, one->reply.monitor_name) == 0)
			return true;
	return false;
}

const char *dmonitor_reference_compare(struct dmonitor_reference *reference,
                                       const struct dmonitor_outbox *said)
{
	const struct dmonitor_outbox *due = &reference->expected;
	size_t at = 0;

	while (at < said->count && at < due->count &&
	       same(reference, &said->deliveries[at], &due->deliveries[at]))
		at++;
	if (at == said->count && at == due->count)
		return said->stop == due->stop
		           ? NULL
		           : sentence(reference,
		                      "the server %s (see STOP_SERVER in docs/protocol.md)",
		                      said->stop ? "stopped without a request to stop"
		                                 : "did not stop when requested");
	if (at == said->count)
		return missing(reference, &due->deliveries[at]);
	if (at == due->count)
		return surplus(reference, &said->deliveries[at]);
	if (said->deliveries[at].to == due->deliveries[at].to)
		return differing(reference, &said->deliveries[at], &due->deliveries[at]);
	if (is_grant(&said->deliveries[at].reply) && !is_among(&said->deliveries[at], due, at))
		return granted_wrongly(reference, &said->deliveries[at]);
	if (!is_among(&due->deliveries[at], said, at))
		return missing(reference, &due->deliveries[at]);
	if (!is_among(&said->deliveries[at], due, at))
		return surplus(reference, &said->deliveries[at]);
	return sentence(reference, "the replies to one event were sent in the wrong order (I5: "
	                           "replies are sent in the order of the state changes)");
}
