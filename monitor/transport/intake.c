/* intake.c: see intake.h. */
#include "intake.h"

#include "monitor/base/clock.h"
#include "monitor/wire/wire_actions.h"

/* Who leaves so much of its answers unread is told no lists and no values any more. */
enum { UNREAD_BYTES = 128 << 10 };

/* Of one connection a twentieth of the time, and a fifth of all together. */
static const struct budget_terms terms_of_one = { .divisor = 20,
	                                          .burst_ns = 50 * DMONITOR_NS_PER_MS };
static const struct budget_terms terms_of_all = { .divisor = 5,
	                                          .burst_ns = 200 * DMONITOR_NS_PER_MS };

bool intake_is_heavy(const struct intake *intake)
{
	return intake->heavy_since_ns != 0;
}

/* Whether it may be asked for what costs much now. */
static bool may_ask_much(const struct intake *intake, struct stream *stream,
                         const struct budget *heavy)
{
	const int64_t now_ns = intake->heavy_since_ns;

	return budget_allows(heavy, terms_of_one, now_ns) &&
	       budget_allows(&intake->heavy, terms_of_all, now_ns) &&
	       !stream_owes(stream, UNREAD_BYTES);
}

static bool tells_much(const struct dmonitor_request *request)
{
	return dmonitor_action_has(request->action, ACTION_COSTLY);
}

static bool wants_variables(const struct dmonitor_request *request)
{
	return request->wants_variables || request->peek != NULL;
}

static int refuse(struct dmonitor_envelope *envelope, struct dmonitor_request *request)
{
	envelope->over_budget = true;
	return dmonitor_envelope_refuse(envelope, request);
}

/* Who is told of outcomes is told without a request, and nothing would lead that back. */
static void refuse_session_behind_others(struct dmonitor_request *request)
{
	if (request->error == DMONITOR_CODE_NONE &&
	    (request->session != NULL || request->action == DMONITOR_ACTION_HELLO))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "A session requires a direct connection: routing frames "
		                        "are not allowed before the delimiter");
}

int intake_read(struct intake *intake, struct stream *stream, const struct budget *heavy,
                struct dmonitor_envelope *envelope, struct dmonitor_request *request)
{
	const size_t size = envelope->size_bytes;
	const bool is_long = size > DMONITOR_LIGHT_BYTES && size <= DMONITOR_MESSAGE_BYTES;
	int result;

	intake->heavy_since_ns = is_long ? dmonitor_clock_now_ns() : 0;
	if (is_long && !may_ask_much(intake, stream, heavy))
		return refuse(envelope, request);
	result = dmonitor_request_decode(envelope->bytes, size, envelope->frames, envelope->values,
	                                 request);
	if (result != 0)
		return result;
	if (stream_is_routed(stream))
		refuse_session_behind_others(request);
	if (!tells_much(request) &&
	    !((wants_variables(request) || request->action == DMONITOR_ACTION_TAKE) &&
	      stream_owes(stream, UNREAD_BYTES)))
		return 0;
	if (tells_much(request)) {
		if (!is_long)
			intake->heavy_since_ns = dmonitor_clock_now_ns();
		if (may_ask_much(intake, stream, heavy))
			return 0;
	}
	dmonitor_request_fini(request);
	return refuse(envelope, request);
}

void intake_charge(struct intake *intake, struct budget *heavy)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const int64_t cost_ns = now_ns - intake->heavy_since_ns;

	budget_charge(&intake->heavy, terms_of_all, now_ns, cost_ns);
	if (heavy != NULL)
		budget_charge(heavy, terms_of_one, now_ns, cost_ns);
}
