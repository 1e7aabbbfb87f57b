/*
 * monitor_check.c: the program. Was this run of monitor_server right, and if not, which rule broke,
 * at which event? Replays a record, compares the histories of clients with it, and tells in plain
 * words.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "check_history.h"
#include "check_replay.h"
#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "monitor/base/options.h"
#include "monitor/base/sentence.h"
#include "monitor/dmonitor.h"
#include "monitor/base/standard_output.h"

enum { HOLDS = 0, BROKEN = 1, UNREADABLE = 2 };

struct check {
	const char *record_path;
	const char **history_paths;
	size_t history_count;
	struct record_reader *reader;
	struct check_history *history; /* NULL: none was given */
	struct replay replay;
	int64_t shown_ns; /* when progress was shown last; 0: it is not */
};

/* Now and then, and only to people. */
static void show_progress(struct check *check)
{
	enum { EVENTS_BETWEEN_LOOKS = 1024 };
	uint64_t read, all;
	int64_t now_ns;

	if (check->shown_ns == 0 || check->replay.events % EVENTS_BETWEEN_LOOKS != 0)
		return;
	now_ns = dmonitor_clock_now_ns();
	if (now_ns - check->shown_ns < DMONITOR_NS_PER_S)
		return;
	check->shown_ns = now_ns;
	record_reader_progress(check->reader, &read, &all);
	fprintf(stderr, "\r%" PRIu64 " events, %.0f %% ", check->replay.events,
	        all == 0 ? 0 : 100.0 * (double)read / (double)all);
}

static void hide_progress(const struct check *check)
{
	if (check->shown_ns != 0)
		fprintf(stderr, "\r%40s\r", "");
}

/* A line of the record, or so much of it that a screen can take it. */
static void print_cut(const char *what, const char *text, size_t length)
{
	enum { SHOWN_BYTES = 2000 };

	length -= length > 0 && text[length - 1] == '\n';
	printf("  %-10s%.*s%s\n", what, (int)(length < SHOWN_BYTES ? length : SHOWN_BYTES), text,
	       length < SHOWN_BYTES ? "" : " ...");
}

static int print_broken(struct check *check, const struct record_line *line, const char *fault)
{
	const char *expected = replay_expected(&check->replay);

	printf("%s:%" PRIu64 ": event %" PRIu64 ": %s\n", check->record_path, line->number,
	       check->replay.events, fault);
	print_cut("event", line->text, line->length);
	print_cut("expected", expected, strlen(expected));
	return BROKEN;
}

static int print_unreadable(const struct check *check, uint64_t line, const char *fault)
{
	fprintf(stderr, "monitor_check: %s:%" PRIu64 ": %s\n", check->record_path, line, fault);
	return UNREADABLE;
}

/* The sentence of check_history tells where. */
static int print_history_fault(const struct check *check, const char *fault)
{
	if (check_history_unreadable(check->history)) {
		fprintf(stderr, "monitor_check: %s\n", fault);
		return UNREADABLE;
	}
	printf("%s\n", fault);
	return BROKEN;
}

static int check_event(struct check *check, struct record_line *line)
{
	const bool is_first = check->replay.events == 0;
	const char *fault = replay_step(&check->replay, line);
	const struct dmonitor_effect *effects;
	size_t count;

	if (fault != NULL)
		return check->replay.unusable ? print_unreadable(check, line->number, fault)
		                              : print_broken(check, line, fault);
	if (check->history == NULL)
		return HOLDS;
	effects = dmonitor_reference_effects(check->replay.reference, &count);
	if (is_first)
		fault = check_history_begin(check->history, check->replay.server);
	if (fault == NULL)
		fault = check_history_event(check->history, line->number, line->event.now_ns,
		                            effects, count);
	return fault == NULL ? HOLDS : print_history_fault(check, fault);
}

static void print_signals(const struct dmonitor_reference_counts *counts)
{
	const uint64_t pending = counts->signals - counts->signals_used - counts->signals_dropped;

	printf("signals       %" PRIu64 " woke a waiter: %" PRIu64 " led to a grant, %" PRIu64
	       " dropped because no waiter remained",
	       counts->signals, counts->signals_used, counts->signals_dropped);
	if (pending > 0)
		printf(", %" PRIu64 " still pending", pending);
	printf("; passed on to the next waiter %" PRIu64 " time%s; %" PRIu64 " found no waiter\n",
	       counts->signals_passed, sentence_s(counts->signals_passed), counts->signals_empty);
	printf("broadcasts    %" PRIu64 "; waiters woken %" PRIu64 "\n", counts->broadcasts,
	       counts->broadcast_woken);
}

