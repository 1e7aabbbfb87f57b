/* client_flags.c: see client_flags.h. */
#include "client_flags.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"

static const struct session_flag {
	const char *name;
	unsigned bit;
} session_flags[] = {
	{ "DMONITOR_LEASE_ONLY", DMONITOR_LEASE_ONLY },
	{ "DMONITOR_NO_SPIN", DMONITOR_NO_SPIN },
	{ NULL, 0 },
};

int dmonitor_flags_from_environment(unsigned *flags)
{
	unsigned added = 0;

	for (const struct session_flag *flag = session_flags; flag->name != NULL; flag++) {
		const char *value = getenv(flag->name);

		if (value == NULL || value[0] == '\0' || strcmp(value, "0") == 0)
			continue;
		if (strcmp(value, "1") != 0)
			return dmonitor_fail(
			    NULL, EINVAL,
			    "invalid %s \"%.32s\" in the environment: expected 0 or 1", flag->name,
			    value);
		added |= flag->bit;
	}
	*flags |= added;
	return 0;
}

const char *dmonitor_session_flag_name(unsigned flags)
{
	const struct session_flag *flag = session_flags;

	while (flag->name != NULL && (flags & flag->bit) == 0)
		flag++;
	return flag->name;
}
