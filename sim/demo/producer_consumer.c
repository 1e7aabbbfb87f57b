/*
 * producer_consumer.c: the demo. Producers and consumers, each a process, share a bounded buffer;
 * one sees it fill and empty, and at the end whether all was right.
 *
 * This process only watches: it never talks to the server, so that no ZeroMQ context exists in it
 * and a worker's death cannot hurt it. Whatever ends it ends the others.
 */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "crew.h"
#include "sim/process/interrupt.h"
#include "sim/rendezvous/join_command.h"
#include "sim/rendezvous/joiner.h"
#include "killer.h"
#include "observer.h"
#include "options.h"
#include "sim/process/temp_dir.h"
#include "screen.h"
#include "sim/process/server_process.h"
#include "monitor/base/standard_output.h"
#include "sim/process/workers.h"

enum { EXIT_WRONG = 1, EXIT_USAGE = 2, EXIT_SIGNAL = 128 };

static const int64_t redraw_ns = 40 * DMONITOR_NS_PER_MS;

/* Until all are ready: for a connection each, and more for many, who share few processors. */
static const int64_t ready_ns = 10 * DMONITOR_NS_PER_S;
static const int64_t ready_each_ns = 20 * DMONITOR_NS_PER_MS;

/* Print why it failed, unless an interruption is the reason, and return the exit status. */
static int complain(const char *sentence)
{
	const int signal_number = interrupt_pending();

	if (signal_number != 0)
		return EXIT_SIGNAL + signal_number;
	fprintf(stderr, "producer_consumer: %s\n", sentence);
	return EXIT_WRONG;
}

static int complain_errno(const char *what, int error)
{
	char sentence[128];

	snprintf(sentence, sizeof(sentence), "%s: %s", what, strerror(error));
	return complain(sentence);
}

/* Something could not be printed. Who has had enough knows that, and gets the status of a program
 * that the signal has ended. */
static int complain_of_output(void)
{
	const int error = standard_output_flush();

	return error == EPIPE ? EXIT_SIGNAL + SIGPIPE
	                      : complain_errno("cannot write to stdout", error);
}

/* Whether the picture needs snapshots from the server. */
static bool is_observed(const struct options *options)
{
	return options->show_monitor || options->storage == BOUNDED_BUFFER_SERVER;
}

/* Start the workers at once, and show what they do until all have ended. ${observer} may be NULL.
 */
static int watch(struct workers *workers, struct crew *crew, struct observer *observer, bool plain,
                 struct killer *killer)
{
	struct snapshot snapshot;
	struct history history;
	struct picture picture;
	struct screen screen;
	bool ended = false;
	int error;

	crew_follow(crew, &history, &picture);
	picture.monitor = observer != NULL ? &snapshot : NULL;
	if ((error = screen_init(&screen, plain, &picture)) != 0)
		return error;
	workers_go(workers, dmonitor_clock_now_ns());
	killer_start(killer);
	do {
		if (observer != NULL)
			observer_fetch(observer, &snapshot);
		if (picture.queue)
			crew_name_waiters(crew, &snapshot);
		if ((error = screen_show(&screen, &history)) != 0 || ended ||
		    (error = killer_strike(killer, workers, crew, &screen.picture)) != 0)
			break;
		error = workers_await_end(workers, redraw_ns);
		ended = error == 0;
	} while (ended || error == ETIMEDOUT);
	screen_fini(&screen);
	return error;
}

/* Print what came of it. */
static int report(const struct crew *crew, int64_t duration_ns)
{
	struct audit_result result;
	char sentence[512];
	int error;

	if ((error = crew_audit(crew, &result)) != 0)
		return complain_errno("cannot run the audit", error);
	audit_describe(&result, sentence, sizeof(sentence));
	printf("%" PRIu64 " items produced and %" PRIu64 " consumed in %.3f s\naudit: %s\n",
	       result.produced, result.consumed - result.redelivered,
	       (double)duration_ns / (double)DMONITOR_NS_PER_S, sentence);
	if (standard_output_flush() != 0)
		return complain_of_output();
	return audit_ok(&result) ? 0 : EXIT_WRONG;
}

