/* wire_envelope.c: prepares the refusal of a message that exceeds a rate limit. */
#include "wire_envelope.h"

int dmonitor_envelope_refuse(const struct dmonitor_envelope *envelope,
                             struct dmonitor_request *request)
{
	int result = 0;

	*request = (struct dmonitor_request){ .timeout_ms = -1 };
	if (envelope->size_bytes <= DMONITOR_LIGHT_BYTES)
		result = dmonitor_request_decode(envelope->bytes, envelope->size_bytes,
		                                 envelope->frames, envelope->values, request);
	if (result == 0)
		dmonitor_request_refuse(
		    request, DMONITOR_CODE_LIMIT,
		    "Rate limit exceeded for STATUS, LIST and long requests, or too many unread "
		    "replies; read any pending replies and retry later");
	return result;
}
