/* server_process.c: a monitor_server of one's own, which lives no longer than who started it. */
#include "server_process.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "monitor/base/own_file.h"
#include "monitor/base/sentence.h"
#include "interrupt.h"
#include "temp_dir.h"
#include "process_tree.h"

#ifndef PREFIX
#define PREFIX "/usr/local"
#endif

#define SERVER_NAME "monitor_server"
#define ANNOUNCES   "listening "
#define EXCUSES     "absent " /* of a program that would start another system's server */
#define FAILS       "failed " /* of such a program, followed by the cause */

enum { ENDPOINT_BYTES = 512 };

struct server_process {
	pid_t pid;
	int output_fd; /* its stdout; kept open, so that it may go on writing there */
	char endpoint[ENDPOINT_BYTES];
	char
	    tls_files[ENDPOINT_BYTES]; /* "?ca=..." of a TLS server, which does not announce them */
	char version[SERVER_VERSION_BYTES];
	bool is_script;
	struct temp_dir *folder;   /* of a script */
	int64_t timeout_ns;        /* of a start */
	char bind[ENDPOINT_BYTES]; /* after the first start, the endpoint with its real port */
	char **arguments;          /* ended by NULL; all but bind are allocated */
};

static const int64_t start_timeout_ns = 5 * DMONITOR_NS_PER_S;
static const int64_t stop_timeout_ns = 2 * DMONITOR_NS_PER_S;

/* Put the path together; whether a program is there. */
static int try_path(const char *folder, const char *name, char *path, size_t room_bytes)
{
	const int length = snprintf(path, room_bytes, "%s%s", folder, name);

	if (length < 0 || (size_t)length >= room_bytes)
		return ENAMETOOLONG;
	return access(path, X_OK) == 0 ? 0 : ENOENT;
}

int server_process_find(const char *program, char *path, size_t room_bytes)
{
	char folder[PATH_MAX];
	int error;

	if (program != NULL)
		return try_path("", program, path, room_bytes);
	if ((error = own_file_folder(folder)) != 0)
		return error;
	if ((error = try_path(folder, "/" SERVER_NAME, path, room_bytes)) == ENOENT &&
	    (error = try_path(folder, "/../" SERVER_NAME, path, room_bytes)) == ENOENT &&
	    (error = try_path(folder, "/../../" SERVER_NAME, path, room_bytes)) == ENOENT)
		error = try_path(PREFIX "/bin", "/" SERVER_NAME, path, room_bytes);
	return error;
}

int server_process_endpoint_for(const char *transport, char *endpoint, size_t room_bytes)
{
	uint64_t number;

	if (strcmp(transport, "tcp") == 0) {
		snprintf(endpoint, room_bytes, "tcp://127.0.0.1:*");
		return 0;
	}
	if (strcmp(transport, "ipc") != 0)
		return EINVAL;
	if (getrandom(&number, sizeof(number), 0) != sizeof(number))
		return EIO;
	snprintf(endpoint, room_bytes, "ipc://@dmonitor-%ld-%016llx", (long)getpid(),
	         (unsigned long long)number);
	return 0;
}

/* In the child: become the server. What goes wrong is told through ${trouble_fd}, which closes by
 * itself if nothing does. The kernel shares CPU time between sessions (autogroups), so every server
 * gets its own, like a daemon. That also keeps the terminal's signals from it. */
static _Noreturn void be_server(char *const *arguments, int output_fd, int trouble_fd)
{
	int trouble;
	ssize_t written;
	bool curve = false;

	for (char *const *word = arguments; *word != NULL; word++)
		curve |= strstr(*word, "curve+") != NULL;
	if (!curve) /* the key file of another server would lock the workers out */
		unsetenv("DMONITOR_KEYS");
	setsid();
	/* A stalled server must still act on SIGTERM. It gets SIGCONT when its output's reader
	 * exits. */
	fcntl(output_fd, F_SETOWN, getpid());
	fcntl(output_fd, F_SETSIG, SIGCONT);
	fcntl(output_fd, F_SETFL, O_ASYNC);
	interrupt_release();
	if (dup2(output_fd, STDOUT_FILENO) != -1)
		execv(arguments[0], arguments);
	trouble = errno;
	written = write(trouble_fd, &trouble, sizeof(trouble));
	_exit(written == sizeof(trouble) ? 127 : 126);
}

/* How many connections our own server is asked for: more than any work here has, or as many as
 * there are descriptors for. EMFILE, with a sentence, where these are too few for the clients. */
