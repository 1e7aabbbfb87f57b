/* server_state.c: the file by which tokens rise over every restart. */
#include "server_state.h"
#include "monitor/base/files.h"
#include "monitor/base/fnv.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* The whole file: one line for people too, with a sum that tells when it was torn or edited. */
static const char line_begin[] = "monitor_server state 1: tokens are reserved up to ";
enum { LINE_BYTES = 93 };

/* How often, in parts of a block, to try again before the tokens are used up. */
enum { TRIES = 8 };

struct server_state {
	char *path;
	char temporary[PATH_MAX]; /* beside it */
	int lock;                 /* its descriptor */
	uint64_t block;
	uint64_t first;
	uint64_t reserved; /* up to this one */
	uint64_t next_try; /* the token at which more are reserved */
};

/* FNV-1a, over the number that counts. */
static uint64_t sum_of(uint64_t reserved)
{
	const uint64_t bytes = htole64(reserved);

	return digest_bytes(DIGEST_START, &bytes, sizeof(bytes));
}

static void write_line(uint64_t reserved, char *line)
{
	snprintf(line, LINE_BYTES + 1, "%s%020" PRIu64 ", sum %016" PRIx64 "\n", line_begin,
	         reserved, sum_of(reserved));
}

/* Write all of ${line} to a new file and sync it. */
static int write_temporary(const struct server_state *state, const char *line)
{
	const int file =
	    open(state->temporary, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);
	int result = 0;

	if (file < 0)
		return errno;
	errno = ENOSPC; /* of a write that is too short */
	if (write(file, line, LINE_BYTES) != LINE_BYTES || fsync(file) != 0)
		result = errno;
	if (close(file) != 0 && result == 0)
		result = errno;
	return result;
}

/* The name is on disk once its folder is. */
static int sync_folder(const struct server_state *state)
{
	char path[PATH_MAX];

	return files_sync_folder(dirname(strcpy(path, state->path)));
}

static int reserve(struct server_state *state, uint64_t reserved)
{
	char line[LINE_BYTES + 1];
	int result;

	write_line(reserved, line);
	result = write_temporary(state, line);
	if (result == 0 && rename(state->temporary, state->path) != 0)
		result = errno;
	if (result != 0) {
		unlink(state->temporary);
		return result;
	}
	result = sync_folder(state);
	if (result != 0)
		return result;
	state->reserved = reserved;
	state->next_try = reserved - state->block / 2;
	return 0;
}

int server_state_read(const char *path, uint64_t *reserved, char *sentence)
{
	/* One more than there may be. A pipe must not hold up the start. */
	char line[LINE_BYTES + 2] = "", expected[LINE_BYTES + 1];
	const int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct stat status;
	ssize_t size;

	if (file < 0 && errno == ENOENT)
		return ENOENT;
	if (file < 0)
		return server_say(sentence, errno,
		                  "cannot read state file %s: %s; give this user read access", path,
		                  strerror(errno));
	if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
		close(file);
		return server_say(sentence, EINVAL,
		                  "%s is not a regular file; choose a different --state", path);
	}
	size = read(file, line, LINE_BYTES + 1);
	close(file);
	if (size < 0)
		return server_say(sentence, EIO, "cannot read state file %s: I/O error", path);
	*reserved = size == LINE_BYTES ? strtoull(line + strlen(line_begin), NULL, 10) : 0;
	write_line(*reserved, expected);
	if (size == LINE_BYTES && strcmp(line, expected) == 0)
		return 0;
	if (size > 0 && strncmp(line, line_begin, strlen("monitor_server state 1:")) != 0)
		return server_say(sentence, EINVAL,
		                  "%s is not a state file that this monitor_server can read; "
		                  "choose a different --state, or remove the file if it is a "
		                  "damaged state file and the clock is right",
		                  path);
	return server_say(sentence, EINVAL,
	                  "state file %s is corrupt; restore it from a backup, or remove it to "
	                  "restart fencing tokens from the wall clock (safe only if the time in "
	                  "nanoseconds exceeds every token issued so far)",
	                  path);
}