static void print_invitation(const struct options *options, const char *endpoint)
{
	const bool named = strcmp(options->gathering, OPTIONS_GATHERING) != 0;
	const struct join_command command = { "--join", endpoint,
		                              named ? options->gathering : NULL };

	join_command_print_heading(&command, stdout);
	join_command_print(&command, "producer", options->producers, stdout);
	putchar('\n');
	join_command_print(&command, "consumer", options->consumers, stdout);
	putchar('\n');
}

/* Wait until all have joined, however long it takes, and say who is missing. */
static int await_joiners(struct workers *workers, const struct crew *crew,
                         const struct options *options, const char *endpoint)
{
	size_t producers = SIZE_MAX, consumers = SIZE_MAX;
	int error = ETIMEDOUT;

	print_invitation(options, endpoint);
	for (;;) {
		const size_t here[] = { crew_present(crew, true), crew_present(crew, false) };

		if (here[0] != producers || here[1] != consumers)
			printf("%zu of %" PRIu64 " producers and %zu of %" PRIu64
			       " consumers have joined\n",
			       here[0], options->producers, here[1], options->consumers);
		if (standard_output_flush() != 0)
			return EIO;
		if (error != ETIMEDOUT)
			return error;
		producers = here[0];
		consumers = here[1];
		error = workers_await_ready(workers, redraw_ns);
	}
}

static int await_ready(struct workers *workers, const struct crew *crew,
                       const struct options *options, const char *endpoint)
{
	const int64_t workers_count = (int64_t)(options->producers + options->consumers);

	if (options->gather)
		return await_joiners(workers, crew, options, endpoint);
	return workers_await_ready(workers, ready_ns + workers_count * ready_each_ns);
}

static int run_workers(struct workers *workers, struct crew *crew, const struct options *options,
                       const struct crew_plan *plan, struct killer *killer)
{
	struct observer *observer = NULL;
	int64_t begin_ns;
	int error;

	if ((error = await_ready(workers, crew, options, plan->endpoint)) == 0) {
		/* All have the buffer open. Without a name it goes with the last of them, however
		 * they and this process end. */
		crew_remove_buffer(crew);
		if (is_observed(options) &&
		    (error = observer_start(plan->endpoint, plan->buffer_name,
		                            plan->storage == BOUNDED_BUFFER_SERVER, &observer)) !=
		        0)
			return complain_errno("cannot start the observer process", error);
		begin_ns = dmonitor_clock_now_ns();
		error = watch(workers, crew, observer, options->plain, killer);
		observer_stop(&observer);
		if (error == 0) {
			killer_report(killer);
			return report(crew, dmonitor_clock_now_ns() - begin_ns);
		}
	}
	if (error == EHOSTDOWN)
		return complain(killer->trouble);
	if (error == EIO)
		return complain_of_output();
	if (error == ENOMEM)
		return complain_errno("cannot display the simulation", error);
	return complain(crew_trouble(crew) != NULL ? crew_trouble(crew) : workers_error(workers));
}

static void tell(const char *sentence)
{
	fprintf(stderr, "producer_consumer: %s\n", sentence);
}

/* The gathering of a crew that joins. */
static int make_gathering(const struct options *options, struct crew_plan *plan,
                          struct gathering_plan *gathering)
{
	*gathering = (struct gathering_plan){ .endpoint = plan->endpoint,
		                              .name = options->gathering,
		                              .producers = plan->producers,
		                              .consumers = plan->consumers,
		                              .buffer = plan->buffer_name,
		                              .capacity = plan->capacity,
		                              .item_bytes = plan->item_bytes,
		                              .queue = plan->storage == BOUNDED_BUFFER_SERVER,
		                              .tell = tell,
		                              .task = crew_task(plan) };
	if (gathering->task == NULL)
		return ENOMEM;
	plan->gathering = gathering;
	return gathering_name(gathering);
}

/* Leave nothing on a server that goes on; and keep ${server}, which is ours, until those who have
 * joined know that it was not the server that ended them. */
