/* campaign_trial.c: one run: by this process, or, where two builds are compared, by a program of
 * its build; and what is noted of it. */
#include "campaign_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/files.h"
#include "build_run.h"
#include "perf/results/report_tables.h"
#include "sim/process/interrupt.h"
#include "perf/results/csv_edit.h"
#include "perf/results/samples_file.h"
#include "perf/scenario/rules/rules.h"
#include "perf/trace/trace_shape.h"
#include "one_run.h"
#include "run_folder.h"
#include "run_quality.h"
#include "monitor/base/secret.h"
#include "monitor/base/sentence.h"

#define OWN_PROGRAM "/proc/self/exe"

static void invite(void *watcher, const char *endpoint)
{
	struct campaign *campaign = watcher;
	invitation_print(&campaign->invitation, campaign->matrix, endpoint, stderr);
}

static void watch_run(void *watcher, const struct run_view *view)
{
	struct campaign *campaign = watcher;
	progress_watch(&campaign->progress, view);
	if (view->virtual_ns > 0)
		campaign_simulate(campaign);
}

/* Idle before all runs of this session but the first. */
static void cool_down(const struct campaign *campaign, const struct factors *factors)
{
	struct pollfd stop = { .fd = campaign->options->stop_fd, .events = POLLIN };
	int64_t due_ns = dmonitor_clock_now_ns() + factors->cooldown_ns;
	bool first = campaign->ended[RUN_OK] + campaign->ended[RUN_FAILED] == 0;
	while (!first && dmonitor_clock_now_ns() < due_ns &&
	       poll(&stop, 1, dmonitor_clock_milliseconds_to(due_ns)) == 0)
		continue;
}

/* Whether a trial after the present one will invite remote workers. */
static bool invites_again(const struct schedule *schedule)
{
	const struct matrix *matrix = schedule->matrix;
	const struct trial *end = schedule->trials + schedule->trial_count;
	for (const struct trial *trial = schedule_next(schedule) + 1; trial < end; trial++) {
		const struct factors *factors =
		    &matrix->points[matrix->runs[trial->run].point].factors;
		if (trial->state != TRIAL_TO_DO || factors->workers != WORKERS_JOINED)
			continue;
		const unsigned kind = rules_check_run(factors, NULL);
		if (kind == 0 || kind == RULE_TIMES_OUT)
			return true;
	}
	return false;
}

static void run_here(struct campaign *campaign, const struct row *row, struct run_result *result)
{
	const struct campaign_options *options = campaign->options;
	const struct factors *factors = &row->point->factors;
	struct factors meeting = *factors;
	invitation_meeting(&campaign->invitation, campaign->matrix, &meeting);
	struct run_request request = {
		.factors = factors,
		.seed = row->seed,
		/* who only sees that it runs need not wait for it */
		.warm = campaign->suite->settings.quick ? NULL : &campaign->warm,
		.simulator = &schedule_next(campaign->schedule)->simulator,
		.server_program = options->server_program,
		.stop_fd = options->stop_fd,
		.bind = invitation_bind(&campaign->invitation, factors),
		.gathering = options->invitation.gathering,
		.meeting = &meeting,
		.more = factors->workers == WORKERS_JOINED && invites_again(campaign->schedule),
		.invite = invite,
		.tell = campaign_complain,
		.watch = watch_run,
		.watcher = campaign
	};
	(void)interrupt_was_suspended();
	run_once(&request, result);
	if (interrupt_was_suspended() && factors->clock == RUN_CLOCK_REAL)
		quality_suspect(&result->quality, QUALITY_SUSPENDED,
		                "suspended: the harness was stopped, as by Ctrl-Z");
	dmonitor_secret_scrub(result->reason);
	result->samples.dropped = samples_file_dropped(factors, result);
	run_quality_judge(factors, &row->provenance, result);
}

/* Run by the program of the trial's build, in ${folder}. */
static void run_there(struct campaign *campaign, const struct trial *trial, const struct row *row,
                      const char *folder, struct run_result *result, char **results)
{
	const struct campaign_options *options = campaign->options;
	bool own = trial->build == SCHEDULE_OWN;
	char *program = NULL;
	struct build_run_request request = { .server_program = own ? options->server_program : NULL,
		                             .folder = folder,
		                             .suite = campaign->suite->settings.name,
		                             .point = row->point,
		                             .seed = row->seed,
		                             .stop_fd = options->stop_fd,
		                             .watch = watch_run,
		                             .watcher = campaign };
	int failure = build_run_find(own ? OWN_PROGRAM : options->baseline, &program);
	request.program = program;
	if (failure == 0) {
		build_run_once(&request, result, results);
	} else {
		result->status = RUN_FAILED;
		sentence(result->reason, sizeof(result->reason), "%s: %s",
		         own ? OWN_PROGRAM : options->baseline, strerror(failure));
	}
	free(program);
}

