/* room.h: the error message for a full /dev/shm. ENOSPC alone would suggest a full disk. */
#ifndef BUFFER_ROOM_H
#define BUFFER_ROOM_H

#include <stddef.h>

enum { ROOM_TEXT_BYTES = 256 };

/* Write a message that ${needed_bytes} do not fit into /dev/shm, with advice on enlarging it. */
void room_describe(size_t needed_bytes, char text[ROOM_TEXT_BYTES]);

#endif