static void print_queues(const struct dmonitor_reference *reference)
{
	const struct dmonitor_reference_counts *counts = dmonitor_reference_counts(reference);
	const struct dmonitor_item_totals items = dmonitor_reference_items(reference);
	const int64_t ready = items.counts[DMONITOR_ITEM_READY];
	const int64_t reserved = items.counts[DMONITOR_ITEM_RESERVED];
	const int64_t delayed = items.counts[DMONITOR_ITEM_DELAYED];

	printf("queues        %" PRIu64 "; redeliveries %" PRIu64
	       "; retries of failed items %" PRIu64 "\n",
	       counts->queues, counts->redeliveries, counts->retries);
	printf("items         %" PRIu64 " admitted: %" PRIu64 " acknowledged, %" PRIu64
	       " taken without reservation, %" PRId64 " failed, %" PRIu64 " discarded, %" PRId64
	       " remaining",
	       counts->items_admitted, counts->items_acknowledged, counts->items_taken,
	       items.counts[DMONITOR_ITEM_FAILED], counts->items_discarded,
	       ready + reserved + delayed);
	if (delayed > 0)
		printf(" (%" PRId64 " ready, %" PRId64 " reserved, %" PRId64 " delayed)", ready,
		       reserved, delayed);
	else if (ready + reserved > 0)
		printf(" (%" PRId64 " ready, %" PRId64 " reserved)", ready, reserved);
	printf("\n");
	if (counts->items_admitted > 0 && counts->items_acknowledged == counts->items_admitted)
		printf("              every admitted item was acknowledged exactly once\n");
}

static void print_counts(const struct check *check)
{
	const struct dmonitor_reference_counts *counts =
	    dmonitor_reference_counts(check->replay.reference);
	const int64_t span_ns = check->replay.last_ns - check->replay.first_ns;
	const uint64_t ended = counts->ended_goodbye + counts->ended_lease +
	                       counts->ended_probation + counts->ended_evicted + counts->ended_hold;

	printf("events        %" PRIu64 " in %.3f s\n", counts->events, (double)span_ns / 1e9);
	printf("clients       %" PRIu64 "; %" PRIu64 " ended: %" PRIu64
	       " disconnected cleanly, %" PRIu64 " did not reconnect, %" PRIu64
	       " let the lease expire\n",
	       counts->clients, ended, counts->ended_goodbye, counts->ended_probation,
	       counts->ended_lease);
	if (counts->ended_evicted > 0)
		printf("              %" PRIu64 " evicted\n", counts->ended_evicted);
	if (counts->ended_hold > 0)
		printf("              %" PRIu64 " exceeded --max-hold-ms\n", counts->ended_hold);
	if (counts->ended_lease + counts->ended_probation > 0)
		printf("              expired sessions were closed at most %.3f ms late\n",
		       (double)counts->late_ns / 1e6);
	printf("monitors      at most %" PRIu64 " at a time; %" PRIu64 " abandonment%s\n",
	       counts->monitors_most, counts->abandonments, sentence_s(counts->abandonments));
	printf("grants        %" PRIu64 "; waits %" PRIu64 "; timeouts %" PRIu64 "\n",
	       counts->grants, counts->waits, counts->time_outs);
	if (counts->seizures > 0)
		printf("              %" PRIu64 " seized from a stalled borrower\n",
		       counts->seizures);
	print_signals(counts);
	if (counts->queues > 0)
		print_queues(check->replay.reference);
	printf("error replies %" PRIu64 "\n", counts->errors);
}

static void print_history_counts(const struct check_history_counts *counts)
{
	printf("histories     %" PRIu64 " client%s, %" PRIu64 " calls; %" PRIu64
	       " acquisitions match the record\n",
	       counts->clients, sentence_s(counts->clients), counts->calls, counts->matched);
	if (counts->unsure > 0)
		printf("              %" PRIu64
		       " calls with an outcome unknown to the client; %" PRIu64 " took effect\n",
		       counts->unsure, counts->unsure_took_effect);
	if (counts->uncovered > 0)
		printf("              %" PRIu64 " calls were made after the end of the record\n",
		       counts->uncovered);
	if (counts->other_clock > 0)
		printf("              %" PRIu64
		       " clients on other machines: their timestamps were not compared\n",
		       counts->other_clock);
	if (counts->overlaps > 0)
		printf(
		    "overlaps      %" PRIu64
		    " time%s a client whose session had ended still assumed that it held a monitor "
		    "with a new owner, for at most %.3f ms; fencing tokens distinguish the two\n",
		    counts->overlaps, sentence_s(counts->overlaps),
		    (double)counts->overlap_most_ns / 1e6);
}

