/* show_text.h: formats text and numbers from a server for display in a terminal. */
#ifndef DMONITOR_SHOW_TEXT_H
#define DMONITOR_SHOW_TEXT_H

#include <stddef.h>
#include <stdint.h>

/* Copy ${text} to the buffer ${room}, truncating it and replacing control characters with "?".
 * Returns ${room}. */
const char *show_text(const char *text, char *room, size_t room_bytes);

/* Apply show_text() to the field ${key} of ${object}. The result lasts until the block ends. */
#define SHOW_FIELD(object, key, room_bytes)                                                        \
	show_text(reply_text(object, key), (char[room_bytes]){ 0 }, room_bytes)

enum { SHOWN_NUMBER = 24 };

/* Format a duration, such as "830 ms", "12.3 s", "5 min", "3 h" or "2 days". */
const char *show_span(int64_t span_ms, char room[SHOWN_NUMBER]);

/* Format a size, such as "12 B", "1.2 KiB" or "1.0 MiB". */
const char *show_size(int64_t bytes, char room[SHOWN_NUMBER]);

struct command_line;

/* Print "${start} ${operand}${options}" as a command to copy, with the --server of ${line}. */
void show_command(const struct command_line *line, const char *start, const char *operand,
                  const char *options);

#endif