static int count_connections(const struct server_process_options *options, char *number,
                             size_t number_bytes, char *text, size_t room_bytes)
{
	enum { PLENTY = 10000 };
	const int64_t limit = descriptors_raise(), most = descriptors_connections(limit);

	const int64_t clients = options->clients > 0 ? (int64_t)options->clients : 1;

	/* One more connection reads the server's counters. */
	if (clients + 1 > most) {
		snprintf(text, room_bytes,
		         "a server for %" PRId64 " worker%s needs %" PRId64
		         " file descriptors, but the per-process limit is %" PRId64
		         "; raise the limit (ulimit -n)%s",
		         clients, clients == 1 ? "" : "s", descriptors_needed(clients + 1), limit,
		         most > 1 ? " or use fewer workers" : "");
		return EMFILE;
	}
	snprintf(number, number_bytes, "%" PRId64, most < PLENTY ? most : PLENTY);
	return 0;
}

/* Store the command line, which a restart needs again. Errors: ENOMEM. */
static int keep_arguments(struct server_process *server,
                          const struct server_process_options *options, const char *path,
                          const char *connections)
{
	const char *own[5] = { path, "--bind", server->bind };
	size_t count = 3;
	size_t extra = 0;

	if (options->program == NULL) {
		own[count++] = "--max-connections";
		own[count++] = connections;
	} else if (server->folder != NULL) {
		own[count++] = "--folder";
		own[count++] = server->folder->path;
	}
	while (options->arguments != NULL && options->arguments[extra] != NULL)
		extra++;
	if ((server->arguments = calloc(count + extra + 2, sizeof(char *))) == NULL)
		return ENOMEM;
	for (size_t i = 0; i < count + extra; i++) {
		const char *word = i < count ? own[i] : options->arguments[i - count];

		server->arguments[i] = word == server->bind ? server->bind : strdup(word);
		if (server->arguments[i] == NULL)
			return ENOMEM;
	}
	return 0;
}

static void free_server(struct server_process *server)
{
	for (size_t i = 0; server->arguments != NULL && server->arguments[i] != NULL; i++)
		if (server->arguments[i] != server->bind)
			free(server->arguments[i]);
	free(server->arguments);
	temp_dir_remove(&server->folder);
	free(server);
}

/* Fork and exec. On failure no child is left. */
static int spawn(struct server_process *server)
{
	int output[2], trouble[2], error;
	ssize_t length;

	if (pipe2(output, O_CLOEXEC) != 0)
		return errno;
	if (pipe2(trouble, O_CLOEXEC) != 0) {
		error = errno;
		goto err0;
	}
	fflush(NULL);
	if ((server->pid = child_fork(SIGTERM)) == -1) {
		error = errno;
		goto err1;
	}
	if (server->pid == 0)
		be_server(server->arguments, output[1], trouble[1]);
	close(trouble[1]);
	close(output[1]);
	while ((length = read(trouble[0], &error, sizeof(error))) == -1 && errno == EINTR)
		continue;
	close(trouble[0]);
	if (length == 0) {
		server->output_fd = output[0];
		return 0;
	}
	waitpid(server->pid, NULL, 0);
	close(output[0]);
	return error;

err1:
	close(trouble[0]);
	close(trouble[1]);
err0:
	close(output[0]);
	close(output[1]);
	return error;
}

/* Wait until the server's output can be read. Errors: ETIMEDOUT, EINTR. */
static int await_output(const struct server_process *server, int64_t deadline_ns)
{
	struct pollfd polled = { .fd = server->output_fd, .events = POLLIN };

	while (poll(&polled, 1, 20) <= 0) {
		if (server->is_script && interrupt_pending() != 0)
			return EINTR;
		if (dmonitor_clock_now_ns() >= deadline_ns)
			return ETIMEDOUT;
	}
	return 0;
}

/* If ${line} starts with ${word}, store the rest as the endpoint. */
static bool take_rest(struct server_process *server, const char *line, const char *word)
{
	if (strncmp(line, word, strlen(word)) != 0)
		return false;
	sentence(server->endpoint, sizeof(server->endpoint), "%s%s", line + strlen(word),
	         strcmp(word, ANNOUNCES) == 0 ? server->tls_files : "");
	return true;
}

/* Read the line "listening ENDPOINT". EPIPE: it ended instead; ENOPKG: there is no such server
 * here, or ESRCH: it has failed, and the endpoint says why; EPROTO: it said something else. */
