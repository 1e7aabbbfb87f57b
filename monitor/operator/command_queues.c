/* command_queues.c: `dmonitor queues` and `configure`, which need no handle on a queue. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "listing.h"
#include "show_text.h"

static const char *oldest(const cJSON *queue, char span[SHOWN_NUMBER])
{
	return answer_number(queue, "ready") == 0
	           ? "-"
	           : show_span(answer_number(queue, "oldest_ms"), span);
}

static void print_row(const cJSON *queue, int width, bool delays)
{
	const cJSON *first = cJSON_GetArrayItem(answer_member(queue, "holders"), 0);
	const int holders = cJSON_GetArraySize(answer_member(queue, "holders"));
	char span[SHOWN_NUMBER];

	printf("%-*s  %7" PRId64 "  %8" PRId64 "  %6" PRId64, width, SHOW_FIELD(queue, "name", 256),
	       answer_number(queue, "ready"), answer_number(queue, "reserved"),
	       answer_number(queue, "failed"));
	if (delays)
		printf("  %7" PRId64, answer_number(queue, "delayed"));
	printf("  %8s  %7" PRId64 "  %6" PRId64, oldest(queue, span),
	       answer_number(queue, "producers"), answer_number(queue, "consumers"));
	if (holders > 0)
		printf("  %s", SHOW_FIELD(first, "id", 256));
	if (holders > 1)
		printf(" and %d more", holders - 1);
	putchar('\n');
}

static void print_table(const struct listing *queues)
{
	size_t width = strlen("QUEUE");
	bool delays = false; /* without them, scripts written for 0.3.0 find their columns */

	for (size_t i = 0; i < queues->count; i++) {
		if (strlen(answer_text(queues->entries[i], "name")) > width)
			width = strlen(answer_text(queues->entries[i], "name"));
		delays |= answer_number(queues->entries[i], "delayed") > 0;
	}
	printf("%-*s    READY  RESERVED  FAILED%s    OLDEST  PUTTING  TAKING  RESERVED BY\n",
	       (int)width, "QUEUE", delays ? "  DELAYED" : "");
	for (size_t i = 0; i < queues->count; i++)
		print_row(queues->entries[i], (int)width, delays);
}

static void print_settings(const cJSON *queue, bool has_delays)
{
	printf("settings   --capacity %" PRId64 " --item-max-bytes %" PRId64
	       " --max-deliveries %" PRId64 "\n",
	       answer_number(queue, "capacity"), answer_number(queue, "item_max_bytes"),
	       answer_number(queue, "max_deliveries"));
	if (has_delays)
		printf("%10s --max-bytes %" PRId64 " --retry-delay %.13g --max-retry-delay %.13g\n",
		       "", answer_number(queue, "max_bytes"),
		       (double)answer_number(queue, "retry_delay_ms") / 1000,
		       (double)answer_number(queue, "max_retry_delay_ms") / 1000);
}

static void print_details(const cJSON *queue, const char *name)
{
	const cJSON *holder;
	char number[SHOWN_NUMBER];

	printf("ready      %" PRId64 "\noldest     %s\nreserved   %" PRId64 "\n",
	       answer_number(queue, "ready"), oldest(queue, number),
	       answer_number(queue, "reserved"));
	cJSON_ArrayForEach (holder, answer_member(queue, "holders"))
		printf("           %" PRId64 " by %s  %s%s\n", answer_number(holder, "reserved"),
		       SHOW_FIELD(holder, "id", 256), SHOW_FIELD(holder, "label", 64),
		       answer_flag(holder, "disconnected") ? " (disconnected)" : "");
	printf("failed     %" PRId64 "\ndelayed    %" PRId64 "\nblocked    %" PRId64
	       "\nsize       %s\n",
	       answer_number(queue, "failed"), answer_number(queue, "delayed"),
	       answer_number(queue, "blocked"), show_size(answer_number(queue, "bytes"), number));
	printf("waiting    %" PRId64 " to put, %" PRId64 " to take, %" PRId64 " to join\n",
	       answer_number(queue, "producers"), answer_number(queue, "consumers"),
	       answer_number(queue, "joiners"));
	print_settings(queue, answer_member(queue, "delayed") != NULL); /* since 0.4.0 */
	if (answer_number(queue, "failed") > 0)
		printf("To list the failed items: dmonitor take %s --failed --peek\n", name);
	if (answer_number(queue, "delayed") > 0)
		printf("To list the delayed items: dmonitor take %s --delayed --peek\n", name);
}

/* Numbers in names are compared by value, so that q2 comes before q10. */
static int by_name(const void *left, const void *right)
{
	return strverscmp(answer_text(*(cJSON *const *)left, "name"),
	                  answer_text(*(cJSON *const *)right, "name"));
}

static int print(const struct listing *queues, const char *name, bool json)
{
	if (name != NULL && queues->count == 0) {
		if (json)
			puts("null");
		else
			printf("Queue %s has no items and no clients.\n", name);
		return EXIT_NO;
	}
	if (json)
		return name == NULL ? listing_print(queues) : answer_print(queues->entries[0]);
	if (name == NULL)
		print_table(queues);
	else
		print_details(queues->entries[0], name);
	return 0;
}

int command_queues(const struct command_line *line)
{
	const char *name = line->words[0];
	struct question question = question_open(line);
	struct listing queues = { .array = "queues", .key = "name" };
	int status;

	listing_add(&queues, &question, question_request("QUEUES", "queue_name", name));
	status = question_close(&question);
	if (queues.count > 0)
		qsort(queues.entries, queues.count, sizeof(cJSON *), by_name);
	if (status == 0)
		status = print(&queues, name, line->json);
	listing_fini(&queues);
	return status;
}

int command_configure(const struct command_line *line)
{
	const struct bounded_buffer_settings *to = &line->settings, none = { 0 };

	if (memcmp(to, &none, sizeof(none)) == 0)
		return report(EXIT_BAD_USAGE,
		              "'configure' needs a setting, such as --retry-delay 1");
	const struct dmonitor_request request = {
		.action = DMONITOR_ACTION_CONFIGURE,
		.queue.name = line->words[0],
		.queue.settings = { to->capacity, to->item_max_bytes, to->max_deliveries,
		                    to->max_bytes, to->retry_delay_ms, to->max_retry_delay_ms }
	};
	struct question question = question_open(line);
	cJSON *answer = question_send(&question, &request);
	int status = question_close(&question);

	if (status == 0 && line->json)
		status = answer_print(answer);
	else if (status == 0)
		print_settings(answer, true);
	else if (status == EXIT_NO_SERVER)
		report(0, "if the request has arrived, it may still take effect");
	cJSON_Delete(answer);
	return status;
}
