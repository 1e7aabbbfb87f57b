/* show_text.c: formats untrusted text, durations and sizes for display in a terminal. */
#include "show_text.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#include "commands.h"
#include "monitor/base/shell_quote.h"

const char *show_text(const char *text, char *room, size_t room_bytes)
{
	size_t at = 0;

	for (; text[at] != '\0' && at + 1 < room_bytes; at++) {
		const unsigned char byte = (unsigned char)text[at];
		/* UTF-8 encodes the C1 control characters as 0xC2 and a byte below 0xA0. */
		const int after_c2 = at > 0 && (unsigned char)text[at - 1] == 0xc2 && byte < 0xa0;

		room[at] = (char)(byte < ' ' || byte == 0x7f || after_c2 ? '?' : byte);
	}
	room[at] = '\0';
	return room;
}

const char *show_span(int64_t span_ms, char room[SHOWN_NUMBER])
{
	const int64_t second = 1000, minute = 60 * second, hour = 60 * minute, day = 24 * hour;

	if (span_ms < second)
		snprintf(room, SHOWN_NUMBER, "%" PRId64 " ms", span_ms);
	else if (span_ms < 2 * minute)
		snprintf(room, SHOWN_NUMBER, "%.1f s", (double)span_ms / (double)second);
	else if (span_ms < 2 * hour)
		snprintf(room, SHOWN_NUMBER, "%" PRId64 " min", span_ms / minute);
	else if (span_ms < 2 * day)
		snprintf(room, SHOWN_NUMBER, "%" PRId64 " h", span_ms / hour);
	else
		snprintf(room, SHOWN_NUMBER, "%" PRId64 " days", span_ms / day);
	return room;
}

const char *show_size(int64_t bytes, char room[SHOWN_NUMBER])
{
	if (bytes < 1024)
		snprintf(room, SHOWN_NUMBER, "%" PRId64 " B", bytes);
	else if (bytes < 1024 * 1024)
		snprintf(room, SHOWN_NUMBER, "%.1f KiB", (double)bytes / 1024);
	else
		snprintf(room, SHOWN_NUMBER, "%.1f MiB", (double)bytes / (1024.0 * 1024));
	return room;
}

void show_command(const struct command_line *line, const char *start, const char *operand,
                  const char *options)
{
	char word[SHELL_QUOTE_BYTES(PATH_MAX)];

	printf("%s %s%s", start, dmonitor_shell_quote(operand, word, sizeof(word)), options);
	if (options_given(&line->parser, "--server"))
		printf(" --server %s", dmonitor_shell_quote(line->server, word, sizeof(word)));
	putchar('\n');
}
