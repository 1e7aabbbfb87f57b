/* server_sentence.c: see server_sentence.h. */
#include "server_sentence.h"

#include <stdarg.h>
#include <stdio.h>

int server_say(char *sentence, int error, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(sentence, SERVER_SENTENCE_BYTES, format, arguments);
	va_end(arguments);
	return error;
}
