/* go_on.c: see go_on.h. */
#include "go_on.h"

#include <stdbool.h>

#include "sim/process/shell_word.h"
#include "monitor/base/sentence.h"

static void print_values(const struct campaign_options *options, FILE *out)
{
	const struct {
		const char *name, *value;
	} values[] = { { "--csv", options->rows != NULL ? "-" : options->csv },
		       { "--baseline-build", options->baseline },
		       { "--server-program", options->server_program },
		       { "--bind", options->invitation.bind },
		       { "--gathering", options->invitation.gathering } };
	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
		if (values[i].value == NULL)
			continue;
		fprintf(out, " %s ", values[i].name);
		shell_word_print(out, values[i].value);
	}
}

static void print_flags(const struct campaign_options *options, FILE *out)
{
	const struct {
		const char *text;
		bool given;
	} flags[] = { { "--no-plots", !options->plots },
		      { "--progress always", options->progress == PROGRESS_ALWAYS },
		      { "--progress never", options->progress == PROGRESS_NEVER },
		      { "--brief", options->brief },
		      { "--yes", options->yes },
		      { "--fail-fast", options->fail_fast } };
	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
		if (flags[i].given)
			fprintf(out, " %s", flags[i].text);
	}
}

void go_on_print(const struct campaign_options *options, const char *folder, FILE *out)
{
	fputs("performance_test run --resume ", out);
	shell_word_print(out, folder);
	print_values(options, out);
	print_flags(options, out);
	fputc('\n', out);
}

static bool is_among(const char *word, char *const *words, size_t count)
{
	size_t i = 0;
	while (i < count && words[i] != word)
		i++;
	return i < count;
}

void go_on_print_files(const struct campaign_options *options, char *const *files, size_t count,
                       size_t begun, FILE *out)
{
	const char *const *command = options->command;
	const size_t left = count - begun;
	fprintf(out, "performance_test: %zu scenario file%s %s not started; to run %s: ", left,
	        sentence_s(left), left == 1 ? "was" : "were", left == 1 ? "it" : "them");
	for (size_t i = 0; command[i] != NULL; i++) {
		if (is_among(command[i], files, begun))
			continue;
		fputs(i > 0 ? " " : "", out);
		shell_word_print(out, command[i]);
	}
	fputc('\n', out);
}
