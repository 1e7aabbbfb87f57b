/* segment.c: which shared memory segment belongs to which buffer, and which to nobody any more. */
#include "segment.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/fnv.h"
#include "server_liveness.h"

#define SEGMENT_FOLDER "/dev/shm"
#define SEGMENT_PREFIX "bounded_buffer-"

/* On average, segment_clean_if_due() inspects at most this many of the server's segments. */
enum { SEGMENTS_PER_CALL = 16 };

void segment_name(const char *server_id, const char *buffer_name, char name[SEGMENT_NAME_BYTES])
{
	snprintf(name, SEGMENT_NAME_BYTES, "/" SEGMENT_PREFIX "%016" PRIx64,
	         digest_text(digest_text(DIGEST_START, server_id), buffer_name));
}

int segment_identify(struct segment_identity *identity, const char *server_id,
                     const char *buffer_name)
{
	if (server_id[0] == '\0')
		return EINVAL;
	if (strlen(server_id) >= sizeof(identity->server_id) ||
	    strlen(buffer_name) >= sizeof(identity->buffer_name))
		return ENAMETOOLONG;
	strcpy(identity->server_id, server_id);
	strcpy(identity->buffer_name, buffer_name);
	return 0;
}

bool segment_is(const struct segment_identity *identity, const char *server_id,
                const char *buffer_name)
{
	return strncmp(identity->server_id, server_id, sizeof(identity->server_id)) == 0 &&
	       strncmp(identity->buffer_name, buffer_name, sizeof(identity->buffer_name)) == 0;
}

void segment_vouch(struct segment_identity *identity)
{
	if (server_is_gone(identity->server_id))
		identity->server_lived_unseen = 1;
}

bool segment_claim(int fd)
{
	return flock(fd, LOCK_EX | LOCK_NB) == 0;
}

bool segment_linked(int fd)
{
	struct stat status;

	return fstat(fd, &status) == 0 && status.st_nlink > 0;
}

static bool is_of_server(int fd, const char *server_id)
{
	struct segment_identity identity;

	return pread(fd, &identity, sizeof(identity), 0) == (ssize_t)sizeof(identity) &&
	       identity.server_id[0] != '\0' &&
	       strncmp(identity.server_id, server_id, sizeof(identity.server_id)) == 0;
}

/* Whether the segment open as ${fd} is of no use to anyone, if nobody uses it: it was left half
 * made, or its server is gone. */
static bool is_left_over(int fd, const char *living_server_id)
{
	struct segment_identity identity;
	const ssize_t length = pread(fd, &identity, sizeof(identity), 0);

	if (length == -1)
		return false;
	if (length < (ssize_t)sizeof(identity) || identity.server_id[0] == '\0')
		return true;
	identity.server_id[sizeof(identity.server_id) - 1] = '\0';
	return !identity.server_lived_unseen && strcmp(identity.server_id, living_server_id) != 0 &&
	       server_is_gone(identity.server_id);
}

size_t segment_clean(const char *living_server_id)
{
	size_t living = 0;
	char name[NAME_MAX + 2];
	const struct dirent *entry;
	DIR *folder;

	if ((folder = opendir(SEGMENT_FOLDER)) == NULL)
		return 0;
	while ((entry = readdir(folder)) != NULL) {
		int fd;

		if (strncmp(entry->d_name, SEGMENT_PREFIX, strlen(SEGMENT_PREFIX)) != 0)
			continue;
		snprintf(name, sizeof(name), "/%s", entry->d_name);
		if ((fd = shm_open(name, O_RDONLY, 0)) == -1)
			continue;
		/* That nobody uses it says something only of what it is now: its maker may just
		 * have finished, and gone. */
		if (is_of_server(fd, living_server_id))
			living++;
		else if (is_left_over(fd, living_server_id) && segment_claim(fd) &&
		         segment_linked(fd) && is_left_over(fd, living_server_id))
			shm_unlink(name);
		close(fd);
	}
	closedir(folder);
	return living;
}

void segment_clean_if_due(const char *living_server_id)
{
	static atomic_long calls_to_skip;

	if (atomic_fetch_sub(&calls_to_skip, 1) <= 0)
		calls_to_skip = (long)(segment_clean(living_server_id) / SEGMENTS_PER_CALL);
}
