/* check_holds.c: whether what server and client tell of one ownership fits. */
#include "check_holds.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/fnv.h"

void signals_add(struct signals *signals, bool all, const char *condition)
{
	const uint64_t digest = digest_bytes(DIGEST_START + all, condition, strlen(condition));

	signals->count++;
	signals->sum += digest * digest + digest;
}

static bool is_within(const struct hold *hold, int64_t at_ns, struct span span)
{
	return hold->any_clock || (at_ns >= span.from_ns && at_ns <= span.to_ns);
}

const char *hold_claim_fault(const struct hold *hold, bool explained, char *sentence,
                             size_t room_bytes)
{
	const bool early = hold->granted_ns < hold->claim.from_ns;

	if (is_within(hold, hold->granted_ns, hold->claim) || (early && explained))
		return NULL;
	snprintf(sentence, room_bytes,
	         "client %s was granted %s with token %" PRIu64 " at record line %" PRIu64
	         ", %s (I12: a call takes effect between its start and its return)",
	         hold->client, hold->monitor, hold->token, hold->granted_line,
	         early ? "before the corresponding call started"
	               : "after the corresponding call returned");
	return sentence;
}

static const char *signals_fault(const struct hold *hold, char *sentence, size_t room_bytes)
{
	const uint64_t least = hold->signalled.count;
	const uint64_t most = least + hold->perhaps_signalled;
	const uint64_t done = hold->executed.count;

	/* Signals held back end with their session, and with an exit that is refused. */
	if (hold->released == DMONITOR_EFFECT_ENDED || hold->released == DMONITOR_EFFECT_LEFT)
		return NULL;
	/* Where nobody waits a borrower need not say them. */
	if (hold->tokens > 0 && done <= most)
		return NULL;
	if (hold->perhaps_signalled > 0
	        ? done >= least && done <= most
	        : done == least && hold->executed.sum == hold->signalled.sum)
		return NULL;
	snprintf(sentence, room_bytes,
	         "client %s signalled %" PRIu64 " times while it held %s with token %" PRIu64
	         ", but the server had executed %" PRIu64 " signals by record line %" PRIu64
	         "%s (%s)",
	         hold->client, least, hold->monitor, hold->token, done, hold->released_line,
	         done == least ? ", on different conditions" : "",
	         done < least ? "I7: no wakeup is lost" : "I8: every wakeup has a cause");
	return sentence;
}

const char *hold_release_fault(const struct hold *hold, char *sentence, size_t room_bytes)
{
	static const char *const words[] = { [DMONITOR_EFFECT_GRANTED] = "still holds the monitor",
		                             [DMONITOR_EFFECT_EXITED] = "exited",
		                             [DMONITOR_EFFECT_LEFT] =
		                                 "exited without its variable changes",
		                             [DMONITOR_EFFECT_WAITS] = "started waiting",
		                             [DMONITOR_EFFECT_ENDED] = "lost its session" };
	const struct span no_sooner = { hold->giving_up.from_ns, INT64_MAX };

	if (hold->sure && hold->released != hold->how) {
		snprintf(sentence, room_bytes,
		         "client %s was notified that it %s (monitor %s, held with token %" PRIu64
		         "), but record line %" PRIu64
		         " shows that it %s (I10: a call that reports success took effect)",
		         hold->client, words[hold->how], hold->monitor, hold->token,
		         hold->released_line, words[hold->released]);
		return sentence;
	}
	if (hold->released != DMONITOR_EFFECT_ENDED &&
	    !is_within(hold, hold->released_ns, hold->sure ? hold->giving_up : no_sooner)) {
		snprintf(sentence, room_bytes,
		         "client %s released %s (token %" PRIu64 ") at record line %" PRIu64
		         ", outside the corresponding call (I12: a call takes effect between its "
		         "start and its return)",
		         hold->client, hold->monitor, hold->token, hold->released_line);
		return sentence;
	}
	return signals_fault(hold, sentence, room_bytes);
}

bool hold_is_settled(const struct hold *hold)
{
	return hold->granted_line != 0 && hold->claimed && hold->gave_up &&
	       (hold->released == DMONITOR_EFFECT_EXITED ||
	        hold->released == DMONITOR_EFFECT_LEFT || hold->released == DMONITOR_EFFECT_WAITS);
}
