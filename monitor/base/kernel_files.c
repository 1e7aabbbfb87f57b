/* kernel_files.c: getline(3) on what is generated while it is read. */
#include "kernel_files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sentence.h"

bool kernel_files_line(const char *root, const char *path, const char *prefix, char *text,
                       size_t room_bytes)
{
	char *name = NULL;
	text[0] = '\0';
	FILE *in = asprintf(&name, "%s%s", root, path) >= 0 ? fopen(name, "re") : NULL;
	bool found = false;
	char *line = NULL;
	size_t room = 0;
	while (in != NULL && !found && getline(&line, &room, in) > 0) {
		found = strncmp(line, prefix, strlen(prefix)) == 0;
		if (!found)
			continue;
		const char *from = line + strlen(prefix);
		from += strspn(from, ": \t");
		sentence(text, room_bytes, "%.*s", (int)strcspn(from, "\n"), from);
	}
	free(line);
	free(name);
	if (in != NULL)
		fclose(in);
	return found;
}

int64_t kernel_files_number(const char *root, const char *path, const char *prefix)
{
	char text[64];
	char *end;
	if (!kernel_files_line(root, path, prefix, text, sizeof(text)))
		return -1;
	errno = 0;
	long long number = strtoll(text, &end, 10);
	return end != text && errno == 0 ? number : -1;
}
