/* simulator.c: the harness's side of simulator.h, and the transfer that both sides use. */
#include "simulator.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "monitor/base/clock.h"
#include "monitor/base/own_file.h"
#include "sim/process/interrupt.h"
#include "monitor/base/sentence.h"
#include "perf/machine/machine.h"
#include "perf/scenario/simulated.h"
#include "perf/trace/trace.h"

#define PROGRAM "simulator"
#define REMEDY  "reduce the number of workers, duration, payload or batch"

enum { LOOK_MS = 100 };

bool simulator_transfer(int socket, enum simulator_direction direction, void *data, size_t bytes)
{
	for (size_t done = 0; done < bytes;) {
		char *at = (char *)data + done;
		const ssize_t count = direction == SIMULATOR_SEND
		                          ? send(socket, at, bytes - done, MSG_NOSIGNAL)
		                          : recv(socket, at, bytes - done, 0);
		if (count > 0)
			done += (size_t)count;
		else if (count == 0 || errno != EINTR)
			return false;
	}
	return true;
}

struct transfer {
	int socket;
	enum simulator_direction direction;
	bool good;
};

/* Returns the array. A receiver gets a new one, because ${array} is the sender's address. */
static void *transfer_array(struct transfer *transfer, void *array, size_t bytes)
{
	if (transfer->direction == SIMULATOR_RECEIVE)
		array = transfer->good && bytes > 0 ? malloc(bytes) : NULL;
	if (transfer->good && bytes > 0)
		transfer->good =
		    array != NULL &&
		    simulator_transfer(transfer->socket, transfer->direction, array, bytes);
	return array;
}

bool simulator_transfer_result(int socket, enum simulator_direction direction,
                               struct run_result *result)
{
	struct transfer transfer = {
		socket, direction, simulator_transfer(socket, direction, result, sizeof(*result))
	};
#define ARRAY(array, count) ((array) = transfer_array(&transfer, array, (count) * sizeof(*(array))))
	ARRAY(result->lines, result->line_count);
	ARRAY(result->window.intervals, result->window.interval_count);
	ARRAY(result->items.intervals, result->items.interval_count);
	ARRAY(result->samples.rows, result->samples.count);
	ARRAY(result->torture.faults, result->torture.fault_count);
#undef ARRAY
	return transfer.good;
}

bool simulator_transfer_trace(int socket, enum simulator_direction direction,
                              struct factors *factors)
{
	const bool sends = direction == SIMULATOR_SEND && factors->trace_rows != NULL;
	size_t bytes = sends ? trace_bytes(factors->trace_rows->count) : 0;
	struct transfer transfer = { socket, direction,
		                     simulator_transfer(socket, direction, &bytes, sizeof(bytes)) };
	factors->trace_rows =
	    transfer_array(&transfer, (void *)(uintptr_t)factors->trace_rows, bytes);
	return transfer.good;
}

int simulator_check_memory(const struct factors *factors, char why[KEYS_SENTENCE_BYTES])
{
	const double needed = simulated_memory_bytes(factors);
	const double available = (double)machine_available_bytes("");
	if (needed <= available)
		return 0;
	return sentence(why, KEYS_SENTENCE_BYTES,
	                "simulating %zu workers needs about %.0f MB of memory, but only %.0f MB is "
	                "available; " REMEDY,
	                workload_workers(factors), needed / 1e6, available / 1e6);
}

/* Relay the child's progress. Returns whether the result follows. */
static bool follow(struct run *run, pid_t child, int socket)
{
	const struct run_request *request = run->request;
	const int64_t limit_kib = machine_available_bytes("") / 1024;
	struct simulator_progress progress = { .round = "starting", .p99_ns = -1, .virtual_ns = 1 };
	int64_t look_ns = 0;
	while (progress.round[0] != '\0') {
		struct pollfd fds[] = { { .fd = request->stop_fd, .events = POLLIN },
			                { .fd = socket, .events = POLLIN } };
		if (request->watch != NULL)
			request->watch(request->watcher,
			               &(struct run_view){ progress.round, progress.done,
			                                   progress.p99_ns, progress.virtual_ns });
		(void)poll(fds, 2, LOOK_MS);
		if (fds[0].revents != 0 ||
		    (fds[1].revents != 0 &&
		     !simulator_transfer(socket, SIMULATOR_RECEIVE, &progress, sizeof(progress))))
			return false;
		if (dmonitor_clock_now_ns() < look_ns)
			continue;
		look_ns = dmonitor_clock_now_ns() + LOOK_MS * DMONITOR_NS_PER_MS;
		if (process_usage_max_rss_kib(child) > limit_kib) {
			run_fail(run,
			         "the simulation has used the available %.0f MB of memory; " REMEDY,
			         (double)limit_kib * 1024 / 1e6);
			return false;
		}
	}
	return true;
}

static bool converse(struct run *run, pid_t child, int socket)
{
	struct simulator_job job = { SIMULATOR_LAYOUT, run->request->seed, *run->factors, "" };
	sentence(job.profile, sizeof(job.profile), "%s", profile_text(job.factors.rate_profile));
	const int64_t started_at_ns = run->result->started_at_ns;
	job.factors.lease_ns = simulated_lease_ns(run->factors);
	if (!simulator_transfer(socket, SIMULATOR_SEND, &job, sizeof(job)) ||
	    !simulator_transfer_trace(socket, SIMULATOR_SEND, &job.factors) ||
	    !follow(run, child, socket))
		return false;
	const bool complete = simulator_transfer_result(socket, SIMULATOR_RECEIVE, run->result);
	if (!complete) {
		run_result_fini(run->result);
		run_result_init(run->result);
	}
	run->result->started_at_ns = started_at_ns;
	return complete;
}

static void supervise(struct run *run, pid_t child, int socket)
{
	const bool complete = converse(run, child, socket);
	const int status = child_stop(child);
	if (complete)
		return;
	if (WIFEXITED(status))
		run_fail(run, "the simulator exited with status %d", WEXITSTATUS(status));
	else
		run_fail(
		    run,
		    "the simulator was killed by signal %d (%s); if it ran out of memory, " REMEDY,
		    WTERMSIG(status), strsignal(WTERMSIG(status)));
}

void simulator_run(struct run *run)
{
	char program[PATH_MAX];
	int sockets[2];
	if (own_file_of_engine(PROGRAM, program, sizeof(program)) != 0) {
		run_fail(run,
		         "the program `" PROGRAM "` was not found next to this program or in the "
		         "installation directory; run make, or reinstall");
		return;
	}
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0) {
		run_fail(run, "cannot connect to the simulator: %s", strerror(errno));
		return;
	}
	const struct child_program simulator = { (const char *[]){ program, NULL },
		                                 .prepare = interrupt_leave_to_parent };
	const pid_t child = child_start(&simulator, sockets[1], STDOUT_FILENO, STDERR_FILENO);
	const int failure = errno;
	close(sockets[1]);
	if (child < 0)
		run_fail(run, "cannot start the simulator: %s", strerror(failure));
	else
		supervise(run, child, sockets[0]);
	close(sockets[0]);
}
