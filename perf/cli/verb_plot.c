/* verb_plot.c: plot: charts of results that are there. */
#include "verb_options.h"
#include "verbs.h"

#include <stdlib.h>
#include <string.h>

#include "perf/campaign/campaign.h"
#include "perf/charts/chart.h"
#include "perf/campaign/run_folder.h"

enum { SENTENCE_BYTES = 512 };

const char verb_plot_usage[] =
    "Usage: performance_test plot [OPTION]... [RESULTS]\n"
    "Draw charts from RESULTS, a run directory or a CSV file (default:\n" RUN_FOLDER_LATEST ").\n\n"
    "  -o, --output DIR      write the charts to DIR (default: charts/ in the\n"
    "                        directory of the CSV file)\n"
    "      --chart LIST      draw only these charts (comma-separated): comparison,\n"
    "                        engines, throughput, load, percentiles, histogram,\n"
    "                        heatmap, polling, loans, storage, faults, timeline,\n"
    "                        network, items, backlog, fairness, breakdown,\n"
    "                        repetitions\n"
    "      --x KEY           put this scenario key on the x axis of the throughput\n"
    "                        and items charts (default: the swept key)\n"
    "      --format LIST     svg, png or svg,png (default: both)\n"
    "      --style STYLE     screen (colour) or print (greyscale) (default: screen)\n\n"
    "Exit status: 0 charts drawn; 1 no chart could be drawn; 2 invalid command line.\n";

static int read_style(void *choice, char *style)
{
	((struct chart_choice *)choice)->print = strcmp(style, "print") == 0;
	if (strcmp(style, "print") == 0 || strcmp(style, "screen") == 0)
		return -1;
	fprintf(stderr, "performance_test plot: --style takes screen or print, not \"%s\"\n",
	        style);
	return EXIT_CODE_USAGE;
}

int verb_plot(int argc, char **argv)
{
	struct chart_choice choice = { .charts = NULL };
	const char *output = NULL;
	const struct verb_option options[] = {
		{ "output", 'o', .text = &output }, { "chart", .text = &choice.charts },
		{ "x", .text = &choice.x },         { "format", .text = &choice.formats },
		{ "style", .read = read_style },    { .name = NULL }
	};
	char error[SENTENCE_BYTES];
	int code = verb_options_read(argc, argv, options, verb_plot_usage, &choice);
	if (code >= 0)
		return code;
	if (chart_check(&choice, error, sizeof(error)) != 0) {
		fprintf(stderr, "%s: %s\n", argv[0], error);
		return EXIT_CODE_USAGE;
	}
	const char *results = verbs_results(argc, argv);
	if (results == NULL)
		return EXIT_CODE_USAGE;
	char *beside = verbs_beside(results, CHART_FOLDER_NAME);
	if (beside == NULL)
		return EXIT_CODE_FAILED;
	code = chart_draw(results, output != NULL ? output : beside, &choice, stderr);
	if (code == 0)
		printf("charts   %s\n", output != NULL ? output : beside);
	free(beside);
	return code;
}
