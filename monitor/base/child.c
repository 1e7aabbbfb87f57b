/* child.c: starts child processes, collects their output and waits for them. */
#include "child.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

pid_t child_fork(int death_signal)
{
	const pid_t parent = getpid(), child = fork();

	if (child == 0) {
		prctl(PR_SET_PDEATHSIG, death_signal != 0 ? death_signal : SIGKILL);
		if (getppid() != parent)
			_exit(EOWNERDEAD);
	}
	return child;
}

static bool redirect(int from, int to)
{
	if (from == CHILD_NULL)
		from = open("/dev/null", O_RDWR | O_CLOEXEC);
	return from == to || dup2(from, to) >= 0;
}

pid_t child_start(const struct child_program *program, int input, int output, int errors)
{
	const pid_t child = child_fork(program->death_signal);
	char *const *argv;

	if (child != 0)
		return child;
	if (program->prepare != NULL)
		program->prepare();
	for (char *const *at = program->variables; at != NULL && *at != NULL; at++)
		(void)putenv(*at);
	/* exec does not modify the arguments, although its prototype lacks the const. */
	memcpy(&argv, &program->arguments, sizeof(argv));
	/* Use execvp() only to search PATH: it would run a file of unknown format in a shell. */
	if (redirect(input, STDIN_FILENO) && redirect(output, STDOUT_FILENO) &&
	    redirect(errors, STDERR_FILENO) &&
	    (program->directory == NULL || chdir(program->directory) == 0))
		(strchr(argv[0], '/') != NULL ? execv : execvp)(argv[0], argv);
	dprintf(STDERR_FILENO, "%s: %s\n", argv[0], strerror(errno));
	_exit(CHILD_NOT_STARTED);
}

int child_wait(pid_t child)
{
	int status;

	while (waitpid(child, &status, 0) < 0)
		if (errno != EINTR)
			return -1;
	return status;
}

int child_stop(pid_t child)
{
	kill(child, SIGKILL);
	return child_wait(child);
}

/* Read ${input} to its end, so that a full pipe cannot block the writer. NULL: out of memory. */
static char *read_all(int input)
{
	char chunk[512], *text = NULL;
	size_t size_bytes;
	FILE *stream = open_memstream(&text, &size_bytes);
	ssize_t count;

	while ((count = read(input, chunk, sizeof(chunk))) > 0 || (count < 0 && errno == EINTR))
		if (count > 0 && stream != NULL)
			fwrite(chunk, 1, (size_t)count, stream);
	if (stream != NULL)
		fclose(stream);
	return text;
}

int child_capture(const struct child_program *program, bool with_errors, char **output)
{
	int ends[2];

	*output = NULL;
	if (pipe2(ends, O_CLOEXEC) != 0)
		return -1;
	const pid_t child =
	    child_start(program, CHILD_NULL, ends[1], with_errors ? ends[1] : CHILD_NULL);
	close(ends[1]);
	char *text = child < 0 ? NULL : read_all(ends[0]);
	close(ends[0]);
	const int status = child < 0 ? -1 : child_wait(child);
	if (status < 0)
		free(text);
	else if ((*output = text) == NULL)
		errno = ENOMEM;
	return *output != NULL ? status : -1;
}

int child_first_line(const char *const *arguments, char *line, size_t room_bytes)
{
	char *output;
	const int status =
	    child_capture(&(struct child_program){ .arguments = arguments }, false, &output);

	if (output == NULL)
		return errno;
	snprintf(line, room_bytes, "%.*s", (int)strcspn(output, "\r\n"), output);
	free(output);
	return status == 0 ? 0 : WEXITSTATUS(status) == CHILD_NOT_STARTED ? ENOENT : EIO;
}

int child_call(int (*function)(void *context), void *context, size_t context_bytes)
{
	void *shared =
	    mmap(NULL, context_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (shared == MAP_FAILED)
		return errno;
	memcpy(shared, context, context_bytes);
	const pid_t child = child_fork(SIGKILL);
	if (child == 0)
		_exit(function(shared));
	const int status = child < 0 ? -1 : child_wait(child);
	const int error = status < 0 ? errno : WIFEXITED(status) ? WEXITSTATUS(status) : ECHILD;
	if (error == 0)
		memcpy(context, shared, context_bytes);
	munmap(shared, context_bytes);
	return error;
}
