/* monitor_keys.c: creates encryption keys for runs. The server and workers share one key pair. */
#include "monitor_keys.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <zmq.h>

#include "monitor/keys/keys.h"
#include "monitor/base/child.h"
#include "monitor/base/sentence.h"

#define VARIABLE "DMONITOR_KEYS"

enum { PATH_BYTES = 64 };

static char public_key[KEY_TEXT_BYTES], secret[KEY_TEXT_BYTES];
static char own_path[PATH_BYTES]; /* the generated key file; "" until it exists */
static char *users_path;          /* the user's original value of VARIABLE; NULL if it was unset */
static bool replaced;

/* Create a file without a name, which children find at ${path}, and which disappears with this
 * process. Returns its descriptor, or -1 with errno. */
static int create_private(char path[PATH_BYTES])
{
	const int descriptor = memfd_create("keys", MFD_CLOEXEC);
	if (descriptor < 0)
		return -1;
	(void)fchmod(descriptor, 0600); /* the server refuses a key that other users can read */
	snprintf(path, PATH_BYTES, "/proc/%d/fd/%d", getpid(), descriptor);
	return descriptor;
}

/* Create the key file from ${text}, and authorise the server's own key pair as a client. */
static int write_keys(const char *text)
{
	const int descriptor = create_private(own_path);
	if (descriptor < 0)
		return errno;
	dprintf(descriptor, "%s\nserver %s\nclient %s performance_test\n", text, public_key,
	        public_key);
	return 0;
}

int monitor_keys_make(void)
{
	if (own_path[0] == '\0') {
		char line[sizeof("secret ") + KEY_TEXT_BYTES];
		if (zmq_curve_keypair(public_key, secret) != 0)
			return errno;
		snprintf(line, sizeof(line), "secret %s", secret);
		int failure = write_keys(line);
		if (failure != 0)
			return failure;
	}
	const char *path = replaced ? NULL : getenv(VARIABLE);
	if (path != NULL && (users_path = strdup(path)) == NULL)
		return ENOMEM;
	replaced = true;
	return setenv(VARIABLE, own_path, 1) == 0 ? 0 : errno;
}

void monitor_keys_restore(void)
{
	if (users_path != NULL)
		setenv(VARIABLE, users_path, 1);
	else if (replaced)
		unsetenv(VARIABLE);
	free(users_path);
	users_path = NULL;
	replaced = false;
}

int monitor_keys_adopt(const char *path, char error[KEYS_SENTENCE_BYTES])
{
	char fault[KEY_FAULT_BYTES];
	struct keys keys = { .clients = NULL };
	char *text = NULL;
	size_t size_bytes;
	if (own_path[0] != '\0')
		return 0; /* already done for an earlier suite */
	const int descriptor = open(path, O_RDONLY | O_CLOEXEC);
	if (descriptor < 0)
		return sentence(error, KEYS_SENTENCE_BYTES,
		                "--bind: cannot open the key file %s: %s", path, strerror(errno));
	int failure = dmonitor_keys_load(descriptor, path, &text, &size_bytes, fault);
	close(descriptor);
	if (failure == 0)
		failure = dmonitor_keys_parse(text, size_bytes, path, &keys, fault);
	memcpy(secret, keys.secret, sizeof(secret));
	if (failure == 0 && (secret[0] == '\0' || keys.server[0] != '\0' ||
	                     zmq_curve_public(public_key, secret) != 0))
		failure = sentence(
		    fault, sizeof(fault),
		    "%s is not a server's key file; create one with `dmonitor keygen FILE`", path);
	if (failure == 0 && (failure = write_keys(text)) != 0)
		sentence(fault, sizeof(fault), "cannot copy %s: %s", path, strerror(failure));
	dmonitor_keys_fini(&keys);
	free(text);
	return failure == 0 ? 0 : sentence(error, KEYS_SENTENCE_BYTES, "--bind: %s", fault);
}

/* Write a new key and its certificate to one private file. The user's openssl.cnf is not read. */
static int create_certificate(char path[PATH_BYTES], char error[KEYS_SENTENCE_BYTES])
{
	/* clang-format off */
	static const char *const arguments[] = {
		"openssl", "req", "-x509", "-config", "/dev/null", "-days", "365", "-nodes",
		"-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-keyout", "-",
		"-subj", "/CN=performance_test",
		"-addext", "subjectAltName=IP:127.0.0.1,IP:::1,DNS:localhost", NULL
	};
	/* clang-format on */
	char *output;
	const int status =
	    child_capture(&(struct child_program){ .arguments = arguments }, true, &output);
	const int descriptor = status == 0 ? create_private(path) : -1;
	const char *cause = NULL;
	if (status > 0)
		cause = WEXITSTATUS(status) == CHILD_NOT_STARTED
		            ? "the openssl command is not installed (package openssl)"
		            : output + strspn(output, "-\n");
	else if (descriptor < 0 || dprintf(descriptor, "%s", output) < 0)
		cause = strerror(errno);
	if (cause != NULL) {
		sentence(error, KEYS_SENTENCE_BYTES,
		         "cannot create a certificate for link = tls: %.*s",
		         (int)strcspn(cause, "\n"), cause);
		path[0] = '\0';
	}
	free(output);
	return cause != NULL ? EINVAL : 0;
}

int monitor_keys_certify(char *endpoint, size_t room_bytes, char error[KEYS_SENTENCE_BYTES])
{
	static char path[PATH_BYTES];
	if (path[0] == '\0' && create_certificate(path, error) != 0)
		return EINVAL;
	sentence_append(endpoint, room_bytes, "?ca=%s&cert=%s&key=%s", path, path, path);
	return 0;
}
