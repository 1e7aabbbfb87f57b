/* command_keygen.c: creates a server's key file, and adds, replaces and revokes client keys. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zmq.h>

#include "monitor/keys/keys.h"
#include "commands.h"
#include "edited_file.h"

static const char reload_text[] = "Send SIGHUP to a running server to reload its key file.";

/* The server's key file. */
struct list {
	const char *path;
	struct edited_file file;
	char *text;
	struct keys keys;
};

struct client {
	const char *name;
	char public_key[KEY_TEXT_BYTES], secret[KEY_TEXT_BYTES];
	char path[KEY_NAME_BYTES + sizeof(".keys")];
	char *rights; /* the permissions, each preceded by a space */
};

static int fail(const char *path, int error)
{
	return report(EXIT_NO, "%s: %s", path,
	              error == ESPIPE ? "not a regular file" : strerror(error));
}

/* Append to the allocated *${text}, which may be NULL. */
__attribute__((format(printf, 2, 3))) static void add(char **text, const char *format, ...)
{
	char *part, *all;
	va_list values;

	va_start(values, format);
	if (vasprintf(&part, format, values) < 0 ||
	    asprintf(&all, "%s%s", *text == NULL ? "" : *text, part) < 0)
		exit(report(EXIT_NO, "out of memory"));
	va_end(values);
	free(part);
	free(*text);
	*text = all;
}

static int make_pair(char public_key[KEY_TEXT_BYTES], char secret[KEY_TEXT_BYTES])
{
	return zmq_curve_keypair(public_key, secret) == 0
	           ? 0
	           : report(EXIT_NO, "cannot generate a key: %s", zmq_strerror(errno));
}

static int make_client(const struct command_line *line, struct client *client)
{
	char fault[KEY_FAULT_BYTES], *text = NULL;
	struct keys keys;
	int status;

	client->name = line->words[1];
	if (client->name[0] == '\0' || strpbrk(client->name, "/ \t\r\n\f\v") != NULL ||
	    strlen(client->name) >= KEY_NAME_BYTES)
		return report(
		    EXIT_BAD_USAGE,
		    "invalid client name \"%s\": a name has 1 to %d characters and must not "
		    "contain / or white space",
		    client->name, KEY_NAME_BYTES - 1);
	snprintf(client->path, sizeof(client->path), "%s.keys", client->name);
	add(&client->rights, "%s", "");
	for (int i = 2; i < line->count; i++) {
		const char *word = line->words[i], *first = word + strspn(word, " \t\f\v");

		/* Reject empty words, comments and newlines, which end a key file's line. */
		if (*first == '\0' || *first == '#' || strpbrk(word, "\r\n") != NULL)
			return report(
			    EXIT_BAD_USAGE,
			    "invalid permission \"%s\"; expected use=PATTERN, put=PATTERN, "
			    "see=PATTERN, evict=PATTERN or stop",
			    word);
		add(&client->rights, " %s", word);
	}
	status = make_pair(client->public_key, client->secret);
	if (status != 0)
		return status;
	add(&text, "client %s %s%s", client->public_key, client->name, client->rights);
	if (dmonitor_keys_parse(text, strlen(text), NULL, &keys, fault) != 0)
		status = report(EXIT_BAD_USAGE, "%s", fault);
	dmonitor_keys_fini(&keys);
	free(text);
	return status;
}

/* Return the text of a client's key file. The client's public key goes in a # comment, because
 * only people read it. */
static char *client_text(const struct client *client, const struct list *list)
{
	char server[KEY_TEXT_BYTES], *text = NULL;

	zmq_curve_public(server, list->keys.secret);
	add(&text,
	    "# Client key file for curve+tcp://HOST:PORT?keys=FILE. Keep it private.\n"
	    "# Client's public key: %s\nserver %s\nsecret %s\n",
	    client->public_key, server, client->secret);
	return text;
}

static int open_list(struct list *list, int flags)
{
	const int error = edited_file_open(&list->file, list->path, flags);
	char fault[KEY_FAULT_BYTES];
	size_t size_bytes;

	if (error != 0)
		return fail(list->path, error);
	if (dmonitor_keys_load(list->file.descriptor, list->path, &list->text, &size_bytes,
	                       fault) != 0 ||
	    dmonitor_keys_parse(list->text, size_bytes, list->path, &list->keys, fault) != 0)
		return report(EXIT_BAD_USAGE, "%s", fault);
	if (list->keys.server[0] != '\0' && list->keys.clients == NULL)
		return report(EXIT_BAD_USAGE, "%s is a client's key file; specify the server's",
		              list->path);
	return 0;
}

