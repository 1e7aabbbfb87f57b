/* wire_reply.h: the fields that look the same in every reply. */
#ifndef DMONITOR_WIRE_REPLY_H
#define DMONITOR_WIRE_REPLY_H

#include "wire.h"

enum reply_kind { REPLY_TEXT, REPLY_INTEGER, REPLY_TOKEN, REPLY_FLAG };

struct reply_field {
	const char *key;
	enum reply_kind kind;
	size_t offset;
	size_t room_bytes; /* of a text */
};

/* A NULL key ends the table. */
extern const struct reply_field dmonitor_reply_fields[];

/* A field is absent if it is empty, 0 or false. */
static inline bool dmonitor_reply_has(const struct dmonitor_reply *reply,
                                      const struct reply_field *field)
{
	const void *member = (const char *)reply + field->offset;

	if (field->kind == REPLY_TEXT || field->kind == REPLY_FLAG)
		return *(const char *)member != 0;
	return *(const uint64_t *)member != 0;
}

#endif