static int clear(const struct options *options, const struct crew *crew,
                 const struct gathering_plan *gathering, const struct server_process *server,
                 int status)
{
	const bool ours = options->server == NULL;

	if (options->gather && (!ours || (status != 0 && !server_process_ended(server))))
		return gathering_sweep(gathering);
	if (options->storage != BOUNDED_BUFFER_SHARED_MEMORY && !ours)
		return crew_discard_buffer(crew);
	return 0;
}

static int run_crew(const struct options *options, const char *endpoint,
                    struct server_process *server, int stop_fd)
{
	struct killer killer = { .server = server,
		                 .of_consumers.interval_ns =
		                     options->kill_consumer_ms * DMONITOR_NS_PER_MS,
		                 .of_server.interval_ns =
		                     options->kill_server_ms * DMONITOR_NS_PER_MS };
	char name[64];
	struct gathering_plan gathering = { .task = NULL };
	struct crew_plan plan = { .endpoint = endpoint,
		                  .buffer_name = name,
		                  .producers = options->producers,
		                  .consumers = options->consumers,
		                  .items = options->items,
		                  .capacity = options->capacity,
		                  .item_bytes = options->item_bytes,
		                  .storage = options->storage,
		                  .batch = options->batch,
		                  .ack = options->ack,
		                  .consumers_die = options->kill_consumer_ms > 0,
		                  .produce = options->produce,
		                  .consume = options->consume,
		                  .seed = options->seed,
		                  .poll_interval_ms = options->poll_interval_ms,
		                  .hold_ms = options->hold_ms,
		                  .lend = options->lend,
		                  .server_dies = options->kill_server_ms > 0 };
	struct workers_plan workers_plan = { .count = plan.producers + plan.consumers,
		                             .run = crew_run,
		                             .name = crew_name,
		                             .stop_fd = stop_fd };
	struct workers *workers;
	struct crew *crew;
	int error, status;

	/* Nobody else on the same server may share the buffer: the audit would count their items.
	 */
	snprintf(name, sizeof(name), "producer_consumer/%ld.%" PRId64, (long)getpid(),
	         dmonitor_clock_now_ns());
	if ((error = options->gather ? make_gathering(options, &plan, &gathering) : 0) != 0 ||
	    (error = crew_new(&plan, &crew)) != 0) {
		free(gathering.task);
		return complain_errno("cannot allocate the workers' logs", error);
	}
	workers_plan.context = crew;
	if ((error = workers_start(&workers_plan, &workers)) != 0) {
		status = complain_errno("cannot start the workers", error);
	} else {
		/* From here on a stdout that is gone is an error like others, to clean up after. */
		signal(SIGPIPE, SIG_IGN);
		status = run_workers(workers, crew, options, &plan, &killer);
		workers_free(&workers);
		crew_remove_buffer(crew);
	}
	if ((error = clear(options, crew, &gathering, server, status)) != 0 && status == 0)
		status = complain_errno("cannot remove the buffer from the server", error);
	crew_free(&crew);
	free(gathering.task);
	return status;
}

/* Users of the dmonitor command or the Python package may expect DMONITOR_SERVER to apply. */
static void print_server(const struct options *options, const char *endpoint, FILE *out)
{
	const char *variable = getenv("DMONITOR_SERVER");

	fputs("server: ", out);
	join_command_print_endpoint(endpoint, out);
	if (options->server == NULL && options->join == NULL)
		fputs(" (started for this run; --server selects a running one)", out);
	fputc('\n', out);
	if (variable != NULL && variable[0] != '\0' && strcmp(variable, endpoint) != 0)
		fprintf(out,
		        "DMONITOR_SERVER is set but not used; to use it: %s \"$DMONITOR_SERVER\"\n",
		        options->join != NULL ? "--join" : "--server");
}

