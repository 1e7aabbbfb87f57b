/*
 * keys.h: key files for curve+, tls+ and ipc endpoints. A word that begins with # starts a
 * comment, except where a NAME is expected; a # within a word, as in a key, does not. The lines
 * are:
 *
 *     secret KEY                     the secret key of the file's owner
 *     server KEY                     in a client's file: the public key of its server
 *     client KEY NAME [RIGHT...]     in a server's file: a CURVE client and its permissions
 *     cert NAME [RIGHT...]           a TLS client whose certificate has this name
 *     user NAME [RIGHT...]           an ipc:// client that runs as this user
 *     group NAME [RIGHT...]          or in this group; without such lines, only the server's
 *                                    user and root
 *
 * Rights are stop, use=PATTERN, put=PATTERN, see=PATTERN and evict=PATTERN. A PATTERN is a
 * comma-separated list of shell wildcard patterns. A line without rights gets use=* and see=*.
 */
#ifndef DMONITOR_KEYS_H
#define DMONITOR_KEYS_H

#include <stddef.h>
#include <stdint.h>

#include <uthash.h>

enum { KEY_TEXT_BYTES = 41, KEY_NAME_BYTES = 64, KEY_PATTERN_BYTES = 256, KEY_FAULT_BYTES = 512 };
enum { KEY_CERT_NAME_BYTES = 256 }; /* a DNS name or URI */

enum key_right { KEY_USE, KEY_SEE, KEY_EVICT, KEY_PUT, KEY_RIGHTS };

struct key_client {
	struct key_client *next;
	char key[KEY_TEXT_BYTES]; /* a CURVE key, user:NUMBER, group:NUMBER or _cert:DIGEST */
	char name[KEY_CERT_NAME_BYTES];
	char *patterns[KEY_RIGHTS]; /* comma-separated wildcards for each permission, or NULL */
	bool may_stop;
	bool has_key;       /* from a "client" line of the key file */
	bool has_cert;      /* from a "cert" line */
	bool is_limited;    /* the line lists permissions */
	bool seems_limited; /* it lists none, but its comment or name looks like one */
	size_t line;
	struct {
		size_t begin, key, name_end, rights_end, end;
	} at; /* offsets in the file's text, for editing the line */
	UT_hash_handle hh;
};

struct keys {
	char secret[KEY_TEXT_BYTES]; /* "": the file has no such line */
	char server[KEY_TEXT_BYTES];
	struct key_client *clients; /* one for each line, the last line first */
	struct key_client *by_key;
	const struct key_client *unterminated; /* the last line, if it lacks a newline, or NULL */
	bool names_users; /* ipc clients must be listed; a reload never clears this */
};

/* Cut ?keys=FILE off ${endpoint}, and return FILE. The default is the file of the last endpoint in
 * ${list}, which may be NULL, and then $DMONITOR_KEYS. Returns NULL if none is needed or named. */
const char *dmonitor_keys_of(char *endpoint, const char *list);

/* The next four functions return 0, or an errno value with the file, line and cause in ${fault}.
 * A message never contains a secret key. */

/* Read a client's key file, which must have a secret and a server line. */
int dmonitor_keys_read(const char *path, struct keys *keys, char fault[KEY_FAULT_BYTES]);

/* Read a server's key file. The "secret" line is optional, as ipc:// needs none. With ${reload},
 * refuse a pipe, because reading it again would block the server or return nothing. */
int dmonitor_keys_read_list(const char *path, bool reload, struct keys *keys,
                            char fault[KEY_FAULT_BYTES]);

/* Read the open key file ${path} into *${text}, which ends with an added NUL and which the caller
 * frees. Refuses a file that all users can access. */
int dmonitor_keys_load(int descriptor, const char *path, char **text, size_t *size_bytes,
                       char fault[KEY_FAULT_BYTES]);

/* Parse the ${text} of a key file. If ${path} is NULL, ${fault} names no file and line. */
int dmonitor_keys_parse(const char *text, size_t size_bytes, const char *path, struct keys *keys,
                        char fault[KEY_FAULT_BYTES]);

void dmonitor_keys_fini(struct keys *keys);

/* Find the line for ${key}: a CURVE key, a TLS client's key or, for an ipc client, "user:NUMBER
 * group:NUMBER". Returns NULL if the client is not listed. */
const struct key_client *dmonitor_keys_find(const struct keys *keys, const char *key);

/* For the certificate ${name}: compute its lookup ${key}; or find its "cert" line (NULL: none). */
void dmonitor_keys_of_cert(const char *name, size_t length, char key[KEY_TEXT_BYTES]);
const struct key_client *dmonitor_keys_find_cert(const struct keys *keys, const char *name,
                                                 size_t length);

/* Compute the lookup ${key} of a TLS client from a ${digest} of its certificate's names, for a
 * server without a key file. dmonitor_keys_find() gives such a key the default permissions. */
void dmonitor_keys_of_subject(uint64_t digest, char key[KEY_TEXT_BYTES]);

bool dmonitor_keys_is_tls(const char *key);

/* Whether the key file applies to a client with ${key}, which is "" if it is unauthenticated. */
bool dmonitor_keys_concern(const struct keys *keys, const char *key);

/* Whether ${client} has ${right} for ${monitor}, or for all monitors if that is NULL. */
bool dmonitor_key_client_may(const struct key_client *client, enum key_right right,
                             const char *monitor);

#endif