static int conclude(struct check *check, enum record_kind end)
{
	const bool clean = end == RECORD_END;

	if (check->replay.events == 0)
		return print_unreadable(check, 1, "the record contains no events");
	if (check->history != NULL) {
		const char *fault = check_history_end(check->history, clean);

		if (fault != NULL)
			return print_history_fault(check, fault);
	}
	print_counts(check);
	if (check->history != NULL)
		print_history_counts(check_history_counts(check->history));
	if (end == RECORD_TORN)
		printf("end           torn: the server was killed while writing the last line, "
		       "which is ignored\n");
	else
		printf("end           %s\n", clean ? "clean: the server shut down on request"
		                                   : "open: the server was killed, is still "
		                                     "running, or could not write the record");
	printf("all rules hold\n");
	return HOLDS;
}

static int run(struct check *check)
{
	enum record_kind kind = RECORD_OVER;
	struct record_line *line;
	int status = HOLDS;

	check->shown_ns = isatty(STDERR_FILENO) ? dmonitor_clock_now_ns() : 0;
	while (status == HOLDS &&
	       (kind = record_reader_next(check->reader, &line)) == RECORD_EVENT) {
		status = check_event(check, line);
		show_progress(check);
	}
	hide_progress(check);
	if (status != HOLDS)
		return status;
	if (kind == RECORD_BROKEN)
		return print_unreadable(check, line->number, line->fault);
	if (kind == RECORD_END && record_reader_next(check->reader, &line) != RECORD_OVER)
		return print_unreadable(check, line->number,
		                        "unexpected data after the end marker");
	return conclude(check, kind);
}

static int open_all(struct check *check)
{
	const char *fault = NULL, *failed = check->record_path;
	int result = record_reader_open(check->record_path, &check->reader, &fault);

	if (result == 0 && check->history_count > 0)
		result = check_history_open(check->history_paths, check->history_count,
		                            &check->history, &failed);
	if (result == 0)
		return HOLDS;
	fprintf(stderr, "monitor_check: cannot read %s: %s\n", failed,
	        fault != NULL ? fault : strerror(result));
	return UNREADABLE;
}

static int add_history(struct option_parser *parser)
{
	struct check *check = parser->target;

	check->history_paths[check->history_count++] = parser->value;
	return OPTIONS_CONTINUE;
}

static int print_version(struct option_parser *parser)
{
	printf("%s %s, records of version %d\n", parser->program, DMONITOR_VERSION,
	       DMONITOR_RECORD_VERSION);
	return 0;
}

static const struct option_row rows[] = {
	{ .help =
	      "usage: monitor_check RECORD [--history FILE]...\n\n"
	      "Verifies that a run of monitor_server was correct. RECORD is a file written by\n"
	      "'monitor_server --record FILE'. Each event is replayed through the server's\n"
	      "state machine and through an independent reference model; both must produce the\n"
	      "recorded replies.\n\n" },
	{ "--history", "FILE", add_history,
	  .help = "also check a history of client calls (see history_path in struct "
	          "dmonitor_options): each call that returned must have taken effect exactly once, "
	          "between its start and its return; may be repeated" },
	{ "--help", NULL, option_help, .help = "print this help" },
	{ "--version", NULL, print_version, .help = "print the version" },
	{ .help =
	      "\nOn success, prints a summary of the run and 'all rules hold'. Otherwise prints\n"
	      "the violated rule, the event and the expected replies. The rules (I2, I4 and so\n"
	      "on) are listed in monitor/DESIGN.md in the source tree.\n\n"
	      "Exit status: 0 all rules hold, 1 a rule is violated, 2 usage error or\n"
	      "unreadable file.\n" },
	{ .help = NULL },
};

static int read_options(int argc, char **argv, struct check *check)
{
	struct option_parser parser = { "monitor_check", rows, check, .has_operands = true };
	const int status = options_read(&parser, argc, argv);

	if (status >= 0)
		return status;
	if (parser.operand_count == 0)
		return options_refuse(&parser, "missing RECORD argument");
	if (parser.operand_count > 1)
		return options_refuse(&parser,
		                      "only one record can be checked; unexpected argument %s",
		                      parser.operands[1]);
	check->record_path = parser.operands[0];
	return OPTIONS_CONTINUE;
}

int main(int argc, char **argv)
{
	struct check check = { .history_paths = calloc((size_t)argc + 1, sizeof(char *)) };
	int status;

	descriptors_keep_standard();
	if (check.history_paths == NULL) {
		fprintf(stderr, "monitor_check: out of memory\n");
		return UNREADABLE;
	}
	status = read_options(argc, argv, &check);
	if (status < 0 && (status = open_all(&check)) == HOLDS)
		status = run(&check);
	if (standard_output_flush() != 0) { /* a verdict that nobody can read is none */
		fprintf(stderr, "monitor_check: cannot write to stdout: %s\n",
		        strerror(standard_output_flush()));
		status = status == HOLDS ? UNREADABLE : status;
	}
	record_reader_close(&check.reader);
	check_history_close(&check.history);
	replay_fini(&check.replay);
	free(check.history_paths);
	return status;
}
