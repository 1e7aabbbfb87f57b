/* chart_list.c: see chart_list.h. */
#include "chart_list.h"

#include <string.h>

#include "monitor/base/sentence.h"
#include "monitor/base/suggest.h"

bool chart_list_has(const char *name, const char *list)
{
	size_t length = strlen(name);

	for (const char *entry = list; entry; entry = strchr(entry, ',')) {
		entry += *entry == ',';
		if (strncmp(entry, name, length) == 0 && strchr(",", entry[length]))
			return true;
	}
	return !list;
}

int chart_list_check(const char *list, const char *what, const char *const *names, char *error,
                     size_t room)
{
	for (const char *entry = list; entry; entry = strchr(entry, ',')) {
		char name[64];
		char hint[SUGGEST_HINT_BYTES];
		size_t i = 0;

		entry += *entry == ',';
		sentence(name, sizeof(name), "%.*s", (int)strcspn(entry, ","), entry);
		while (names[i] && strcmp(names[i], name) != 0)
			i++;
		if (names[i])
			continue;
		return sentence(error, room, "unknown %s \"%s\"%s", what, name,
		                suggest_hint(name, names, hint));
	}
	return 0;
}
