/* classic.c: from the options to the exit status of a classic problem. */
#include "classic.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "sim/process/interrupt.h"
#include "sim/process/server_process.h"
#include "monitor/base/standard_output.h"
#include "sim/process/workers.h"
#include "classic_options.h"
#include "participant.h"

enum { EXIT_SIGNAL = 128 };

/* Until all are ready: for a connection each, and more for many, who share few processors. */
static const int64_t ready_ns = 10 * DMONITOR_NS_PER_S;
static const int64_t ready_each_ns = 20 * DMONITOR_NS_PER_MS;

/* Print why it failed, unless an interruption is the reason, and return the exit status. */
static int complain(const struct classic *classic, const char *what, const char *why)
{
	const int signal_number = interrupt_pending();

	if (signal_number != 0)
		return EXIT_SIGNAL + signal_number;
	fprintf(stderr, "%s: %s%s\n", classic->name, what, why);
	return EXIT_WRONG;
}

/* Something could not be printed. Who has had enough knows that, and gets the status of a program
 * that the signal has ended. */
static int complain_of_output(const struct classic *classic)
{
	const int error = standard_output_flush();

	return error == EPIPE ? EXIT_SIGNAL + SIGPIPE
	                      : complain(classic, "cannot write to stdout: ", strerror(error));
}

static size_t participants(const struct classic *classic)
{
	size_t count = 0;

	for (size_t role = 0; role < CLASSIC_ROLES_MAX && classic->roles[role].name != NULL; role++)
		count += (size_t)*classic->roles[role].count;
	return count;
}

/* Who process ${index} is: those of the first role, those of the second, and the witness. */
static void who_is(const struct classic *classic, size_t index, size_t *role, size_t *number)
{
	*number = index;
	for (*role = 0; *role < CLASSIC_ROLES_MAX && classic->roles[*role].name != NULL; ++*role) {
		if (*number < *classic->roles[*role].count)
			return;
		*number -= (size_t)*classic->roles[*role].count;
	}
	*role = PARTICIPANT_WITNESS;
}

static void name_of(void *context, size_t index, char *text, size_t room_bytes)
{
	const struct participant_run *run = context;
	size_t role, number;

	who_is(run->classic, index, &role, &number);
	if (role == PARTICIPANT_WITNESS)
		snprintf(text, room_bytes, "the witness");
	else
		snprintf(text, room_bytes, "%s %zu", run->classic->roles[role].name, number + 1);
}

/* What the witness tells, once it is the last. Returns the exit status. */
static int testify(const struct classic *classic, struct participant *self)
{
	const char *unfinished;

	participant_enter_last(self);
	unfinished = classic->tell();
	for (size_t role = 0; role < CLASSIC_ROLES_MAX; role++)
		for (size_t i = 0; i < CLASSIC_ROLE_MAX; i++)
			if (participant_died(self, role, i))
				printf("%s %zu died\n", classic->roles[role].name, i + 1);
	printf("the invariant held at all %" PRIu64 " releases of the monitor\n",
	       participants_checks(self));
	participant_exit_last(self);
	if (unfinished == NULL)
		return 0;
	fflush(stdout);
	return complain(classic, unfinished, "");
}

/* Be process ${index}; ${worker} is NULL if there is no parent. */
static int play(void *context, size_t index, struct worker *worker)
{
	const struct participant_run *run = context;
	struct participant *self;
	size_t role, number;
	int status = 0;

	who_is(run->classic, index, &role, &number);
	self = participant_open(run, role, number);
	if (worker != NULL)
		worker_ready(worker);
	if (role == PARTICIPANT_WITNESS)
		status = testify(run->classic, self);
	else
		run->classic->roles[role].live(self, number);
	participant_close(&self);
	if (standard_output_flush() != 0)
		status = complain_of_output(run->classic);
	return status;
}

/* Be the one whom the options name. */
static int play_part(struct participant_run *run, const char *part)
{
	const struct classic *classic = run->classic;

	for (size_t index = 0; index <= participants(classic); index++) {
		char name[64] = "witness";
		size_t role, number;

		who_is(classic, index, &role, &number);
		if (role != PARTICIPANT_WITNESS)
			snprintf(name, sizeof(name), "%s/%zu", classic->roles[role].name,
			         number + 1);
		if (strcmp(name, part) == 0)
			return play(run, index, NULL);
	}
	fprintf(
	    stderr,
	    "%s: --part: '%s' is not a participant of this run; expected ROLE/NUMBER or witness\n",
	    classic->name, part);
	return EXIT_USAGE;
}

/* Somebody has ended badly. Who was killed when all had come is the others' business, as it would
 * be if this were another machine. Returns 0 to go on, else the exit status; who failed has said
 * why. */