/* What only this campaign can say of a run that another process has done. */
static const char *const own_columns[] = {
	"schema_version",  "suite",         "scenario",   "point_id",     "repetition", "run_id",
	"order_index",     "build_id",      "machine_id", "git_commit",   "git_dirty",  "quality",
	"quality_reasons", "quality_codes", "status",     "status_reason"
};
enum { OWN_COLUMNS = sizeof(own_columns) / sizeof(own_columns[0]), SUBSTITUTES };

/* The cells of ${row} in those columns. */
static void print_own(const struct row *row, char cells[OWN_COLUMNS][COLUMNS_CELL_BYTES],
                      struct csv_substitute substitutes[SUBSTITUTES])
{
	for (size_t i = 0; i < OWN_COLUMNS; i++) {
		substitutes[i] =
		    (struct csv_substitute){ .column = own_columns[i], .text = cells[i] };
		columns_print(columns_find(own_columns[i]), row, cells[i]);
	}
	/* Before there was open loop, all was service. */
	substitutes[OWN_COLUMNS] =
	    (struct csv_substitute){ .column = "clock", .text = "service", .if_missing = true };
}

/* Append the rows of file ${name} in ${results} to ours of that name, if both are there. */
static int adopt_file(const struct campaign *campaign, const char *results, const char *name,
                      const struct csv_substitute *substitutes, char error[REPORT_ERROR_BYTES])
{
	char from[PATH_MAX];
	char to[PATH_MAX];
	files_path(results, name, from);
	files_path(campaign->folder, name, to);
	if (access(from, F_OK) != 0 || access(to, F_OK) != 0)
		return 0;
	return csv_edit_append(from, to, substitutes, SUBSTITUTES, error);
}

/* Take over the numbers of a run that lie in ${results}. The row comes last: it stands for all that
 * the other files hold of its run. */
static int adopt(const struct campaign *campaign, const char *results, const struct row *row,
                 char error[REPORT_ERROR_BYTES])
{
	char cells[OWN_COLUMNS][COLUMNS_CELL_BYTES];
	struct csv_substitute substitutes[SUBSTITUTES];
	char from[PATH_MAX];
	const char *csv = campaign->options->csv;
	print_own(row, cells, substitutes);
	files_path(results, REPORT_RESULTS_NAME, from);
	int failure = 0;
	for (size_t i = 0; i < REPORT_TABLES && failure == 0; i++)
		failure = adopt_file(campaign, results, report_tables[i].name, substitutes, error);
	/* In the results themselves, `clock` is the scenario key. */
	substitutes[OWN_COLUMNS].text = "real";
	if (failure == 0)
		failure = adopt_file(campaign, results, REPORT_RESULTS_NAME, substitutes, error);
	if (failure == 0 && csv != NULL)
		failure = csv_edit_append(from, csv, substitutes, SUBSTITUTES, error);
	return failure;
}

/* What the baseline's program says of itself and of what it was built with. */
static void keep_manifest(const struct campaign *campaign, const char *results)
{
	char from[PATH_MAX];
	char to[PATH_MAX];
	files_path(results, MANIFEST_NAME, from);
	files_path(campaign->folder, CAMPAIGN_BASELINE_NAME, to);
	if (access(to, F_OK) != 0)
		(void)rename(from, to); /* an extra: without it only less is known */
}

/* What speaks against a run beside what the run itself has found; and a run in which nothing has
 * happened is no good one. */
static void judge(const struct campaign *campaign, const struct factors *factors,
                  struct run_result *result)
{
	/* A closed loop's window may lie within one job. The run's quality reports that. */
	const bool short_window = factors->mode == MODE_CLOSED &&
	                          (result->quality.codes & QUALITY_BIT(QUALITY_FEW_CYCLES));
	const bool idle = result->operations == 0 && !short_window;
	if (result->status == RUN_OK && (idle || result->duration_ns <= 0)) {
		result->status = RUN_FAILED;
		sentence(result->reason, sizeof(result->reason), "no operation was completed");
	}
	if (campaign->suite->settings.quick)
		quality_suspect(&result->quality, QUALITY_QUICK,
		                "quick: the run was shortened by --quick");
}

