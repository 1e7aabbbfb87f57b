/*
 * segment.h: which shared memory segment belongs to which buffer, and which belong to nobody any
 * more. A segment's name holds a hash of its server's id and its buffer's name, its first bytes
 * tell both in full. What else it holds is not known here.
 *
 * Whoever uses a segment holds a shared flock(2) on it, which goes with its process. So an
 * exclusive one can be had just when nobody uses it.
 */
#ifndef SEGMENT_H
#define SEGMENT_H

#include <stdbool.h>
#include <stddef.h>

/* Room for a segment's name, such as /bounded_buffer-0123456789abcdef. */
enum { SEGMENT_NAME_BYTES = 48 };

/* What a segment begins with. A string that is not ended within its room is a broken one. */
struct segment_identity {
	char server_id[256];
	char buffer_name[135];
	char server_lived_unseen; /* see segment_vouch(); 0 from those who know nothing of it */
};

void segment_name(const char *server_id, const char *buffer_name, char name[SEGMENT_NAME_BYTES]);

/* Fill in ${identity}. Returns 0, EINVAL for a server without an id, or ENAMETOOLONG. */
int segment_identify(struct segment_identity *identity, const char *server_id,
                     const char *buffer_name);

bool segment_is(const struct segment_identity *identity, const char *server_id,
                const char *buffer_name);

/* Who is in a session with the segment's server knows that it lives. Note in ${identity} if it
 * looks gone from here, as one does on another machine of this name: then its looks prove nothing,
 * neither now nor later. */
void segment_vouch(struct segment_identity *identity);

/* Whether no process uses the segment open as ${fd}. If so, it cannot be used until ${fd} is
 * closed, or its lock given up. */
bool segment_claim(int fd);

/* Whether the segment open as ${fd} still has its name. */
bool segment_linked(int fd);

/**
 * segment_clean(living_server_id):
 * Unlink the segments that nobody uses and that no one can need: those that were left half made,
 * and those of servers that are gone for certain. The caller is in a session with
 * ${living_server_id}. What cannot be read is left alone. Return the number of that server's
 * segments.
 */
size_t segment_clean(const char *living_server_id);

/* Call segment_clean(), but less often the more segments it found last time. Otherwise opening N
 * buffers would take time proportional to N squared. */
void segment_clean_if_due(const char *living_server_id);

#endif
