/* conversation_encode.c: the encoding of a session's requests. The simulator replaces this file. */
#include "conversation.h"

char *dmonitor_conversation_encode(const struct dmonitor_request *request)
{
	return dmonitor_request_encode(request);
}