/* What comes next depends on the run, and what can be said of it on what comes next. */
static void note(struct campaign *campaign, struct trial *trial, struct run_result *result)
{
	size_t point = campaign->matrix->runs[trial->run].point;
	campaign->ended[result->status]++;
	if (result->status == RUN_INTERRUPTED)
		return; /* it is still to be done */
	if (result->status == RUN_NOT_SUPPORTED) {
		trial->state = TRIAL_LACKING;
		return;
	}
	bool good = result->status == RUN_OK;
	schedule_note(campaign->schedule, trial, good, result->rates.operations_per_s);
	if (good && !isnan(result->rates.operations_per_s) &&
	    schedule_missed(campaign->schedule, point))
		quality_suspect(&result->quality, QUALITY_CI_TARGET, "ci_target missed");
}

static void warn_of_samples(const struct row *row)
{
	const struct samples_result *samples = &row->result->samples;
	if (samples->dropped > 0)
		fprintf(stderr,
		        "performance_test: warning: run %s exceeds the size limit of samples.csv, "
		        "which has a uniform sample of %zu rows instead of %" PRId64
		        "; request fewer samples or shorten the run\n",
		        row->run_id, samples->count, (int64_t)samples->count + samples->dropped);
}

/* The run of ${trial}, by whom it is to be done; what it comes to goes on the disk. */
static int run_trial(struct campaign *campaign, struct trial *trial, struct row *row,
                     struct run_result *result, char error[REPORT_ERROR_BYTES])
{
	char folder[PATH_MAX];
	char *results = NULL;
	bool there = campaign->schedule->builds > 1;
	sentence(folder, sizeof(folder), "%s/run-%04" PRId64, campaign->folder, row->order_index);
	if (there) {
		(void)run_folder_remove(folder); /* of a run that a crash has ended */
		run_there(campaign, trial, row, folder, result, &results);
	} else {
		run_here(campaign, row, result);
	}
	judge(campaign, &row->point->factors, result);
	note(campaign, trial, result);
	progress_end(&campaign->progress, result);
	warn_of_samples(row);
	int failure = results != NULL ? adopt(campaign, results, row, error)
	                              : report_add(campaign->report, row, error);
	if (results != NULL && trial->build == SCHEDULE_BASELINE)
		keep_manifest(campaign, results);
	if (there && failure == 0)
		(void)run_folder_remove(folder);
	free(results);
	return failure;
}

int campaign_trial(struct campaign *campaign, struct trial *trial)
{
	const struct planned_run *planned = &campaign->matrix->runs[trial->run];
	const struct point *point = &campaign->matrix->points[planned->point];
	struct run_result *result = malloc(sizeof(*result));
	if (result == NULL) {
		campaign_complain("out of memory");
		return ENOMEM;
	}
	cool_down(campaign, &point->factors);
	struct row row = { .suite = campaign->suite,
		           .point = point,
		           .result = result,
		           .provenance = campaign->builds[trial->build],
		           .repetition = planned->repetition,
		           .order_index = ++campaign->order,
		           .seed = matrix_seed(campaign->suite, point, planned->repetition) };
	sentence(row.run_id, sizeof(row.run_id), "%s-%04" PRId64 "%s",
	         run_folder_name(campaign->folder), row.order_index,
	         point->factors.clock == RUN_CLOCK_VIRTUAL ? "-simulated" : "");
	progress_begin(&campaign->progress, trial);
	char error[REPORT_ERROR_BYTES];
	struct point replayed = *point;
	struct trace *shaped = NULL;
	row.point = &replayed;
	run_result_init(result);
	sentence(error, sizeof(error), "out of memory; reduce trace_volume");
	int failure = trace_shape(&replayed.factors, row.seed, &shaped);
	if (failure == 0)
		failure = run_trial(campaign, trial, &row, result, error);
	free(shaped);
	if (failure != 0) {
		campaign_complain(error);
		trial->state = TRIAL_TO_DO; /* nothing is left of it */
	}
	run_result_fini(result);
	free(result);
	return failure;
}
