/* command_keygen.c: keys for encrypted endpoints: a server's file with who may connect, and a
 * client's. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zmq.h>

#include "../wire/keys.h"
#include "commands.h"

static int fail(const char *path)
{
	fprintf(stderr, "dmonitor: %s: %s\n", path, strerror(errno));
	return EXIT_NO;
}

/* Open the server's file, and make it, with its secret, if it is not there. */
static FILE *open_list(const char *path)
{
	const int descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
	FILE *list = descriptor < 0 ? NULL : fdopen(descriptor, "a");
	char public_key[KEY_TEXT_BYTES], secret[KEY_TEXT_BYTES];
	struct stat status;

	if (list == NULL || fstat(descriptor, &status) != 0)
		return NULL;
	if (status.st_size == 0 && zmq_curve_keypair(public_key, secret) == 0)
		fprintf(list,
		        "# Server key file: the secret key and the authorised clients. Public key: "
		        "%s\nsecret %s\n",
		        public_key, secret);
	return fflush(list) == 0 ? list : NULL;
}

/* Put ${line} behind the list; what makes it a wrong one is told, and taken away again. */
static int add_line(FILE *list, const char *path, const char *text, struct keys *keys)
{
	const off_t before = lseek(fileno(list), 0, SEEK_END);
	char fault[KEY_FAULT_BYTES];

	if (fputs(text, list) < 0 || fflush(list) != 0)
		return fail(path);
	if (dmonitor_keys_read(path, keys, fault) == 0)
		return 0;
	fprintf(stderr, "dmonitor: %s\n", fault);
	return ftruncate(fileno(list), before) == 0 ? EXIT_BAD_USAGE : fail(path);
}

/* Make the client's own file, NAME.keys, here, for its owner alone. */
static FILE *make_own(const char *path)
{
	const int descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	return descriptor < 0 ? NULL : fdopen(descriptor, "w");
}

static int write_own(FILE *file, const char *path, const char *name, const char *server,
                     const char *secret)
{
	fprintf(file,
	        "# Client key file for curve+tcp://HOST:PORT?keys=FILE. Keep it private.\nserver "
	        "%s\nsecret %s\n",
	        server, secret);
	if (fclose(file) != 0)
		return fail(path);
	printf("Authorised client %s and saved its keys in %s. Send SIGHUP to a running server to "
	       "reload its key file.\n",
	       name, path);
	return 0;
}

/* Let in who is named behind the list's name, with the rights behind that. */
static int add_client(FILE *list, const struct command_line *line)
{
	char public_key[KEY_TEXT_BYTES], secret[KEY_TEXT_BYTES], server[KEY_TEXT_BYTES], text[1024];
	char path[KEY_NAME_BYTES + 8];
	size_t length;
	FILE *own;
	struct keys keys;
	int status;

	if (strchr(line->words[1], '/') != NULL || strlen(line->words[1]) >= KEY_NAME_BYTES) {
		fprintf(
		    stderr,
		    "dmonitor: a client name must not contain / or be longer than %d characters\n",
		    KEY_NAME_BYTES - 1);
		return EXIT_BAD_USAGE;
	}
	zmq_curve_keypair(public_key, secret);
	length = (size_t)snprintf(text, sizeof(text), "client %s", public_key);
	for (int i = 1; i < line->count && length < sizeof(text); i++)
		length +=
		    (size_t)snprintf(text + length, sizeof(text) - length, " %s", line->words[i]);
	if (length + 1 >= sizeof(text)) {
		fprintf(stderr,
		        "dmonitor: the permissions are too long for one line of the key file\n");
		return EXIT_BAD_USAGE;
	}
	strcpy(text + length, "\n");
	/* First, so that nobody is on the list who has no keys. */
	snprintf(path, sizeof(path), "%s.keys", line->words[1]);
	own = make_own(path);
	if (own == NULL)
		return fail(path);
	status = add_line(list, line->words[0], text, &keys);
	if (status != 0) {
		fclose(own);
		unlink(path);
		return status;
	}
	zmq_curve_public(server, keys.secret);
	dmonitor_keys_fini(&keys);
	return write_own(own, path, line->words[1], server, secret);
}

int command_keygen(const struct command_line *line)
{
	FILE *list = open_list(line->words[0]);
	int status = 0;

	if (list == NULL)
		return fail(line->words[0]);
	if (line->count > 1)
		status = add_client(list, line);
	fclose(list);
	return status;
}