static int read_endpoint(struct server_process *server)
{
	const int64_t deadline_ns = dmonitor_clock_now_ns() + server->timeout_ns;
	char line[sizeof(server->endpoint)] = "";
	size_t length = 0;

	while (memchr(line, '\n', length) == NULL) {
		ssize_t more;
		int error;

		if (length == sizeof(line) - 1)
			return EPROTO;
		if ((error = await_output(server, deadline_ns)) != 0)
			return error;
		more = read(server->output_fd, line + length, sizeof(line) - 1 - length);
		if (more == 0)
			return EPIPE;
		if (more > 0)
			length += (size_t)more;
		else if (errno != EINTR)
			return errno;
	}
	line[strcspn(line, "\n")] = '\0';
	if (take_rest(server, line, EXCUSES))
		return ENOPKG;
	if (take_rest(server, line, FAILS))
		return ESRCH;
	char *tab = server->is_script ? strrchr(line, '\t') : NULL;
	if (tab != NULL) {
		*tab = '\0';
		sentence(server->version, sizeof(server->version), "%s", tab + 1);
	}
	return take_rest(server, line, ANNOUNCES) ? 0 : EPROTO;
}

/* Reap it if it has ended; whether it has. */
static bool has_ended(const struct server_process *server, int *wait_status)
{
	return server->pid == -1 || waitpid(server->pid, wait_status, WNOHANG) == server->pid;
}

/* End it, kindly first. Its wait status, and whether it had to be killed. */
static int end(struct server_process *server, bool *killed)
{
	const int64_t deadline_ns =
	    dmonitor_clock_now_ns() + stop_timeout_ns * (server->is_script ? 5 : 1);
	int wait_status = 0;

	*killed = false;
	kill(server->pid, SIGTERM);
	while (!has_ended(server, &wait_status)) {
		if (dmonitor_clock_now_ns() >= deadline_ns) {
			*killed = true;
			process_tree_signal_descendants(server->pid, SIGKILL);
			kill(server->pid, SIGKILL);
		}
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	}
	close(server->output_fd);
	return wait_status;
}

static void explain_start(int error, const char *path, const char *excuse, char *text,
                          size_t room_bytes)
{
	switch (error) {
	case ENOPKG:
	case ESRCH:
		snprintf(text, room_bytes, "%s", excuse);
		break;
	case EPIPE:
		snprintf(text, room_bytes, "%s exited before it started listening", path);
		break;
	case ETIMEDOUT:
		snprintf(text, room_bytes, "timed out waiting for %s to start listening", path);
		break;
	case EPROTO:
		snprintf(text, room_bytes,
		         "%s is not a monitor_server: it did not print its listen address", path);
		break;
	default:
		snprintf(text, room_bytes, "cannot start %s: %s", path, strerror(error));
	}
}

/* A script's data goes where dmonitor's journal goes, because /tmp may be in memory. */
static int make_data_folder(struct server_process *server, bool in_memory, char *text,
                            size_t room_bytes)
{
	const char *parent = temp_dir_parent(TEMP_DIR_DISK);

	if (in_memory && access(TEMP_DIR_MEMORY, W_OK) == 0)
		parent = TEMP_DIR_MEMORY;
	const int error = temp_dir_make(parent, "dmonitor-engine", &server->folder);
	if (error != 0)
		snprintf(text, room_bytes, "cannot create a directory for the server in %s: %s",
		         parent, strerror(error));
	return error;
}

int server_process_start(const struct server_process_options *options,
                         struct server_process **result, char *text, size_t room_bytes)
{
	static const struct server_process_options defaults = { .program = NULL };
	const struct server_process_options *use = options != NULL ? options : &defaults;
	char path[4096 + sizeof(SERVER_NAME)], connections[32];
	struct server_process *server;
	bool killed;
	int error;