/* The lock is a file of its own, since the state file is replaced by each reservation. */
static int take_lock(struct server_state *state, char *sentence)
{
	char name[PATH_MAX];

	snprintf(name, sizeof(name), "%s.lock", state->path);
	state->lock = open(name, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (state->lock < 0)
		return server_say(sentence, errno,
		                  "cannot create lock file %s: %s; choose a --state file in a "
		                  "directory that this user can write to",
		                  name, strerror(errno));
	if (flock(state->lock, LOCK_EX | LOCK_NB) != 0)
		return server_say(sentence, errno,
		                  "state file %s is in use by another server; choose a different "
		                  "--state or stop that server",
		                  state->path);
	return 0;
}

/* Where links lead, so that two names of one file meet in one lock. */
static int name_files(struct server_state *state, const char *path, char *sentence)
{
	state->path = realpath(path, NULL);
	if (state->path == NULL && errno == ENOENT)
		state->path = strdup(path);
	if (state->path == NULL)
		return server_say(sentence, errno, "cannot use state file %s: %s", path,
		                  strerror(errno));
	if (strlen(state->path) + strlen(".lock") >= PATH_MAX)
		return server_say(sentence, ENAMETOOLONG, "the path of the state file is too long");
	snprintf(state->temporary, PATH_MAX, "%s.new", state->path);
	return 0;
}

static int begin(struct server_state *state, const char *path, uint64_t fresh, char *sentence)
{
	int result = name_files(state, path, sentence);

	if (result == 0)
		result = take_lock(state, sentence);
	if (result != 0)
		return result;
	result = server_state_read(state->path, &state->first, sentence);
	if (result != 0 && result != ENOENT)
		return result;
	if (state->first < fresh)
		state->first = fresh;
	if (state->first > UINT64_MAX - state->block)
		return server_say(sentence, ERANGE, "state file %s has run out of fencing tokens",
		                  state->path);
	result = reserve(state, state->first + state->block);
	if (result != 0)
		return server_say(sentence, result,
		                  "cannot write state file %s: %s; free some disk space or choose "
		                  "a different --state",
		                  state->path, strerror(result));
	return 0;
}

int server_state_open(const char *path, uint64_t block, uint64_t fresh, struct server_state **state,
                      char *sentence)
{
	struct server_state *made = calloc(1, sizeof(*made));
	int result;

	if (made == NULL)
		return server_say(sentence, ENOMEM, "out of memory");
	made->lock = -1;
	made->block = block;
	result = begin(made, path, fresh, sentence);
	if (result != 0) {
		server_state_close(&made);
		return result;
	}
	*state = made;
	return 0;
}

void server_state_close(struct server_state **state)
{
	struct server_state *freed = *state;

	if (freed == NULL)
		return;
	if (freed->lock >= 0)
		close(freed->lock);
	free(freed->path);
	free(freed);
	*state = NULL;
}

uint64_t server_state_first(const struct server_state *state)
{
	return state->first;
}

int server_state_cover(struct server_state *state, uint64_t token, char *sentence)
{
	uint64_t reserved;
	int result;

	if (token < state->next_try)
		return 0;
	if (token > UINT64_MAX - state->block)
		return server_say(sentence, ERANGE, "state file %s has run out of fencing tokens",
		                  state->path);
	reserved = (token > state->reserved ? token : state->reserved) + state->block;
	result = reserve(state, reserved);
	if (result == 0)
		return 0;
	state->next_try = token + state->block / TRIES;
	if (state->next_try > state->reserved)
		state->next_try = state->reserved + 1;
	if (token <= state->reserved)
		return 0;
	return server_say(sentence, result,
	                  "cannot reserve fencing tokens in %s: %s; exiting, because a restart "
	                  "could otherwise issue the same tokens again",
	                  state->path, strerror(result));
}
