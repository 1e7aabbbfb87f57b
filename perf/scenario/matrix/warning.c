/* warning.c: see warning.h. */
#include "warning.h"

#include <stdarg.h>

#include "monitor/base/paragraph.h"

enum { ADVICE_INDENT = 4 };

void warning_print(struct warnings *warnings, struct place place, const char *advice,
                   const char *format, ...)
{
	va_list arguments;
	fputs(place.file != NULL ? place.file : warnings->suite->file, warnings->out);
	if (place.line > 0)
		fprintf(warnings->out, ":%zu", place.line);
	fputs(place.overridden ? ": --set: warning: " : ": warning: ", warnings->out);
	va_start(arguments, format);
	vfprintf(warnings->out, format, arguments);
	va_end(arguments);
	fputc('\n', warnings->out);
	paragraph_print(warnings->out, "", ADVICE_INDENT, "%s", advice);
	warnings->count++;
}