static void print_plan(const struct options *options, const char *endpoint)
{
	char produce[64], consume[64];

	distribution_describe(&options->produce, produce, sizeof(produce));
	distribution_describe(&options->consume, consume, sizeof(consume));
	printf("%" PRIu64 " producers of %" PRIu64 " items, %" PRIu64
	       " consumers, a buffer of %" PRIu64 "; seed %" PRIu64 "\n"
	       "produce time: %s; consume time: %s\n",
	       options->producers, options->items, options->consumers, options->capacity,
	       options->seed, produce, consume);
	if (options->hold_ms > 0)
		printf("each put and get holds the monitor for %" PRId64 " ms\n", options->hold_ms);
	if (options->storage == BOUNDED_BUFFER_SERVER)
		printf("the buffer is a queue in the server; batch size %" PRIu64
		       ", %s acknowledgements\n",
		       options->batch, options->ack ? "with" : "without");
	print_server(options, endpoint, stdout);
	printf("\n");
}

/* With a server of its own, or the one that was named. */
static int run(const struct options *options, int stop_fd)
{
	char bind[128], sentence[512];
	const char *arguments[6] = {};
	size_t count = 0;
	char journal[PATH_MAX + 16];
	struct temp_dir *folder = NULL;
	struct server_process_options server_options = {
		.program = options->server_program,
		.bind = bind,
		.arguments = arguments,
		.clients = options->producers + options->consumers + is_observed(options)
	};
	struct server_process *server = NULL;
	const char *endpoint = options->server;
	int error, status;

	if (endpoint == NULL) {
		error = 0;
		if (options->bind != NULL)
			server_options.bind = options->bind;
		else
			error = server_process_endpoint_for(options->transport, bind, sizeof(bind));
		if (error != 0)
			return complain_errno("cannot choose an endpoint for the server", error);
		if (options->kill_server_ms > 0) {
			error = temp_dir_make(temp_dir_parent(TEMP_DIR_DISK), "dmonitor-journal",
			                      &folder);
			if (error != 0)
				return complain_errno("cannot create a directory for the journal",
				                      error);
			snprintf(journal, sizeof(journal), "%s/journal", folder->path);
			arguments[count++] = "--journal";
			arguments[count++] = journal;
			arguments[count++] = "--sync";
			arguments[count++] = "process";
		} else if (options->bind != NULL) {
			arguments[count++] = "--in-memory";
		}
		if (options->allow_plain)
			arguments[count] = "--allow-plain";
		if (server_process_start(&server_options, &server, sentence, sizeof(sentence)) !=
		    0) {
			temp_dir_remove(&folder);
			return complain(sentence);
		}
		endpoint = server_process_endpoint(server);
	}
	print_plan(options, endpoint);
	status = run_crew(options, endpoint, server, stop_fd);
	if (server_process_stop(&server, sentence, sizeof(sentence)) != 0 && status == 0)
		status = complain(sentence);
	temp_dir_remove(&folder);
	return status;
}

static void say_that_we_wait(void)
{
	fprintf(stderr, "producer_consumer: waiting for a coordinator (--gather) to start\n");
}

/* Be one worker of a demo that somebody else watches. */
static int join(const struct options *options, int stop_fd)
{
	const struct joiner_plan plan = { .endpoint = options->join,
		                          .gathering = options->gathering,
		                          .role = strcmp(options->role, "producer") == 0
		                                      ? GATHERING_PRODUCER
		                                      : GATHERING_CONSUMER,
		                          .work = crew_join,
		                          .patience_ns = -1,
		                          .waiting = say_that_we_wait,
		                          .stop_fd = stop_fd };
	struct joiner_result result;

	print_server(options, options->join, stderr);
	return joiner_run(&plan, &result) == 0 ? 0 : complain(result.error);
}

int main(int argc, char *argv[])
{
	struct options options;
	int stop_fd, error, status;

	descriptors_keep_standard();
	descriptors_raise();      /* each worker takes one */
	signal(SIGCHLD, SIG_DFL); /* where it is ignored no child can be waited for */
	if ((status = options_parse(argc, argv, &options)) >= 0)
		return standard_output_flush() == 0 ? status : complain_of_output();
	if (options.join == NULL && !options.seeded &&
	    getrandom(&options.seed, sizeof(options.seed), 0) != sizeof(options.seed))
		return complain_errno("cannot generate a random seed", errno);
	if ((error = interrupt_open(&stop_fd)) != 0)
		return complain_errno("cannot set up signal handling", error);
	return options.join != NULL ? join(&options, stop_fd) : run(&options, stop_fd);
}
