/* shell_word.c: prints the words of a shell command. */
#include "shell_word.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/shell_quote.h"

void shell_word_print(FILE *out, const char *word)
{
	const size_t room_bytes = SHELL_QUOTE_BYTES(strlen(word));
	char *text = malloc(room_bytes);

	fputs(text != NULL ? dmonitor_shell_quote(word, text, room_bytes) : "(out of memory)", out);
	free(text);
}

void shell_word_print_program(FILE *out)
{
	if (program_invocation_name[0] == '/')
		shell_word_print(out, program_invocation_short_name);
	else
		shell_word_print(out, program_invocation_name);
}
