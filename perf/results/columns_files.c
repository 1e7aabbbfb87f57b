/* columns_files.c: the tables of columns of the other files of numbers: each is the header of its
 * file, and its part of the dictionary. Who writes a file writes its cells in this order. */
#include <string.h>

#include "columns.h"
#include "lower_bounds.h"
#include "report.h"

#define CELL(text, is, of, what)                                                                   \
	{                                                                                          \
		.name = text, .type = is, .unit = of, .meaning = what                              \
	}
#define TEXT(name, what)          CELL(name, COLUMN_TEXT, "", what)
#define INTEGER(name, unit, what) CELL(name, COLUMN_INTEGER, unit, what)
#define REAL(name, unit, what)    CELL(name, COLUMN_REAL, unit, what)

/* What several files have. */
#define RUN      TEXT("run_id", "identifier of the run, as in " REPORT_RESULTS_NAME)
#define SCENARIO TEXT("scenario", "name of the scenario")
#define POINT    TEXT("point_id", "identifier of the point, as in " REPORT_RESULTS_NAME)
#define LOWER_BOUNDS                                                                               \
	TEXT(LOWER_BOUNDS_COLUMN, "names of the columns, separated by spaces, whose values in "    \
	                          "this row are only lower bounds")
#define OPERATION TEXT("operation", "type of operation: put, get, enter, exit, wake or broadcast")
#define OPERATION_OR_ITEM                                                                          \
	TEXT("operation", "type of operation: put, get, enter, exit, wake or broadcast. Rows of "  \
	                  "the types item and job describe item and job latency; their clock is "  \
	                  "always response")
#define CLOCK                                                                                      \
	TEXT("clock",                                                                              \
	     "service: latency is measured from the actual start of the operation. response: "     \
	     "latency is measured from its scheduled start (open-loop mode only)")

static const struct column histograms[] = {
	RUN,
	SCENARIO,
	OPERATION_OR_ITEM,
	CLOCK,
	INTEGER("low_ns", "ns", "lower bound of the bucket (inclusive)"),
	INTEGER("high_ns", "ns", "upper bound of the bucket (exclusive)"),
	INTEGER("count", "", "number of operations in the bucket; empty buckets have no row"),
};

static const struct column operations[] = {
	RUN,
	SCENARIO,
	POINT,
	OPERATION,
	CLOCK,
	INTEGER("count", "", "number of measured operations; a batch counts once"),
	INTEGER("mean_ns", "ns", "mean latency"),
	INTEGER("p50_ns", "ns",
	        "median latency. Each percentile is accurate to 0.8 %, and is empty if fewer than "
	        "10 operations rank above it"),
	INTEGER("p90_ns", "ns", "90th percentile of latency"),
	INTEGER("p99_ns", "ns", "99th percentile of latency"),
	INTEGER("p99_9_ns", "ns", "99.9th percentile of latency"),
	INTEGER("p99_99_ns", "ns", "99.99th percentile of latency"),
	INTEGER("max_ns", "ns", "maximum latency (exact)"),
	LOWER_BOUNDS,
};

static const struct column timeseries[] = {
	RUN,
	SCENARIO,
	POINT,
	TEXT("phase", "warmup, measured (the measurement window), or drain (after the window, "
	              "while its last operations complete)"),
	INTEGER("start_ns", "ns",
	        "start of the sampling interval, relative to the common start time; negative "
	        "during the warm-up"),
	INTEGER("length_ns", "ns", "length of the sampling interval"),
	OPERATION_OR_ITEM,
	CLOCK,
	INTEGER("count", "",
	        "number of operations that completed in the interval, counting each item of a "
	        "batch; can be 0"),
	INTEGER("p50_ns", "ns",
	        "median latency. This column and `p99_ns` are accurate to 3.2 %, and are empty if "
	        "fewer than 10 operations rank above the percentile"),
	INTEGER("p99_ns", "ns",
	        "99th percentile of latency; empty with fewer than 1,000 operations"),
	INTEGER("max_ns", "ns", "maximum latency (exact); empty if no operation completed"),
	REAL("backlog_mean", "items", "time average of the backlog; only in rows of the type item"),
	INTEGER("backlog_max", "items", "largest backlog; only in rows of the type item"),
	REAL(
	    "offered_per_s", "1/s",
	    "open loop: mean rate at which operations of this type were to arrive in the interval. "
	    "Each put offers one get, and each broadcast one wake per waiter"),
};