	if ((error = server_process_find(use->program, path, sizeof(path))) != 0) {
		snprintf(text, room_bytes, "cannot find the program %s",
		         use->program != NULL ? use->program
		                              : SERVER_NAME
		             " in this program's directory or in " PREFIX "/bin");
		return error;
	}
	if ((error = count_connections(use, connections, sizeof(connections), text, room_bytes)) !=
	    0)
		return error;
	if ((server = calloc(1, sizeof(*server))) == NULL) {
		explain_start(ENOMEM, path, "", text, room_bytes);
		return ENOMEM;
	}
	sentence(server->bind, ENDPOINT_BYTES, "%s",
	         use->bind != NULL ? use->bind : "tcp://127.0.0.1:*");
	if (strncmp(server->bind, "tls+", strlen("tls+")) == 0)
		sentence(server->tls_files, ENDPOINT_BYTES, "%s", strchrnul(server->bind, '?'));
	server->is_script = use->is_script;
	server->timeout_ns = use->timeout_ns > 0 ? use->timeout_ns : start_timeout_ns;
	if (use->is_script &&
	    (error = make_data_folder(server, use->in_memory, text, room_bytes)) != 0) {
		free_server(server);
		return error;
	}
	if ((error = keep_arguments(server, use, path, connections)) == 0)
		error = spawn(server);
	if (error == 0 && (error = read_endpoint(server)) != 0)
		end(server, &killed);
	if (error != 0) {
		explain_start(error, path, server->endpoint, text, room_bytes);
		free_server(server);
		return error;
	}
	memcpy(server->bind, server->endpoint, ENDPOINT_BYTES);
	*result = server;
	return 0;
}

/* A server on the port * stays in memory by itself, but its successor gets a fixed port. The
 * arguments have a spare slot for the option. */
static int stay_in_memory(char **arguments)
{
	for (; *arguments != NULL; arguments++)
		if (strcmp(*arguments, "--journal") == 0 || strcmp(*arguments, "--in-memory") == 0)
			return 0;
	*arguments = strdup("--in-memory");
	return *arguments == NULL ? ENOMEM : 0;
}

int server_process_restart(struct server_process *server, char *text, size_t room_bytes)
{
	int error = 0;

	if (server->is_script)
		server_process_stall(server, true);
	kill(server->pid, server->is_script ? SIGUSR1 : SIGKILL);
	if (!server->is_script) {
		waitpid(server->pid, NULL, 0);
		close(server->output_fd);
		if ((error = stay_in_memory(server->arguments)) != 0 ||
		    (error = spawn(server)) != 0)
			server->pid = server->output_fd = -1;
	}
	if (error != 0 || (error = read_endpoint(server)) != 0)
		explain_start(error, server->arguments[0], server->endpoint, text, room_bytes);
	return error;
}

const char *server_process_endpoint(const struct server_process *server)
{
	return server->endpoint;
}

const char *server_process_version(const struct server_process *server)
{
	return server != NULL ? server->version : "";
}

pid_t server_process_pid(const struct server_process *server)
{
	const pid_t child = process_tree_child(server->pid);

	return child > 0 ? child : server->pid;
}

void server_process_stall(const struct server_process *server, bool stalled)
{
	/* A script keeps running, so that it can still clean up. */
	if (server->is_script)
		process_tree_signal_descendants(server->pid, stalled ? SIGSTOP : SIGCONT);
	else if (server->pid != -1)
		kill(server->pid, stalled ? SIGSTOP : SIGCONT);
}

/* Asks without reaping: that is server_process_stop()'s. */
bool server_process_ended(const struct server_process *server)
{
	siginfo_t ended = { 0 };

	return waitid(P_PID, (id_t)server->pid, &ended, WEXITED | WNOHANG | WNOWAIT) == 0 &&
	       ended.si_pid != 0;
}

int64_t server_process_cpu_ns(const struct server_process *server)
{
	return process_tree_cpu_ns(server->pid);
}

int server_process_stop(struct server_process **address, char *text, size_t room_bytes)
{
	struct server_process *server = *address;
	bool ended, killed = false;
	int status = 0;

	*address = NULL;
	if (server == NULL)
		return 0;
	ended = has_ended(server, &status);
	const bool failed = ended && server->is_script && read_endpoint(server) == ESRCH;
	if (failed)
		snprintf(text, room_bytes, "%s", server->endpoint);
	if (ended)
		close(server->output_fd);
	else
		status = end(server, &killed);
	free_server(server);
	if (failed)
		return EIO;
	if (killed)
		snprintf(text, room_bytes, "the server did not shut down in time and was killed");
	else if (WIFSIGNALED(status))
		snprintf(text, room_bytes, "the server was killed by signal %d (%s)",
		         WTERMSIG(status), strsignal(WTERMSIG(status)));
	else if (ended || WEXITSTATUS(status) != 0)
		snprintf(text, room_bytes, "the server exited %s with status %d",
		         ended ? "unexpectedly" : "during shutdown", WEXITSTATUS(status));
	else
		return 0;
	return EIO;
}
