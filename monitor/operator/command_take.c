/* command_take.c: `dmonitor take`: its options, and the loop that reserves items. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "monitor/base/clock.h"
#include "monitor/client/supervision.h"
#include "descendants.h"
#include "run_job.h"
#include "stop_signal.h"
#include "take.h"
#include "take_output.h"

/* The batches for a pipe grow only while its reader is this quick, so that a slow one keeps no
 * items from other consumers. */
#define QUICK_BATCH_NS (20 * DMONITOR_NS_PER_MS)

static int take(struct queue_client *client)
{
	const struct command_line *line = client->line;
	const bool unlimited = line->all || line->follow, executes = line->count > 1;
	const unsigned flags = line->failed ? BOUNDED_BUFFER_FAILED : 0;
	const int64_t wait_ms = line->all ? 0 : queue_client_wait_ms(client);
	size_t left = unlimited ? BOUNDED_BUFFER_BATCH_MAX : line->items > 0 ? line->items : 1;
	const bool adapts = !executes && take_output_has_reader();
	size_t batch = executes || adapts ? 1 : BOUNDED_BUFFER_BATCH_MAX;
	int status = 0, failure = 0;

	stop_signal_catch();
	while (status == 0 && left > 0 && stop_signal_count() == 0) {
		struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
		size_t count;
		const int error = bounded_buffer_reserve(client->queue, items, MIN(batch, left),
		                                         flags, wait_ms, &count);
		const int64_t begin_ns = dmonitor_clock_now_ns();

		if (queue_client_is_busy(client, error) && !dmonitor_met_holdoff(client->session))
			return unlimited ? failure : line->busy_status;
		if (error != 0)
			return queue_client_status(client, error);
		status = executes ? take_execute(client, items, &failure)
		                  : take_print(client, items, count);
		if (adapts)
			batch = dmonitor_clock_now_ns() - begin_ns < QUICK_BATCH_NS
			            ? MIN(2 * count, BOUNDED_BUFFER_BATCH_MAX)
			            : 1;
		if (line->failed && failure != 0)
			break; /* continuing would take the same failed item again */
		if (!unlimited)
			left -= count;
	}
	return status != 0 ? status : failure;
}

/* Give the client IDs of this process and its commands common digits, so that the server lets the
 * commands store their results even above its limits. */
static void name_worker(void)
{
	char digits[sizeof("ffffffff")];
	uint32_t random;

	if (getrandom(&random, sizeof(random), 0) < 0)
		return;
	snprintf(digits, sizeof(digits), "%08" PRIx32, random);
	setenv("DMONITOR_WORKER", digits, 1);
}

int command_take(const struct command_line *line)
{
	const bool executes = line->count > 1;
	const struct bounded_buffer_settings none = { 0 };

	if (!executes && line->ends_with_dashes)
		return report(EXIT_BAD_USAGE,
		              "missing COMMAND after --; omit -- to print and remove the item");
	if ((line->items > 0) + line->all + line->follow > 1)
		return report(EXIT_BAD_USAGE, "use only one of --count, --all and --follow");
	if (line->follow && (line->failed || line->try_only))
		return report(EXIT_BAD_USAGE,
		              "--failed and --try never wait; use --all instead of --follow");
	if (line->id != NULL && (!line->delayed || line->items > 0 || line->all))
		return report(EXIT_BAD_USAGE,
		              "--id requires --delayed, and excludes --count and --all");
	if (line->delayed && (executes || line->follow || options_given(&line->parser, "--lease") ||
	                      memcmp(&line->settings, &none, sizeof(none)) != 0))
		return report(EXIT_BAD_USAGE,
		              "--delayed excludes a COMMAND, --follow, --lease and settings");
	if (line->peek && !line->failed && !line->delayed)
		return report(EXIT_BAD_USAGE, "--peek requires --failed or --delayed");
	if (executes && (line->peek || line->json || line->lines))
		return report(EXIT_BAD_USAGE,
		              "--peek, --json and --lines cannot be combined with a COMMAND");
	if (line->delay_ms != 0 && (!executes || line->failed))
		return report(EXIT_BAD_USAGE,
		              "take --delay requires a COMMAND, and excludes --failed");
	if (!run_has_valid_lease(line))
		return EXIT_BAD_USAGE;
	if (!executes && line->kill_after_s >= 0)
		report(0, "warning: --kill-after has no effect without a COMMAND");
	if (line->delayed)
		return take_delayed(line, line->id, true);
	if (executes) {
		descendants_reserve();
		name_worker();
	}
	return queue_client_run(line, executes ? basename(line->words[1]) : NULL,
	                        line->peek ? take_peek : take);
}
