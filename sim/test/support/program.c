/* program.c: a program that runs as its user has it, seen from a test. */
#include "program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pty.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "orphan.h"

enum { PATIENCE_MS = 60 * 1000 };

/* Be the program, which the build has put where ${name} says, from two folders above its tests. */
static _Noreturn void be_program(const char *name, const char *const *arguments)
{
	char path[4300], *given[PROGRAM_ARGUMENTS_MAX + 2] = { path };
	const ssize_t length = readlink("/proc/self/exe", path, 4096);

	prctl(PR_SET_PDEATHSIG, SIGTERM);
	if (length > 0) {
		path[length] = '\0';
		for (int up = 0; up < 3; up++)
			*strrchr(path, '/') = '\0';
		strcat(strcat(path, "/"), name);
	}
	/* execv's type says that it may change them, which it does not. */
	for (size_t i = 0; i < PROGRAM_ARGUMENTS_MAX && arguments[i] != NULL; i++)
		memcpy(&given[i + 1], &arguments[i], sizeof(*given));
	execv(path, given);
	_exit(127);
}

void program_start(struct program *program, const char *name, const char *const *arguments,
                   bool on_terminal)
{
	const struct winsize size = { .ws_row = 24, .ws_col = 80 };
	int ends[2];

	program->length = 0;
	program->output[0] = '\0';
	if (on_terminal) {
		program->pid = forkpty(&program->output_fd, NULL, NULL, &size);
		if (program->pid == 0)
			be_program(name, arguments);
		assert_true(program->pid > 0);
		return;
	}
	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	program->pid = fork();
	if (program->pid == 0) {
		dup2(ends[1], STDOUT_FILENO);
		dup2(ends[1], STDERR_FILENO);
		be_program(name, arguments);
	}
	assert_true(program->pid > 0);
	close(ends[1]);
	program->output_fd = ends[0];
}

/* Read more of what it prints. False: it has ended. (A terminal's end reads as EIO.) */
static bool read_more(struct program *program)
{
	struct pollfd polled = { .fd = program->output_fd, .events = POLLIN };
	ssize_t more;

	if (poll(&polled, 1, PATIENCE_MS) == 0) {
		kill(program->pid, SIGTERM);
		fail_msg("it hangs: %s", program->output);
	}
	more = read(program->output_fd, program->output + program->length,
	            PROGRAM_OUTPUT_MAX - 1 - program->length);
	if (more <= 0)
		return false;
	program->length += (size_t)more;
	program->output[program->length] = '\0';
	return true;
}

void program_read_until(struct program *program, const char *text)
{
	while (strstr(program->output, text) == NULL)
		if (!read_more(program))
			fail_msg("ended without '%s': %s", text, program->output);
}

void program_assert_exit(struct program *program, int expected)
{
	int wait_status;

	while (read_more(program))
		continue;
	close(program->output_fd);
	assert_int_equal(waitpid(program->pid, &wait_status, 0), program->pid);
	if (!WIFEXITED(wait_status) || WEXITSTATUS(wait_status) != expected)
		fail_msg("ended with %#x, not exit status %d: %s", (unsigned)wait_status, expected,
		         program->output);
	assert_true(orphan_none());
}

size_t program_count(const struct program *program, const char *text)
{
	size_t found = 0;

	for (const char *at = program->output; (at = strstr(at, text)) != NULL; at++)
		found++;
	return found;
}
