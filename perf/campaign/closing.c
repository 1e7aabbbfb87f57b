/* closing.c: see closing.h. */
#include "closing.h"

#include <errno.h>
#include <stdlib.h>

#include "perf/show/show.h"

static void release(struct closing_text *held, FILE *out)
{
	if (held->stream != NULL && fclose(held->stream) == 0 && held->length > 0)
		fputs(held->text, out);
	free(held->text);
}

int closing_init(struct closing *closing, size_t suites)
{
	*closing = (struct closing){ .folders = calloc(suites, sizeof(char *)) };
	closing->verdicts.stream =
	    open_memstream(&closing->verdicts.text, &closing->verdicts.length);
	closing->paths.stream = open_memstream(&closing->paths.text, &closing->paths.length);
	if (closing->folders != NULL && closing->verdicts.stream != NULL &&
	    closing->paths.stream != NULL)
		return 0;
	closing_print(closing, stdout, stderr); /* it is empty, so this only releases it */
	return ENOMEM;
}

void closing_print(struct closing *closing, FILE *out, FILE *errors)
{
	if (closing->count > 0) {
		fputc('\n', out);
		show_tables((const char *const *)closing->folders, closing->count, out, errors);
	}
	release(&closing->verdicts, out);
	release(&closing->paths, out);
	for (size_t i = 0; i < closing->count; i++)
		free(closing->folders[i]);
	free(closing->folders);
}