static const struct column workers[] = {
	RUN,
	SCENARIO,
	POINT,
	INTEGER("worker", "", "index of the worker within its role, starting at 0"),
	TEXT("role", "producer, consumer, locker (enters and exits), player (ping_pong workload), "
	             "broadcaster, listener (waits for broadcasts) or lock-holder"),
	INTEGER("operations", "", "number of operations that the worker completed"),
	INTEGER("mean_ns", "ns", "mean latency"),
	INTEGER("p99_ns", "ns",
	        "99th percentile of latency; empty with fewer than 1,000 operations"),
	INTEGER("max_ns", "ns", "maximum latency (exact)"),
	INTEGER("longest_wait_ns", "ns",
	        "longest latency of the worker's operations, including unfinished ones; in "
	        "open-loop mode it is measured from the scheduled start"),
	INTEGER("cpu_ns", "ns", "CPU time of the worker process in the measured phase"),
	INTEGER("lateness_ns", "ns",
	        "delay between the common start time and the actual start of this worker"),
	TEXT("host", "name of the worker's machine; bytes other than letters, digits, dots, "
	             "underscores and inner hyphens are written as %XX"),
};

static const struct column faults[] = {
	RUN,
	SCENARIO,
	TEXT("fault", "type of fault; `performance_test help faults` lists the types"),
	TEXT("victim_place",
	     "state of the victim (the target of the fault): outside (not in any call), queued (in "
	     "the entry queue, or granted the monitor but not yet notified), holding (owns the "
	     "monitor), or waiting (on a condition, until it holds the monitor again)"),
	INTEGER("victim", "",
	        "index of the victim, starting at 0: producers first, then consumers, lockers, "
	        "lock-holders and the server"),
	INTEGER("others", "",
	        "number of other faults that were active at the same time and may have delayed "
	        "recovery"),
	INTEGER("at_ns", "ns",
	        "start of the fault, relative to the common start time of the first round"),
	INTEGER("length_ns", "ns", "duration of the fault; 0 for an instantaneous fault"),
	INTEGER("gone_on_ns", "ns",
	        "recovery time: the time from the fault until another process has acquired the "
	        "monitor and completed an operation; empty if no process did so"),
};

static const struct column samples[] = {
	RUN,
	INTEGER("worker", "", "index of the worker within its role, as in workers.csv"),
	TEXT("role", "role of the worker, as in workers.csv"),
	OPERATION,
	INTEGER("start_ns", "ns", "start of the operation, relative to the common start time"),
	INTEGER("latency_ns", "ns", "service time: from `start_ns` until the operation completed"),
	INTEGER("scheduled_ns", "ns",
	        "intended start, relative to the common start time; only for operations that "
	        "arrive in open-loop mode"),
	INTEGER("response_ns", "ns",
	        "response time: from `scheduled_ns` until the operation completed"),
	TEXT("outcome", "completed; unfinished (still in progress at the end of the drain, so the "
	                "times are lower bounds); or not started (still waiting for its worker "
	                "then, so `start_ns` and `latency_ns` are empty)"),
};

static const struct column summary[] = {
	TEXT("suite", "name of the suite (the scenario file)"),
	SCENARIO,
	POINT,
	TEXT("point", "label of the point: the parameters that distinguish it from the scenario's "
	              "other points"),
	TEXT("build_id", "identifier of the build, as in " REPORT_RESULTS_NAME),
	TEXT("metric", "name of the metric; `performance_test help metrics` lists the metrics"),
	TEXT("unit", "unit of `median`, `ci_low`, `ci_high`, `minimum` and `maximum`"),
	TEXT("better", "more if higher values are better, less if lower values are better"),
	INTEGER("n", "", "number of successful runs that have a value for the metric"),
	REAL("median", "as `unit`", "median across the runs; each run contributes one value"),
	REAL("ci_low", "as `unit`",
	     "lower bound of the confidence interval of the median; empty with fewer than 6 runs"),
	REAL("ci_high", "as `unit`", "upper bound of the confidence interval of the median"),
	REAL(
	    "ci_level", "",
	    "confidence level: the minimum probability that the interval contains the true median"),
	REAL("cv", "", "coefficient of variation: standard deviation / mean"),
	REAL("minimum", "as `unit`", "lowest value of any run"),
	REAL("maximum", "as `unit`", "highest value of any run"),
	INTEGER("suspect_runs", "",
	        "number of successful runs that are marked suspect; the statistics include them"),
	INTEGER("excluded_runs", "",
	        "number of runs whose status is not ok and that were not rerun; the statistics "
	        "exclude them"),
	REAL("pooled", "ns",
	     "for a percentile metric, that percentile over the combined operations of all "
	     "successful runs"),
	LOWER_BOUNDS,
};

