/* origin.c: looks up a connection's address, key name and user, for display to operators. */
#include "origin.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "server.h"

/* Return the name of the local user ${uid}, or else the ID as text. This avoids getpwuid(3), which
 * could block the server on a directory service. */
static const char *user_name(uid_t uid)
{
	static char name[KEY_NAME_BYTES];
	static uid_t cached = (uid_t)-1;
	const struct passwd *user;
	FILE *users;

	if (uid == cached)
		return name;
	cached = uid;
	snprintf(name, sizeof(name), "%u", uid);
	users = fopen("/etc/passwd", "re");
	if (users == NULL)
		return name;
	do
		user = fgetpwent(users);
	while (user != NULL && user->pw_uid != uid);
	if (user != NULL)
		snprintf(name, sizeof(name), "%s", user->pw_name);
	fclose(users);
	return name;
}

/* Copy ${name} for use in JSON. If it is not a valid ID, control and non-ASCII bytes become '?'. */
static void copy_name(char to[KEY_NAME_BYTES], const char *name)
{
	const bool valid = dmonitor_id_valid(name) && strlen(name) < KEY_NAME_BYTES;

	for (const char *end = name + strnlen(name, KEY_NAME_BYTES - 1); name < end; name++)
		*to++ = (char)(valid || (signed char)*name >= ' ' ? *name : '?');
	*to = '\0';
}

void origin_find(void *context, dmonitor_peer peer, struct dmonitor_origin *origin)
{
	const struct server *server = context;
	const struct key_client *client;
	const char *key, *address = dmonitor_transport_address(server->transport, peer, &key);

	if (address == NULL)
		return;
	*origin = (struct dmonitor_origin){ .address = "" };
	snprintf(origin->address, sizeof(origin->address), "%s", address);
	/* Over ipc, the key is "user:NUMBER group:NUMBER". */
	if (strchr(key, ' ') != NULL)
		copy_name(origin->user, user_name((uid_t)strtoul(key + strlen("user:"), NULL, 10)));
	else if (server->keys.path == NULL && dmonitor_keys_is_tls(key))
		copy_name(origin->key_name,
		          dmonitor_transport_certificate(server->transport, peer));
	else if ((client = dmonitor_keys_find(&server->keys.list, key)) != NULL)
		copy_name(origin->key_name, client->name);
}
