/* outputs.c: buffers stdout and stderr, and writes each from a background thread. */
#include "outputs.h"

#include <errno.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/client/client_thread.h"
#include "monitor/transport/server_log.h"

enum { BUFFER_BYTES = 256 << 10, LINE_BYTES = 16 << 10, STACK_BYTES = 256 << 10 };
enum { WAIT_NS = 100000000, WAIT_DIVISOR = 100, EXIT_NS = 500000000 };
enum { POLL_US = 20, RETRY_US = 100000 };

static struct output {
	pthread_t thread;
	sem_t work; /* wakes the thread; a semaphore, because a signal handler must post it */
	atomic_bool running;
	_Atomic int64_t dropped, unreported;
	atomic_size_t used_bytes;
	int64_t charged_ns; /* accept_lines()'s wait budget is (now - this) / WAIT_DIVISOR */
	char bytes[BUFFER_BYTES], line[LINE_BYTES];
} outputs[2], *const errors = &outputs[1];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for changes to the buffers */
static bool has_blocked_thread;

/* The stream's write callback: buffer ${text}, or drop it if it does not fit. Then wait up to
 * WAIT_NS for the writer thread to empty the buffer, in two cases. (1) The buffer was empty:
 * waiting gets an event logged before clients see it. (2) A burst has just half filled the buffer:
 * waiting avoids dropping lines. So that slow output cannot stall the server, all waits share a
 * budget of 1/WAIT_DIVISOR of the elapsed time. Case 1 leaves WAIT_NS of it for case 2. */
static ssize_t accept_lines(void *context, const char *text, size_t size_bytes)
{
	struct output *output = context;
	const int64_t begin_ns = dmonitor_clock_now_ns();
	const int64_t credit_ns = MIN((begin_ns - output->charged_ns) / WAIT_DIVISOR, 2L * WAIT_NS);
	int64_t waited_ns = 0;

	pthread_mutex_lock(&lock);
	const size_t before = output->used_bytes;
	const bool fits = size_bytes <= BUFFER_BYTES - before;
	const bool is_burst = before < BUFFER_BYTES / 2 && before + size_bytes >= BUFFER_BYTES / 2;
	const int64_t limit_ns = is_burst ? MIN(credit_ns, WAIT_NS) : credit_ns - WAIT_NS;

	memcpy(output->bytes + before, text, fits ? size_bytes : 0);
	output->used_bytes += fits ? size_bytes : 0;
	output->dropped += !fits;
	output->unreported += !fits;
	pthread_mutex_unlock(&lock);
	if ((before == 0 || is_burst) && sem_post(&output->work) == 0)
		while (output->used_bytes > 0 && waited_ns < limit_ns && usleep(POLL_US) == 0)
			waited_ns = MIN(dmonitor_clock_now_ns() - begin_ns, limit_ns);
	output->charged_ns = begin_ns - (credit_ns - waited_ns) * WAIT_DIVISOR;
	return (ssize_t)size_bytes;
}

/* Write whole lines, if possible at most PIPE_BUF bytes, which is atomic on a pipe. Returns the
 * number of bytes to remove from the buffer: 0 to retry after EAGAIN or an error on stderr. */
static size_t write_lines(const struct output *output, size_t size_bytes)
{
	const char *last = memrchr(output->bytes, '\n', MIN(size_bytes, PIPE_BUF));
	const ssize_t written =
	    write(output == errors ? STDERR_FILENO : STDOUT_FILENO, output->bytes,
	          last == NULL ? size_bytes : (size_t)(last - output->bytes) + 1);

	if (written >= 0)
		return (size_t)written;
	if (errno == EAGAIN || (output == errors && output->running)) {
		usleep(RETRY_US);
		return 0;
	}
	if (output != errors)
		server_print(LOG_WARNS, "cannot write to stdout: %s; continuing to serve\n%.*s",
		             strerror(errno), (int)size_bytes - 1, output->bytes);
	return size_bytes;
}

static void *run_writer(void *context)
{
	struct output *output = context;

	/* Give this thread a private table with only descriptors 0 to 2. If it hangs in write()
	 * when the server exits, it then cannot keep the journal or a port in use. */
	close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_UNSHARE);
	while (output->running || output->used_bytes > 0) {
		if (output->used_bytes == 0 && sem_wait(&output->work) == 0)
			continue;
		const size_t done = write_lines(output, output->used_bytes);

		pthread_mutex_lock(&lock);
		memmove(output->bytes, output->bytes + done, output->used_bytes - done);
		output->used_bytes -= done;
		if (output->used_bytes == 0 && output->unreported > 0)
			output->used_bytes = (size_t)sprintf(
			    output->bytes,
			    "%smonitor_server: dropped %lld log lines because stderr was blocked\n",
			    server_log_is_journald() ? "<4>" : "",
			    (long long)atomic_exchange(&output->unreported, 0));
		pthread_mutex_unlock(&lock);
	}
	return NULL;
}

bool outputs_join(pthread_t thread)
{
	const int64_t end_ns = dmonitor_clock_now_ns() + EXIT_NS;
	int busy;

	while ((busy = pthread_tryjoin_np(thread, NULL)) != 0 && dmonitor_clock_now_ns() < end_ns)
		usleep(POLL_US);
	has_blocked_thread = has_blocked_thread || busy;
	return !busy;
}

void outputs_finish(void)
{
	for (struct output *output = outputs; output <= errors; output++)
		if (atomic_exchange(&output->running, false) && sem_post(&output->work) == 0)
			outputs_join(output->thread);
}

static void before_abort(int signal_number)
{
	outputs_finish();
	raise(signal_number);
}

static void before_exit(int status, void *unused)
{
	(void)unused;
	outputs_finish();
	if (has_blocked_thread) /* exit() would hang flushing the blocked thread's stream */
		_exit(status);

	/* The harness's pipe sends SIGCONT when the harness dies. That signal would discard the
	 * SIGSTOP of LeakSanitizer's final check, which would then wait for ever. */
	(void)fflush(stdout);
	close(STDOUT_FILENO);
}

void outputs_protect(int descriptor)
{
	struct output *output = descriptor == STDERR_FILENO ? errors : outputs;
	FILE *stream = fopencookie(output, "w", (cookie_io_functions_t){ .write = accept_lines });
	pthread_attr_t attributes;

	output->running = true;
	sem_init(&output->work, 0, 0);
	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES); /* small, to fit memory limits */
	if (stream != NULL &&
	    dmonitor_thread_start(&output->thread, &attributes, run_writer, output) == 0) {
		setvbuf(stream, output->line, output == errors ? _IOLBF : _IOFBF, LINE_BYTES);
		*(output == errors ? &stderr : &stdout) = stream;
		on_exit(before_exit, NULL);
		sysv_signal(SIGABRT, before_abort); /* the handler runs only once */
	} else {
		output->running = false;
		server_print(LOG_WARNS, "warning: cannot start a thread; output may block");
	}
	pthread_attr_destroy(&attributes);
}

int64_t outputs_dropped_lines(void)
{
	return errors->dropped;
}