static bool is_named(const struct key_client *client, const char *word)
{
	return client->has_key &&
	       (strcmp(client->name, word) == 0 || strcmp(client->key, word) == 0);
}

static const struct key_client *find(const struct key_client *at, const char *word)
{
	while (at != NULL && !is_named(at, word))
		at = at->next;
	return at;
}

static int unknown_client(const struct list *list, const char *name)
{
	return report(EXIT_NO,
	              "%s has no client \"%s\"; nothing was changed (edit cert, user and group "
	              "lines by hand)",
	              list->path, name);
}

/* Write the client's key file, and then append ${lines} to the server's. In this order, the server
 * never authorises a key that was not saved. */
static int append_lines(struct list *list, const struct client *client, const char *lines)
{
	char *text = client_text(client, list);
	struct edited_file own;
	int error = edited_file_open(&own, client->path, O_CREAT | O_EXCL), status = 0;

	if (error == EEXIST)
		status = report(EXIT_NO, "%s: File exists; %s", client->path,
		                find(list->keys.clients, client->name) != NULL
		                    ? "pass --replace to give the client a new key"
		                    : "remove it or choose another name");
	else if (error != 0 || (error = edited_file_append(&own, text)) != 0)
		status = fail(client->path, error);
	else if ((error = edited_file_append(&list->file, lines)) != 0) {
		status = fail(list->path, error);
		unlink(client->path);
	}
	edited_file_close(&own);
	free(text);
	return status;
}

/* Add the server's secret key if it is missing, and ${client} unless that is NULL. */
static int add_keys(struct list *list, const struct client *client)
{
	const char *newline = strstr(list->text, "\r\n") != NULL ? "\r\n" : "\n";
	const size_t length = strlen(list->text);
	char server[KEY_TEXT_BYTES] = "", *lines = NULL;
	int status = 0, error;

	if (list->keys.secret[0] == '\0' && make_pair(server, list->keys.secret) != 0)
		return EXIT_NO;
	add(&lines, "%s", length > 0 && list->text[length - 1] != '\n' ? newline : "");
	if (server[0] != '\0')
		add(&lines,
		    "# Server key file: the secret key and the authorised clients. Public key: "
		    "%s%ssecret %s%s",
		    server, newline, list->keys.secret, newline);
	if (client != NULL) {
		const struct key_client *earlier = find(list->keys.clients, client->name);

		add(&lines, "client %s %s%s", client->public_key, client->name, client->rights);
		/* If no permissions are given, copy those of the client's earlier key. */
		if (client->rights[0] == '\0' && earlier != NULL && earlier->is_limited)
			add(&lines, " %.*s",
			    (int)(earlier->at.rights_end - earlier->at.name_end - 1),
			    list->text + earlier->at.name_end + 1);
		add(&lines, "%s", newline);
		status = append_lines(list, client, lines);
	} else if (server[0] != '\0' && (error = edited_file_append(&list->file, lines)) != 0) {
		status = fail(list->path, error);
	}
	free(lines);
	if (status == 0 && server[0] != '\0' && length > 0)
		printf("Added a new server key to %s. Restart a running server to use it. Existing "
		       "client key files need this line:\nserver %s\n",
		       list->path, server);
	if (status != 0 || client == NULL)
		return status;
	if (length == 0)
		printf("Created the server key file %s. ", list->path);
	if (find(list->keys.clients, client->name) != NULL)
		report(0,
		       "warning: %s already lists a client %s, whose earlier key remains valid; "
		       "--revoke removes a key",
		       list->path, client->name);
	printf("Authorised client %s and saved its keys in %s. %s\n", client->name, client->path,
	       reload_text);
	return 0;
}

static void splice_text(struct list *list, size_t begin, size_t end, const char *replacement)
{
	char *text = NULL;

	add(&text, "%.*s%s%s", (int)begin, list->text, replacement, list->text + end);
	free(list->text);
	list->text = text;
}

static int save_list(struct list *list)
{
	int error = edited_file_prepare(&list->file, list->text);
	struct stat status;

	if (error != 0 || (error = edited_file_commit(&list->file)) != 0)
		return report(
		    EXIT_NO, "cannot replace %s: %s; %s", list->path, strerror(error),
		    error == EACCES || error == EPERM
		        ? "run keygen as root, or as the owner of the file and its directory"
		    : error == EBUSY ? "mount its directory instead of the file"
		                     : "nothing was changed");
	if (fstat(list->file.descriptor, &status) == 0 && status.st_nlink > 0)
		report(0, "warning: other hard links to %s still contain the old key", list->path);
	return 0;
}

