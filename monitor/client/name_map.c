/* name_map.c: turns arbitrary text into a name that the protocol allows. */
#include "name_map.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sha256.h"

size_t dmonitor_name_readable(const char *text, const char *kept, size_t limit, char *readable)
{
	size_t length = 0;

	for (bool in_run = false; *text != '\0' && length < limit; text++) {
		const bool allowed =
		    dmonitor_name_valid((char[]){ *text, '\0' }) || strchr(kept, *text) != NULL;

		if (allowed)
			readable[length++] = *text;
		else if (!in_run)
			readable[length++] = '_';
		in_run = !allowed;
	}
	readable[length] = '\0';
	return length;
}

void dmonitor_name_fit(const char *text, size_t limit, char *mapped)
{
	uint32_t digest[8];

	if (dmonitor_name_valid(text) && strlen(text) <= limit) {
		memcpy(mapped, text, strlen(text) + 1);
		return;
	}
	mapped += dmonitor_name_readable(text, "", limit - DMONITOR_NAME_SUFFIX_BYTES, mapped);
	dmonitor_sha256(text, digest);
	snprintf(mapped, DMONITOR_NAME_SUFFIX_BYTES + 1,
	         DMONITOR_NAME_MARKER "%08" PRIx32 "%08" PRIx32 "%08" PRIx32 "%08" PRIx32,
	         digest[0], digest[1], digest[2], digest[3]);
}

bool dmonitor_name_map_sync(const char *text, char mapped[DMONITOR_NAME_BYTES + 1])
{
	static const char *const prefixes[] = { "semaphore:", "barrier:", "rwlock:" };

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(*prefixes); i++) {
		const size_t length = strlen(prefixes[i]);

		if (strncmp(text, prefixes[i], length) == 0 && text[length] != '\0') {
			dmonitor_name_fit(text + length, DMONITOR_SYNC_NAME_BYTES,
			                  stpcpy(mapped, prefixes[i]));
			return true;
		}
	}
	return false;
}

const char *dmonitor_name_map(const char *text, char mapped[DMONITOR_NAME_BYTES + 1])
{
	if (text == NULL || text[0] == '\0' || dmonitor_name_valid(text))
		return text;
	if (!dmonitor_name_map_sync(text, mapped))
		dmonitor_name_fit(text, DMONITOR_NAME_BYTES, mapped);
	return mapped;
}
