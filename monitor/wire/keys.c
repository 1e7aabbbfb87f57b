/* keys.c: see keys.h. */
#include "keys.h"

#include <errno.h>
#include <fnmatch.h>
#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "endpoint.h"

static const char blanks[] = " \t\r\n";
static const char *const rights[KEY_RIGHTS] = { "use=", "see=", "evict=" };

static bool copy_key(char to[KEY_TEXT_BYTES], const char *word)
{
	if (word == NULL || strlen(word) != KEY_TEXT_BYTES - 1)
		return false;
	strcpy(to, word);
	return true;
}

/* One word behind a client's name; false: it is no right. ENOMEM looks the same, and is told as
 * such. */
static bool take_right(struct key_client *client, const char *word)
{
	if (strcmp(word, "stop") == 0) {
		client->may_stop = true;
		return true;
	}
	for (int i = 0; i < KEY_RIGHTS; i++)
		if (strncmp(word, rights[i], strlen(rights[i])) == 0) {
			free(client->patterns[i]);
			client->patterns[i] = strdup(word + strlen(rights[i]));
			return client->patterns[i] != NULL;
		}
	return false;
}

/* The number of the user or the group ${name}; -1: there is none. */
static int64_t number_of(bool is_group, const char *name)
{
	const struct passwd *user = is_group ? NULL : getpwnam(name);
	const struct group *group = is_group ? getgrnam(name) : NULL;

	if (is_group)
		return group == NULL ? -1 : (int64_t)group->gr_gid;
	return user == NULL ? -1 : (int64_t)user->pw_uid;
}

/* Who is meant, by what stands behind ${kind}: NULL, or what is wrong with it. */
static const char *read_who(struct key_client *client, const char *kind, char **rest)
{
	const bool has_key = strcmp(kind, "client") == 0;
	const char *key = has_key ? strtok_r(NULL, blanks, rest) : NULL;
	const char *name = strtok_r(NULL, blanks, rest);
	int64_t number;

	if (has_key && !copy_key(client->key, key))
		return "the client key must be 40 characters long";
	if (name == NULL || strlen(name) >= sizeof(client->name))
		return "the name is missing or longer than 63 characters";
	strcpy(client->name, name);
	if (has_key)
		return NULL;
	number = number_of(kind[0] == 'g', name);
	snprintf(client->key, sizeof(client->key), "%s:%" PRId64, kind, number);
	return number < 0 ? "no such user or group on this machine" : NULL;
}

/* A line that begins with ${kind}: NULL, or what is wrong with it. */
static const char *read_client(struct keys *keys, const char *kind, char **rest)
{
	struct key_client *client = calloc(1, sizeof(*client));
	const char *word, *fault;
	bool limited = false;

	if (client == NULL)
		return strerror(ENOMEM);
	client->next = keys->clients;
	keys->clients = client;
	fault = read_who(client, kind, rest);
	if (fault != NULL)
		return fault;
	keys->names_users = keys->names_users || strcmp(kind, "client") != 0;
	for (; (word = strtok_r(NULL, blanks, rest)) != NULL; limited = true)
		if (!take_right(client, word))
			return "invalid permission; expected use=PATTERN, see=PATTERN, "
			       "evict=PATTERN or stop";
	if (!limited && !(take_right(client, "use=*") && take_right(client, "see=*")))
		return strerror(ENOMEM);
	return NULL;
}

static const char *read_line(struct keys *keys, char *line)
{
	char *rest;
	const char *word = strtok_r(line, blanks, &rest);

	if (word == NULL || word[0] == '#')
		return NULL;
	if (strcmp(word, "client") == 0 || strcmp(word, "user") == 0 || strcmp(word, "group") == 0)
		return read_client(keys, word, &rest);
	if (strcmp(word, "secret") == 0 || strcmp(word, "server") == 0)
		return copy_key(word[2] == 'c' ? keys->secret : keys->server,
		                strtok_r(NULL, blanks, &rest))
		           ? NULL
		           : "the key must be 40 characters long";
	return "the line must begin with secret, server, client, user, group or #";
}

const char *dmonitor_keys_of(char *endpoint, const char *list)
{
	const char *path = endpoint_cut_keys(endpoint);

	if (path == NULL || path[0] != '\0')
		return path;
	path = list == NULL ? NULL : endpoint_shared_keys(list);
	return path != NULL ? path : getenv("DMONITOR_KEYS");
}

int dmonitor_keys_read_list(const char *path, struct keys *keys, char fault[KEY_FAULT_BYTES])
{
	FILE *file = fopen(path, "re");
	const char *wrong = NULL;
	struct stat status;
	char *line = NULL;
	size_t room = 0, number = 0;

	*keys = (struct keys){ .clients = NULL };
	if (file == NULL) {
		const int error = errno;

		snprintf(fault, KEY_FAULT_BYTES, "%s: %s", path, strerror(error));
		return error;
	}
	if (fstat(fileno(file), &status) == 0 && (status.st_mode & 07) != 0) {
		snprintf(fault, KEY_FAULT_BYTES,
		         "key file %s is accessible to all users; run chmod 600 %s", path, path);
		fclose(file);
		return EACCES;
	}
	while (wrong == NULL && getline(&line, &room, file) >= 0) {
		number++;
		wrong = read_line(keys, line);
	}
	free(line);
	fclose(file);
	if (wrong == NULL)
		return 0;
	snprintf(fault, KEY_FAULT_BYTES, "%s, line %zu: %s", path, number, wrong);
	dmonitor_keys_fini(keys);
	return EINVAL;
}

int dmonitor_keys_read(const char *path, struct keys *keys, char fault[KEY_FAULT_BYTES])
{
	const int result = dmonitor_keys_read_list(path, keys, fault);

	if (result != 0 || keys->secret[0] != '\0')
		return result;
	snprintf(fault, KEY_FAULT_BYTES,
	         "key file %s has no secret key (a line that begins with \"secret\")", path);
	dmonitor_keys_fini(keys);
	return EINVAL;
}

void dmonitor_keys_fini(struct keys *keys)
{
	struct key_client *client = keys->clients;

	while (client != NULL) {
		struct key_client *next = client->next;

		for (int i = 0; i < KEY_RIGHTS; i++)
			free(client->patterns[i]);
		free(client);
		client = next;
	}
	*keys = (struct keys){ .clients = NULL };
}

static const struct key_client *find(const struct keys *keys, const char *key, size_t length)
{
	const struct key_client *client = keys->clients;

	while (client != NULL &&
	       (strlen(client->key) != length || memcmp(client->key, key, length) != 0))
		client = client->next;
	return client;
}

const struct key_client *dmonitor_keys_find(const struct keys *keys, const char *key)
{
	const size_t length = strcspn(key, " ");
	const struct key_client *client = find(keys, key, length);

	return client == NULL && key[length] == ' '
	           ? find(keys, key + length + 1, strlen(key + length + 1))
	           : client;
}

bool dmonitor_keys_concern(const struct keys *keys, const char *key)
{
	return key[0] != '\0' && (keys->names_users || strchr(key, ' ') == NULL);
}

bool dmonitor_key_client_may(const struct key_client *client, enum key_right right,
                             const char *monitor)
{
	char pattern[256];
	const char *at = client->patterns[right];

	while (at != NULL && *at != '\0') {
		const size_t length = strcspn(at, ",");

		snprintf(pattern, sizeof(pattern), "%.*s", (int)length, at);
		if (monitor == NULL ? strcmp(pattern, "*") == 0 : fnmatch(pattern, monitor, 0) == 0)
			return true;
		at += length + (at[length] == ',');
	}
	return false;
}