static int revoke_keys(struct list *list, char *const *words, int count)
{
	for (int i = 0; i < count; i++)
		if (find(list->keys.clients, words[i]) == NULL)
			return unknown_client(list, words[i]);
	for (const struct key_client *at = list->keys.clients; at != NULL; at = at->next)
		for (int i = 0; i < count; i++)
			if (is_named(at, words[i])) {
				splice_text(list, at->at.begin, at->at.end, "");
				break;
			}
	if (save_list(list) != 0)
		return EXIT_NO;
	for (int i = 0; i < count; i++)
		printf("Revoked client %s. ", words[i]);
	puts(reload_text);
	return 0;
}

/* Return 0 if ${path} may be overwritten: it does not exist, or it holds the key ${old}. */
static int check_own_file(const char *path, const char *old)
{
	char fault[KEY_FAULT_BYTES], public_key[KEY_TEXT_BYTES] = "";
	struct keys keys;

	if (access(path, F_OK) != 0)
		return 0;
	if (dmonitor_keys_read(path, &keys, fault) != 0)
		return report(EXIT_NO, "will not overwrite %s: %s", path, fault);
	zmq_curve_public(public_key, keys.secret);
	dmonitor_keys_fini(&keys);
	if (strcmp(public_key, old) == 0)
		return 0;
	return report(EXIT_NO,
	              "%s does not hold the key that is being replaced; move it away first", path);
}

static int replace_key(struct list *list, const struct client *client)
{
	const struct key_client *old = find(list->keys.clients, client->name), *other;
	struct edited_file own;
	char *text;
	int status, error;

	if (old == NULL || strcmp(old->name, client->name) != 0)
		return unknown_client(list, client->name);
	if ((other = find(old->next, client->name)) != NULL)
		return report(
		    EXIT_NO,
		    "%s lists %s on lines %zu and %zu; remove one with --revoke and its public key",
		    list->path, client->name, other->line, old->line);
	if (list->keys.secret[0] == '\0')
		return report(EXIT_NO, "%s has no secret key; run dmonitor keygen %s first",
		              list->path, list->path);
	if (check_own_file(client->path, old->key) != 0)
		return EXIT_NO;
	memcpy(list->text + old->at.key, client->public_key, KEY_TEXT_BYTES - 1);
	if (client->rights[0] != '\0')
		splice_text(list, old->at.name_end, old->at.rights_end, client->rights);
	text = client_text(client, list);
	error = edited_file_open(&own, client->path, O_CREAT);
	if (error == 0)
		error = edited_file_prepare(&own, text);
	status = error != 0 ? fail(client->path, error) : save_list(list);
	if (status == 0 && (error = edited_file_commit(&own)) != 0)
		status =
		    report(EXIT_NO,
		           "revoked the old key, but cannot save the new one in %s: %s; repeat the "
		           "command in another directory",
		           client->path, strerror(error));
	if (status == 0)
		printf("Replaced the key of client %s and saved its keys in %s. %s\n", client->name,
		       client->path, reload_text);
	edited_file_close(&own);
	free(text);
	return status;
}

static int edit_list(const struct command_line *line, const struct client *client)
{
	struct list list = { .path = line->words[0] };
	int status = open_list(&list, line->replace || line->revoke ? 0 : O_CREAT);

	if (status == 0 && line->revoke)
		status = revoke_keys(&list, line->words + 1, line->count - 1);
	else if (status == 0 && line->replace)
		status = replace_key(&list, client);
	else if (status == 0)
		status = add_keys(&list, client->name == NULL ? NULL : client);
	dmonitor_keys_fini(&list.keys);
	free(list.text);
	edited_file_close(&list.file);
	return status;
}

int command_keygen(const struct command_line *line)
{
	struct client client = { .name = NULL };
	int status = 0;

	if (line->replace && line->revoke)
		return report(EXIT_BAD_USAGE, "--replace cannot be used with --revoke");
	if ((line->replace || line->revoke) && line->count < 2)
		return report(EXIT_BAD_USAGE, "--%s needs a client's name after the key file",
		              line->replace ? "replace" : "revoke");
	/* A write beyond the file size limit must fail and be undone, not end the process. */
	signal(SIGXFSZ, SIG_IGN);
	if (line->count > 1 && !line->revoke)
		status = make_client(line, &client);
	if (status == 0)
		status = edit_list(line, &client);
	free(client.rights);
	return status;
}
