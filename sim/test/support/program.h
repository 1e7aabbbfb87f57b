/*
 * program.h: a program that runs as its user has it, seen from a test: its output, its end, and
 * what it has started.
 */
#ifndef SIM_TEST_PROGRAM_H
#define SIM_TEST_PROGRAM_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

enum { PROGRAM_ARGUMENTS_MAX = 12, PROGRAM_OUTPUT_MAX = 1 << 16 };

struct program {
	pid_t pid;
	int output_fd; /* its stdout and stderr */
	char output[PROGRAM_OUTPUT_MAX];
	size_t length;
};

/* Start build/${name} with ${arguments}, ended by NULL, on a pipe or on a terminal of its own. It
 * ends with the test. */
void program_start(struct program *program, const char *name, const char *const *arguments,
                   bool on_terminal);

/* Read on until ${text} has come. Fails the test if the program ends without it. */
void program_read_until(struct program *program, const char *text);

/* Wait for its end, and fail the test unless that comes within a minute, by itself, with status
 * ${expected}, and nothing that it has started is left. The test must have called orphan_adopt().
 */
void program_assert_exit(struct program *program, int expected);

/* How often ${text} stands in what it has printed. */
size_t program_count(const struct program *program, const char *text);

#endif
