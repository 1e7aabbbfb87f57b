/* turns.c: two processes that speak by turns: the variable "said" holds the speaker's letter, the
 * word, ended by NUL, and the bytes. */
#include "turns.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define SAID  "said"
#define BEGUN "begun" /* the condition: that the other one listens */

/* What the other one has said, now that the monitor is ours. Who died while it was his has said
 * nothing: the server keeps what was there when he got it. */
static int hear(const struct turns *turns, struct turn *heard)
{
	const void *value;
	const char *text, *end;
	size_t size_bytes;
	int error;

	if ((error = dmonitor_get(turns->monitor, SAID, &value, &size_bytes)) != 0)
		return error == ENOENT ? EOWNERDEAD : error;
	text = value;
	if (size_bytes == 0 || text[0] == turns->side)
		return EOWNERDEAD;
	if ((end = memchr(text + 1, '\0', size_bytes - 1)) == NULL ||
	    end - text - 1 >= TURNS_WORD_BYTES)
		return EPROTO;
	memcpy(heard->word, text + 1, (size_t)(end - text));
	heard->bytes = end + 1;
	heard->size_bytes = size_bytes - (size_t)(end + 1 - text);
	return 0;
}

static int say(const struct turns *turns, const struct turn *said)
{
	const size_t word_bytes = strlen(said->word) + 1;
	char *value;
	int error;

	if (said->size_bytes > TURNS_BYTES_MAX)
		return EMSGSIZE;
	if ((value = malloc(1 + word_bytes + said->size_bytes)) == NULL)
		return ENOMEM;
	value[0] = turns->side;
	memcpy(value + 1, said->word, word_bytes);
	if (said->size_bytes > 0)
		memcpy(value + 1 + word_bytes, said->bytes, said->size_bytes);
	error = dmonitor_set(turns->monitor, SAID, value, 1 + word_bytes + said->size_bytes);
	free(value);
	return error;
}

int turns_begin(const struct turns *turns, const struct turn *said, struct turn *heard)
{
	int error = say(turns, said);

	if (error == 0)
		error = dmonitor_wait(turns->monitor, BEGUN);
	return error != 0 ? error : hear(turns, heard);
}

int turns_listen(const struct turns *turns, struct turn *heard)
{
	int error = dmonitor_enter(turns->monitor);

	/* With our answer it comes back into the line, before us. */
	if (error == 0)
		error = dmonitor_signal(turns->monitor, BEGUN);
	return error != 0 ? error : hear(turns, heard);
}

int turns_speak(const struct turns *turns, const struct turn *said, struct turn *heard)
{
	int error = say(turns, said);

	if (error == 0)
		error = dmonitor_wait_for(turns->monitor, BEGUN, 0);
	return error == 0 || error == ETIMEDOUT ? hear(turns, heard) : error;
}

int turns_end(const struct turns *turns, const struct turn *last)
{
	const int error = last != NULL ? say(turns, last) : dmonitor_unset(turns->monitor, SAID);

	return error != 0 ? error : dmonitor_exit(turns->monitor);
}