static const struct column comparison[] = {
	SCENARIO,
	TEXT("point_id", "identifier of the point in the base results, or in the new results if "
	                 "the base does not have the point"),
	TEXT("point", "label of the point, as in summary.csv"),
	TEXT("metric",
	     "name of the metric, as in summary.csv; empty if the row applies to the whole point"),
	TEXT("unit", "unit of the medians"),
	INTEGER("base_n", "", "number of base runs that have a value"),
	INTEGER("new_n", "", "number of new runs that have a value"),
	REAL("base_median", "as `unit`", "median of the base runs"),
	REAL("new_median", "as `unit`", "median of the new runs"),
	REAL("change_ratio", "", "`new_median` / `base_median`; 1.05 is an increase of 5 %"),
	REAL("ci_low", "",
	     "lower bound of the 95 % confidence interval of `change_ratio`; empty if there is no "
	     "such bound or the point was not compared"),
	REAL("ci_high", "", "upper bound of the 95 % confidence interval of `change_ratio`"),
	REAL("p_value", "", "p-value of the two-sided Mann-Whitney U test"),
	REAL("p_corrected", "", "p-value after Holm's correction for multiple comparisons"),
	REAL("noise_floor_ratio", "",
	     "noise floor: relative changes up to this size also occur between runs of the same "
	     "build (0.05 is 5 %); empty if it was not measured"),
	REAL("threshold_ratio", "",
	     "threshold: relative changes up to this size are treated as negligible (0.05 is 5 %)"),
	TEXT("verdict", "regressed, improved, equivalent, inconclusive, not comparable or missing; "
	                "with `--by`, cost and gain replace the first two"),
	TEXT("reason", "explanation of the verdict, if it needs one"),
	REAL("p_separated", "",
	     "p-value of the t test on logarithms, after Bonferroni's correction; empty if the "
	     "ranges of the two sides overlap"),
	TEXT("by_key", "with `--by`: the key whose values are compared"),
	TEXT("base_value", "with `--by`: the reference value of the key"),
	TEXT("new_value", "with `--by`: the value that is compared with the reference"),
	TEXT("new_point_id", "identifier of the point on the new side; empty if it is missing"),
	REAL("p_trimmed", "",
	     "like `p_separated`, but without the lowest and the highest run of each side"),
	REAL("p_suite", "",
	     "corrected p-value of the change in this metric at all points together; empty unless "
	     "nearly all points changed in the same direction"),
	LOWER_BOUNDS,
};

static const struct column noise[] = {
	TEXT("machine_id", "identifier of the machine on which the noise floor was measured"),
	TEXT("build_id", "identifier of the build with which the noise floor was measured"),
	TEXT("suite", "name of the suite (the scenario file)"),
	SCENARIO,
	POINT,
	TEXT("point", "label of the point, as in summary.csv"),
	TEXT("metric", "name of the metric, as in summary.csv"),
	TEXT("unit", "unit of the metric"),
	INTEGER("runs", "", "total number of runs"),
	REAL("floor_ratio", "",
	     "noise floor: when the runs are split at random into two halves, 95 % of the relative "
	     "differences between the halves are below this value"),
};

static const struct column search[] = {
	SCENARIO,
	TEXT("key", "the searched key"),
	REAL("passing", "", "the best value that passed; empty if none did"),
	REAL(
	    "failing", "",
	    "its neighbour, which failed; if no value passed, the last value of the axis. Empty at "
	    "the end of the axis, and if the search is incomplete"),
};

#define FILE_OF(file, columns)                                                                     \
	{                                                                                          \
		file, columns, sizeof(columns) / sizeof(columns[0])                                \
	}

/* All but the results, whose table is another file's. */
static const struct column_file files[] = {
	FILE_OF(REPORT_HISTOGRAMS_NAME, histograms), FILE_OF(REPORT_OPERATIONS_NAME, operations),
	FILE_OF(REPORT_TIMESERIES_NAME, timeseries), FILE_OF(REPORT_WORKERS_NAME, workers),
	FILE_OF(REPORT_FAULTS_NAME, faults),         FILE_OF(SUMMARY_NAME, summary),
	FILE_OF(COMPARISON_NAME, comparison),        FILE_OF(NOISE_NAME, noise),
	FILE_OF(REPORT_SAMPLES_NAME, samples),       FILE_OF(SEARCH_NAME, search),
};

enum { FILES = sizeof(files) / sizeof(files[0]) };

struct column_file columns_file(size_t index)
{
	struct column_file file = { .name = NULL };
	if (index == 0) {
		file.name = REPORT_RESULTS_NAME;
		file.columns = columns_all(&file.count);
	} else if (index <= FILES) {
		file = files[index - 1];
	}
	return file;
}