static int judge_end(struct workers *workers, struct participant_run *run, bool all_had_come)
{
	const size_t witness = participants(run->classic);
	char name[64], why[128];
	int wait_status;

	for (size_t i = 0; i <= witness; i++) {
		if (!workers_ended(workers, i, &wait_status) || wait_status == 0)
			continue;
		if (WIFEXITED(wait_status))
			return WEXITSTATUS(wait_status);
		if (all_had_come && i < witness && WTERMSIG(wait_status) == SIGKILL) {
			workers_end(workers, i);
			continue;
		}
		if (WTERMSIG(wait_status) == SIGPIPE) /* it printed, and nobody reads any more */
			return EXIT_SIGNAL + SIGPIPE;
		name_of(run, i, name, sizeof(name));
		snprintf(why, sizeof(why), " was killed by signal %d (%s)", WTERMSIG(wait_status),
		         strsignal(WTERMSIG(wait_status)));
		return complain(run->classic, name, why);
	}
	return 0;
}

/* Who they are, for whoever wants to kill one. */
static void print_processes(const struct workers *workers, const struct classic *classic)
{
	size_t index = 0;

	for (size_t role = 0; role < CLASSIC_ROLES_MAX && classic->roles[role].name != NULL;
	     role++) {
		printf("%s processes:", classic->roles[role].name);
		for (size_t i = 0; i < *classic->roles[role].count; i++)
			printf(" %ld", (long)workers_pid(workers, index++));
		printf("\n");
	}
}

static int watch(struct workers *workers, struct participant_run *run)
{
	const struct classic *classic = run->classic;
	const int64_t count = (int64_t)participants(classic) + 1;
	int status = 0, error;

	error = workers_await_ready(workers, ready_ns + count * ready_each_ns);
	if (error == ECHILD && (status = judge_end(workers, run, false)) != 0)
		return status;
	if (error != 0)
		return complain(classic, workers_error(workers), "");
	print_processes(workers, classic);
	if (standard_output_flush() != 0)
		return complain_of_output(classic);
	workers_go(workers, dmonitor_clock_now_ns());
	while (status == 0 && (error = workers_await_end(workers, -1)) != 0)
		status = error == ECHILD ? judge_end(workers, run, true)
		                         : complain(classic, workers_error(workers), "");
	return status;
}

static int run_participants(const struct classic *classic, struct participant_run *run, int stop_fd)
{
	const struct workers_plan plan = { .count = participants(classic) + 1,
		                           .run = play,
		                           .name = name_of,
		                           .context = run,
		                           .stop_fd = stop_fd };
	struct workers *workers;
	int error, status;

	if ((error = workers_start(&plan, &workers)) != 0)
		return complain(classic, "cannot start the processes: ", strerror(error));
	/* A stdout that is gone is an error like others, to clean up after. */
	signal(SIGPIPE, SIG_IGN);
	status = watch(workers, run);
	workers_free(&workers);
	return status;
}

/* With a server of its own, or the one that was named; all participants, or one. */
static int run(const struct classic *classic, const struct classic_options *options)
{
	char name[256], sentence[512];
	struct participant_run run = { .classic = classic,
		                       .endpoint = options->server,
		                       .monitor_name = name,
		                       .pace_ns = options->pace_ns };
	const struct server_process_options server_options = { .clients =
		                                                   participants(classic) + 1 };
	struct server_process *server = NULL;
	int stop_fd, status, error;

	/* Nobody else on the same server may meet this run's participants. */
	if (options->run != NULL)
		snprintf(name, sizeof(name), "%s/%s", classic->name, options->run);
	else
		snprintf(name, sizeof(name), "%s/%ld.%" PRId64, classic->name, (long)getpid(),
		         dmonitor_clock_now_ns());
	if (options->part != NULL)
		return play_part(&run, options->part);
	if ((error = interrupt_open(&stop_fd)) != 0)
		return complain(classic, "cannot set up signal handling: ", strerror(error));
	if (options->server == NULL) {
		if (server_process_start(&server_options, &server, sentence, sizeof(sentence)) != 0)
			return complain(classic, sentence, "");
		run.endpoint = server_process_endpoint(server);
	}
	status = run_participants(classic, &run, stop_fd);
	if (server_process_stop(&server, sentence, sizeof(sentence)) != 0 && status == 0)
		status = complain(classic, sentence, "");
	return status;
}

int classic_main(const struct classic *classic, int argc, char *argv[])
{
	struct classic_options options;
	int status;

	descriptors_keep_standard();
	descriptors_raise();      /* each participant takes one */
	signal(SIGCHLD, SIG_DFL); /* where it is ignored no child can be waited for */
	if ((status = classic_options_parse(classic, argc, argv, &options)) >= 0)
		return standard_output_flush() == 0 ? status : complain_of_output(classic);
	return run(classic, &options);
}
