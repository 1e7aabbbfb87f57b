/* performance_test.c: the program: finds the verb and leaves the rest to it. */
#include <errno.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/descriptors.h"
#include "monitor/dmonitor.h"
#include "monitor/base/standard_output.h"
#include "perf/machine/build_info.h"
#include "perf/campaign/campaign.h"
#include "perf/results/columns.h"
#include "perf/cli/verbs.h"

static void go_on(int signal_number)
{
	(void)signal_number;
}

/* What was printed is not printed until it has left: a full disk must not look like success. */
static int flushed(int code)
{
	int failure = standard_output_flush();
	if (failure == 0)
		return code;
	fprintf(stderr, "performance_test: cannot write to stdout: %s\n", strerror(failure));
	return exit_code_worse(code, EXIT_CODE_FAILED);
}

/* Who only prints ends as any program does when nobody reads on. Who measures or writes files does
 * that all the same, and its exit code tells of it. A handler, unlike SIG_IGN, is no business of
 * the programs that are started. */
static int run_verb(const struct verb *verb, int argc, char **argv)
{
	char name[64];
	const struct sigaction going_on = { .sa_handler = go_on, .sa_flags = SA_RESTART };
	snprintf(name, sizeof(name), "performance_test %s", verb->name);
	argv[1] = name;
	if (verb->leaves_files)
		sigaction(SIGPIPE, &going_on, NULL);
	int code = verb->run(argc - 1, argv + 1);
	int failure = standard_output_flush();
	return verb->leaves_files && (failure == EPIPE || failure == EBADF) ? code : flushed(code);
}

static int unknown_verb(const char *name)
{
	const char *meant = verbs_suggest(name);
	fprintf(stderr, "performance_test: unknown subcommand \"%s\"", name);
	if (fnmatch("*.ini", name, 0) == 0)
		fprintf(stderr, "; did you mean run %s?\n", name);
	else if (meant != NULL)
		fprintf(stderr, "; did you mean %s?\n", meant);
	else
		fputs("; see performance_test --help\n", stderr);
	return EXIT_CODE_USAGE;
}

static void print_version(void)
{
	char commit[BUILD_INFO_COMMIT_BYTES];
	char libzmq[BUILD_INFO_VERSION_BYTES];
	bool dirty;
	build_info_commit(NULL, commit, &dirty);
	build_info_libzmq(libzmq);
	printf("performance_test %s, columns of schema %d\n", DMONITOR_VERSION,
	       COLUMNS_SCHEMA_VERSION);
	if (commit[0] != '\0')
		printf("commit %s%s\n", commit, dirty ? ", with uncommitted changes" : "");
	printf("libzmq %s\n%s, %s\n", libzmq, build_info_compiler(), build_info_type());
}

int main(int argc, char **argv)
{
	descriptors_keep_standard();
	descriptors_raise();      /* each worker takes one */
	signal(SIGPIPE, SIG_DFL); /* who has started us may ignore it */
	signal(SIGCHLD, SIG_DFL); /* the same; then no child could be waited for */
	if (argc < 2) {
		verbs_usage(stderr);
		return EXIT_CODE_USAGE;
	}
	const struct verb *verb = verbs_find(argv[1]);
	if (verb != NULL)
		return run_verb(verb, argc, argv);
	if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
		verbs_usage(stdout);
		return flushed(EXIT_CODE_GOOD);
	}
	if (strcmp(argv[1], "--version") == 0) {
		print_version();
		return flushed(EXIT_CODE_GOOD);
	}
	return unknown_verb(argv[1]);
}
