/* verb_merge.c: merge: run folders of one suite become one. */
#include "verbs.h"

#include <errno.h>
#include <stdbool.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/files.h"
#include "perf/base/exit_code.h"
#include "perf/campaign/conclusion.h"
#include "perf/campaign/merge.h"
#include "perf/findings/findings.h"

/* Merged results have the same files as their parts, which may be from an earlier release. */
static bool has_answer(const char *const *folders, size_t count)
{
	char path[PATH_MAX];
	for (size_t i = 0; i < count; i++) {
		if (access(files_path(folders[i], FINDINGS_ANSWER_NAME, path), F_OK) == 0)
			return true;
	}
	return false;
}

static int merge(const char *const *folders, size_t count, const char *parent, bool plots)
{
	char error[MERGE_ERROR_BYTES];
	char *folder = NULL;
	int failure = merge_folders(folders, count, parent, &folder, error);
	if (failure != 0) {
		fprintf(stderr, "performance_test merge: %s\n", error);
		return failure == EINVAL ? EXIT_CODE_USAGE : EXIT_CODE_FAILED;
	}
	const bool older = !has_answer(folders, count);
	conclusion_draw(&(struct conclusion_request){ folder, .charts = plots,
	                                              .report = plots && !older, .older = older });
	free(folder);
	return EXIT_CODE_GOOD;
}

struct request {
	const char *parent;
	bool plots;
};

#define MEMBER(name) OPTION_MEMBER(struct request, name)

const struct option_row verb_merge_options[] = {
	{ .help = "Usage: performance_test merge [OPTION]... DIR...\n"
	          "Combine the runs of several run directories into a new run directory. All DIRs\n"
	          "must have the same suite, machine, programs and columns. If they do not, merge\n"
	          "reports the difference and creates nothing.\n\n" },
	{ "--output", "DIR", option_directory, MEMBER(parent), .letter = 'o', .initial = "results",
	  .help = "create the new directory in DIR" },
	{ "--no-plots", NULL, option_off, MEMBER(plots), .help = "do not draw charts" },
	{ VERB_HELP_OPTION },
	{ .help =
	      "\nExit status: 0 merged; 1 a file could not be read or written; 2 invalid command\n"
	      "line, or the directories are incompatible.\n" },
	{ .help = NULL },
};

int verb_merge(int argc, char **argv)
{
	struct request request = { .plots = true };
	struct option_parser parser = { argv[0], verb_merge_options, &request,
		                        .has_operands = true };
	int code = options_read(&parser, argc, argv);
	if (code >= 0)
		return code;
	if (parser.operand_count == 0)
		return options_refuse(&parser, "expected the run directories to merge");
	const size_t count = (size_t)parser.operand_count;
	char(*targets)[PATH_MAX] = calloc(count, sizeof(*targets));
	if (targets == NULL)
		return options_refuse(&parser, "out of memory");
	/* The link `latest` will point to the new directory while the old ones are still read. */
	for (size_t i = 0; i < count; i++) {
		if (strstr(parser.operands[i], "latest") != NULL &&
		    realpath(parser.operands[i], targets[i]) != NULL)
			parser.operands[i] = targets[i];
	}
	code = merge((const char *const *)parser.operands, count, request.parent, request.plots);
	free(targets);
	return code;
}
