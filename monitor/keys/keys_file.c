/* keys_file.c: reads a key file completely, or reports why it cannot. See keys.h. */
#include "keys.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/shell_quote.h"
#include "monitor/wire/bytes.h"

enum { MAX_MIB = 64, WRITER_MS = 3000 };

static int fail(int error, const char *path, char fault[KEY_FAULT_BYTES])
{
	struct stat status;
	const bool dangles = error == ENOENT && lstat(path, &status) == 0;

	snprintf(fault, KEY_FAULT_BYTES, "%s: %s", path,
	         dangles ? "the target of this symbolic link does not exist" : strerror(error));
	return error;
}

static int refuse(const char *path, const char *cause, char fault[KEY_FAULT_BYTES])
{
	snprintf(fault, KEY_FAULT_BYTES, "key file %s %s", path, cause);
	return EINVAL;
}

static int check_status(const struct stat *status, const char *path, char fault[KEY_FAULT_BYTES])
{
	char word[KEY_FAULT_BYTES];

	if (S_ISDIR(status->st_mode))
		return refuse(path, "is a directory; specify a file in it", fault);
	if (!S_ISREG(status->st_mode) && !S_ISFIFO(status->st_mode))
		return refuse(path, "is a device; specify a regular file or a pipe", fault);
	if ((status->st_mode & S_IRWXO) == 0)
		return 0;
	snprintf(fault, KEY_FAULT_BYTES,
	         "key file %s is accessible to all users (mode %04o); run chmod 600 %s, or mount "
	         "it with mode 0400 or 0440",
	         path, status->st_mode & ALLPERMS, dmonitor_shell_quote(path, word, sizeof(word)));
	return EACCES;
}

/* Read ${descriptor} to its end into ${text}, which the caller frees even after a failure. */
static int read_all(int descriptor, struct dmonitor_bytes *text)
{
	for (ssize_t count = 1; count != 0; text->end += count > 0 ? (size_t)count : 0) {
		if (text->end >= (size_t)MAX_MIB << 20)
			return EFBIG;
		if (!dmonitor_bytes_make_room(text, 4096))
			return ENOMEM;
		count = read(descriptor, text->bytes + text->end, text->room - text->end);
		if (count < 0 && errno != EINTR)
			return errno;
	}
	text->bytes[text->end] = '\0';
	return 0;
}

static bool has_changed(int descriptor, const struct stat *before)
{
	struct stat now;

	return fstat(descriptor, &now) != 0 || now.st_size != before->st_size ||
	       now.st_mtim.tv_sec != before->st_mtim.tv_sec ||
	       now.st_mtim.tv_nsec != before->st_mtim.tv_nsec;
}

int dmonitor_keys_load(int descriptor, const char *path, char **text, size_t *size_bytes,
                       char fault[KEY_FAULT_BYTES])
{
	struct stat status;
	struct dmonitor_bytes all = { .bytes = NULL };
	int result = fstat(descriptor, &status) == 0 ? check_status(&status, path, fault)
	                                             : fail(errno, path, fault);

	if (result != 0)
		return result;
	/* Wait for a named pipe's writer, because the pipe would otherwise appear empty. */
	if (S_ISFIFO(status.st_mode))
		while (poll(&(struct pollfd){ descriptor, POLLIN, 0 }, 1, WRITER_MS) < 0 &&
		       errno == EINTR)
			continue;
	fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) & ~O_NONBLOCK);
	result = read_all(descriptor, &all);
	if (result == EFBIG)
		snprintf(fault, KEY_FAULT_BYTES, "%s: %s; a key file must be smaller than %d MiB",
		         path, strerror(result), MAX_MIB);
	else if (result != 0)
		fail(result, path, fault);
	else if (S_ISFIFO(status.st_mode) && all.end == 0)
		result = refuse(path,
		                "is an empty pipe: no process writes to it, or it has already been "
		                "read; use a regular file",
		                fault);
	else if (S_ISREG(status.st_mode) && has_changed(descriptor, &status))
		result = refuse(path, "changed while it was being read; try again", fault);
	if (result != 0) {
		free(all.bytes);
		return result;
	}
	*text = (char *)all.bytes;
	*size_bytes = all.end;
	return 0;
}

int dmonitor_keys_read_list(const char *path, bool reload, struct keys *keys,
                            char fault[KEY_FAULT_BYTES])
{
	const int descriptor = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	struct stat status;
	char *text = NULL;
	size_t size_bytes = 0;
	int result;

	*keys = (struct keys){ .clients = NULL };
	if (descriptor < 0)
		return fail(errno, path, fault);
	if (reload && fstat(descriptor, &status) == 0 && S_ISFIFO(status.st_mode))
		result = refuse(path,
		                "is a pipe, which cannot be reloaded without restarting the server",
		                fault);
	else
		result = dmonitor_keys_load(descriptor, path, &text, &size_bytes, fault);
	close(descriptor);
	if (text != NULL)
		result = dmonitor_keys_parse(text, size_bytes, path, keys, fault);
	free(text);
	return result;
}

int dmonitor_keys_read(const char *path, struct keys *keys, char fault[KEY_FAULT_BYTES])
{
	int result = dmonitor_keys_read_list(path, false, keys, fault);

	if (result == 0 && keys->secret[0] == '\0')
		result =
		    refuse(path, "has no secret key (a line that begins with \"secret\")", fault);
	else if (result == 0 && keys->server[0] == '\0')
		result =
		    refuse(path,
		           "does not contain the server's public key (a line that begins with "
		           "\"server\"); a client needs the NAME.keys that dmonitor keygen wrote",
		           fault);
	if (result != 0)
		dmonitor_keys_fini(keys);
	return result;
}
