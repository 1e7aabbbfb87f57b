/* show_text.h: what comes from a server, made fit for a terminal and for tables. */
#ifndef DMONITOR_SHOW_TEXT_H
#define DMONITOR_SHOW_TEXT_H

#include <stddef.h>
#include <stdint.h>

/* ${text} in ${room}, cut if it is too long, with a ? for each byte that could tell a terminal to
 * do something. Returns ${room}. */
const char *show_text(const char *text, char *room, size_t room_bytes);

/* show_text() of the field ${key} of a reply's ${object}. Valid in the enclosing block. */
#define SHOW_FIELD(object, key, room_bytes)                                                        \
	show_text(answer_text(object, key), (char[room_bytes]){ 0 }, room_bytes)

enum { SHOWN_NUMBER = 24 };

/* "830 ms", "12.3 s", "5 min", "3 h", "2 days". */
const char *show_span(int64_t span_ms, char room[SHOWN_NUMBER]);

/* "12 B", "1.2 KiB", "1.0 MiB". */
const char *show_size(int64_t bytes, char room[SHOWN_NUMBER]);

#endif
