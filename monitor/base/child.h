/* child.h: running a function or another program in a child process. Every child receives a signal
 * when the thread that started it exits, so none outlives its parent. */
#ifndef DMONITOR_CHILD_H
#define DMONITOR_CHILD_H

#include <stddef.h>
#include <sys/types.h>

enum {
	CHILD_NULL = -1,        /* use /dev/null in place of a descriptor */
	CHILD_NOT_STARTED = 127 /* the exit status if the program could not be executed */
};

struct child_program {
	/* The NULL-terminated argv. If argv[0] has no slash, it is looked up in PATH. */
	const char *const *arguments;
	int death_signal;      /* sent when the parent exits; 0: SIGKILL */
	void (*prepare)(void); /* called in the child before exec; may be NULL */
	const char *directory; /* NULL: the parent's working directory */
	/* Environment variables to add, as NAME=VALUE, up to a NULL. May be NULL. */
	char *const *variables;
};

/* As fork(2), but the child gets ${death_signal} (0: SIGKILL) when the calling thread exits. */
pid_t child_fork(int death_signal);

/* Start ${program} with these standard descriptors. Returns its pid, or -1 with errno. If exec
 * fails, the child writes the reason to ${errors} and exits with CHILD_NOT_STARTED. */
pid_t child_start(const struct child_program *program, int input, int output, int errors);

/* Wait for ${child} to exit. Returns its wait status, or -1 with errno. */
int child_wait(pid_t child);

int child_stop(pid_t child);

/* Run ${program} without input, and collect its stdout and, if ${with_errors}, its stderr. Returns
 * its wait status, and the caller frees *${output}; or -1 with errno, and *${output} is NULL. */
int child_capture(const struct child_program *program, bool with_errors, char **output);

/* Run a program and store the first line of its standard output, truncated to fit. Returns 0,
 * ENOENT if it cannot be executed, EIO if it fails, or an error of child_capture(). */
int child_first_line(const char *const *arguments, char *line, size_t room_bytes);

/**
 * child_call(function, context, context_bytes):
 * Call ${function} in a child with a copy of ${context}, which is copied back if it returns 0. This
 * is for processes that fork workers, and so must never hold a ZeroMQ context. The child leaves by
 * _exit(), so ${function} need not free anything.
 *
 * Errors   ECHILD  the child was killed
 *          others  the errno value that ${function} returned, and those of fork(2) and mmap(2)
 */
int child_call(int (*function)(void *context), void *context, size_t context_bytes);

#endif
