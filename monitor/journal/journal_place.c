/* journal_place.c: chooses the default journal's directory and name. */
#include "journal_place.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "monitor/base/files.h"
#include "monitor/base/fnv.h"
#include "monitor/transport/server_log.h"
#include "journal_file.h"

/* A directory must have this much space for a new journal. */
enum { NEEDED_BYTES = 1 << 20 };

struct place {
	char directory[PATH_MAX], journal[PATH_MAX];
	bool is_fallback; /* its parent is writable by all users */
};

bool journal_place_suits(const struct endpoint *endpoint)
{
	return endpoint->host[0] != '\0' ? endpoint->port != 0 : endpoint->path.sun_path[0] != '\0';
}

/* A socket's journal is named by its file, and by a digest of its real directory. */
static void name_journal(const struct endpoint *endpoint, char name[NAME_MAX])
{
	char path[sizeof(endpoint->path.sun_path)], real[PATH_MAX] = "";

	if (endpoint->host[0] != '\0') {
		snprintf(name, NAME_MAX, "port-%u", endpoint->port);
		return;
	}
	if (realpath(dirname(strcpy(path, endpoint->path.sun_path)), real) == NULL)
		real[0] = '\0';
	snprintf(name, NAME_MAX, "%s-%016" PRIx64, basename(strcpy(path, endpoint->path.sun_path)),
	         digest_bytes(DIGEST_START, real, strlen(real)));
}

/* The value of ${variable} if it is an absolute path, as the XDG specification requires. */
static const char *absolute(const char *variable)
{
	const char *value = getenv(variable);

	return value != NULL && value[0] == '/' ? value : NULL;
}

/* The directory is "" if the environment names none. */
static struct place preferred_place(const char *name)
{
	const char *service = absolute("STATE_DIRECTORY"), *state = absolute("XDG_STATE_HOME");
	const char *home = absolute("HOME");
	struct place place = {};
	struct stat status;

	/* systemd separates several state directories with colons. */
	if (service != NULL)
		snprintf(place.directory, PATH_MAX, "%.*s", (int)strcspn(service, ":"), service);
	else if (state != NULL)
		files_path(state, "dmonitor", place.directory);
	/* Under sudo -E, root must not create directories in another user's home. */
	else if (home != NULL && stat(home, &status) == 0 && status.st_uid == geteuid())
		files_path(home, ".local/state/dmonitor", place.directory);
	files_path(place.directory, service != NULL ? "journal" : name, place.journal);
	return place;
}

static struct place fallback_place(const char *name)
{
	struct place place = { .is_fallback = true };

	snprintf(place.directory, PATH_MAX, "/var/tmp/dmonitor-%u", geteuid());
	files_path(place.directory, name, place.journal);
	return place;
}

/* Why the existing directory of ${place} must not hold a journal, or NULL. */
static const char *find_danger(const struct place *place)
{
	struct stat status;

	if (!place->is_fallback)
		return journal_is_local(place->directory) ? NULL : "not on a local file system";
	if (lstat(place->directory, &status) != 0 || !S_ISDIR(status.st_mode) ||
	    status.st_uid != geteuid() || (status.st_mode & (S_IRWXG | S_IRWXO)) != 0)
		return "not a private directory of this user";
	return NULL;
}

static bool has_journal(const struct place *place)
{
	return place->directory[0] != '\0' && access(place->journal, F_OK) == 0 &&
	       find_danger(place) == NULL;
}

/* Writing a file is the only test that also detects a user's disk quota. */
static int try_to_write(const char *directory)
{
	char path[PATH_MAX];
	int file, result;

	files_path(directory, "probe-XXXXXX", path);
	file = mkostemp(path, O_CLOEXEC);
	if (file < 0)
		return errno;
	unlink(path);
	result = posix_fallocate(file, 0, NEEDED_BYTES);
	close(file);
	return result;
}

/* Create the directory of ${place}. Returns why it cannot take a new journal, or NULL. */
static const char *prepare(const struct place *place)
{
	if (place->directory[0] == '\0')
		return "not set to a directory that this user owns";
	const mode_t mask = umask(S_IRWXG | S_IRWXO);
	int result = files_make_folder(place->directory);

	umask(mask);
	const char *danger = result == 0 ? find_danger(place) : NULL;

	if (danger != NULL)
		return danger;
	if (result == 0)
		result = try_to_write(place->directory);
	return result == 0 ? NULL : strerror(result);
}

/* A server creates its file of tokens right after the journal, so it has used this one. SQLite
 * treats a file of one byte as empty too. */
static bool was_emptied(const struct place *place)
{
	char tokens[PATH_MAX + sizeof(".tokens")];
	struct stat status;

	snprintf(tokens, sizeof(tokens), "%s.tokens", place->journal);
	return stat(place->journal, &status) == 0 && status.st_size <= 1 &&
	       access(tokens, F_OK) == 0;
}

/* An existing journal comes first, wherever it is and even if its disk is full now. Starting with
 * an empty one elsewhere would lose its state. */
int journal_place_choose(const struct endpoint *endpoint, char **path, char *sentence)
{
	char name[NAME_MAX];

	name_journal(endpoint, name);
	const struct place preferred = preferred_place(name), fallback = fallback_place(name);
	const char *shown = preferred.directory[0] != '\0' ? preferred.directory : "$HOME";
	const struct place *chosen = &preferred;
	const char *fault = NULL, *last_fault = NULL;

	/* This happens after a start at which the preferred directory was not mounted. */
	if (has_journal(&preferred) && has_journal(&fallback))
		return server_say(sentence, EEXIST,
		                  "there are two journals, %s and %s; remove the one whose state "
		                  "you do not need",
		                  preferred.journal, fallback.journal);
	if (!has_journal(&preferred) && (has_journal(&fallback) || (fault = prepare(&preferred))))
		chosen = &fallback;
	if (fault != NULL)
		last_fault = prepare(&fallback);
	if (last_fault != NULL)
		return server_say(sentence, EACCES,
		                  "cannot keep a journal in %s (%s) or in %s (%s)", shown, fault,
		                  fallback.directory, last_fault);
	if (was_emptied(chosen))
		return server_say(sentence, EINVAL,
		                  "journal %s is an empty file; restore a backup, or remove it and "
		                  "its -log and -wal files",
		                  chosen->journal);
	if (fault != NULL)
		server_print(LOG_NOTES, "cannot keep the journal in %s: %s", shown, fault);
	*path = strdup(chosen->journal);
	return *path != NULL ? 0 : server_say(sentence, ENOMEM, "out of memory");
}
