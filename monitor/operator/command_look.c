/* command_look.c: what there is and who has it: ping, list, deadlocks; and evict. */
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/name_map.h"
#include "monitor/base/clock.h"
#include "monitor/server/metrics.h"
#include "commands.h"
#include "scene.h"
#include "show_text.h"

int command_ping(const struct command_line *line)
{
	struct question question = question_open(line);
	int64_t begin_ns;
	cJSON *answer = question_ask_of(&question, "STATUS", "", NULL);
	int status;

	if (answer == NULL)
		return question_close(&question);
	cJSON_Delete(answer);
	begin_ns = dmonitor_clock_now_ns();
	answer = question_ask_of(&question, "STATUS", "", NULL);
	begin_ns = dmonitor_clock_now_ns() - begin_ns;
	status = question_close(&question);
	if (answer == NULL)
		return status;
	cJSON_AddNumberToObject(answer, "round_trip_us", (double)begin_ns / 1000);
	if (line->json)
		answer_print(answer);
	else
		printf("%s replied in %.0f us: %s\n", line->server, (double)begin_ns / 1000,
		       SHOW_FIELD(answer, "server", 256));
	cJSON_Delete(answer);
	return 0;
}

int command_metrics(const struct command_line *line)
{
	struct question question = question_open(line);
	cJSON *answer = question_ask_of(&question, "STATUS", "view", "metrics");
	const int status = question_close(&question);

	if (answer == NULL)
		return status;
	/* A server older than 0.3.0 ignores the view and sends its counters. */
	if (answer_member(answer, "metrics") != NULL)
		fputs(answer_text(answer, "metrics"), stdout);
	else
		metrics_print(stdout, answer);
	cJSON_Delete(answer);
	return 0;
}

/* ----- list ----- */

static int64_t line_length(const cJSON *monitor)
{
	return answer_number(monitor, "line_length");
}

static int64_t waiters_length(const cJSON *monitor)
{
	return answer_number(monitor, "waiters_length");
}

/* Returns the exit status. The monitors are already sorted by name. */
static int sort(const struct scene *scene, const char *by)
{
	if (strcmp(by, "held") == 0)
		scene_sort(scene, scene_held_ms);
	else if (strcmp(by, "line") == 0)
		scene_sort(scene, line_length);
	else if (strcmp(by, "waiting") == 0)
		scene_sort(scene, waiters_length);
	else if (strcmp(by, "name") != 0)
		return report(EXIT_BAD_USAGE,
		              "--sort must be name, held, line or waiting, not \"%s\"", by);
	return 0;
}

static bool has_wildcards(const char *word)
{
	return strpbrk(word, "*?[\\") != NULL;
}

/* A mapped ${name} also matches its original text, and patterns for its readable part. */
static bool matches(const char *word, const char *name)
{
	const int length = (int)strlen(name) - DMONITOR_NAME_SUFFIX_BYTES;
	char text[DMONITOR_NAME_BYTES + 1], pattern[1024];

	if (fnmatch(word, name, 0) == 0)
		return true;
	if (length <= 0 ||
	    strncmp(name + length, DMONITOR_NAME_MARKER, strlen(DMONITOR_NAME_MARKER)) != 0)
		return false;
	if (strcmp(dmonitor_name_map(word, text), name) == 0 ||
	    (dmonitor_name_map_sync(word, text) && strcmp(text, name) == 0))
		return true;
	snprintf(text, sizeof(text), "%.*s", length, name);
	dmonitor_name_readable(word, strchr(word, '[') == NULL ? "*?" : "*?[]!^",
	                       sizeof(pattern) - 1, pattern);
	return has_wildcards(word) && fnmatch(pattern, text, 0) == 0;
}

static bool is_wanted(const struct command_line *line, const cJSON *monitor)
{
	if (line->held && !cJSON_IsObject(scene_owner(monitor)))
		return false;
	for (int i = 0; i < line->count; i++)
		if (matches(line->words[i], answer_text(monitor, "name")))
			return true;
	return line->count == 0;
}

static bool has_only_names(const struct command_line *line)
{
	for (int i = 0; i < line->count; i++)
		if (has_wildcards(line->words[i]))
			return false;
	return line->count > 0;
}

static void keep_wanted(const struct command_line *line, struct listing *monitors)
{
	size_t kept = 0;

	for (size_t i = 0; i < monitors->count; i++)
		if (is_wanted(line, monitors->entries[i]))
			monitors->entries[kept++] = monitors->entries[i];
	monitors->count = kept;
}

static void list_one(const cJSON *monitor, int width)
{
	const cJSON *owner = scene_owner(monitor);
	char span[SHOWN_NUMBER] = "-";

	if (cJSON_IsObject(owner))
		show_span(answer_number(owner, "since_ms"), span);
	printf("%-*s  %8s  %7lld  %7lld  %9lld  %-16s  %s\n", width,
	       SHOW_FIELD(monitor, "name", 129), span, (long long)line_length(monitor),
	       (long long)waiters_length(monitor), (long long)answer_number(monitor, "variables"),
	       SHOW_FIELD(owner, "label", 32), SHOW_FIELD(owner, "id", 256));
}

int command_list(const struct command_line *line)
{
	struct question question = question_open(line);
	struct scene scene;

	if (!scene_look_at(&question, line->words, has_only_names(line) ? (size_t)line->count : 0,
	                   &scene))
		return question_close(&question);
	keep_wanted(line, &scene.monitors);
	if (!line->json && !line->held && question_finds_queue(&question, NULL))
		report(0, "the server also has queues; 'dmonitor queues' lists them");
	question_close(&question);
	int status = line->sort == NULL ? 0 : sort(&scene, line->sort);
	if (status == 0 && line->json) {
		status = listing_print(&scene.monitors);
	} else if (status == 0) {
		size_t width = strlen("MONITOR");

		for (size_t i = 0; i < scene.monitors.count; i++)
			if (strlen(answer_text(scene.monitors.entries[i], "name")) > width)
				width = strlen(answer_text(scene.monitors.entries[i], "name"));
		printf("%-*s  %8s  %7s  %7s  %9s  %-16s  %s\n", (int)width, "MONITOR", "HELD FOR",
		       "IN LINE", "WAITING", "VARIABLES", "BY", "ID");
		for (size_t i = 0; i < scene.monitors.count; i++)
			list_one(scene.monitors.entries[i], (int)width);
	}
	scene_fini(&scene);
	return status;
}

/* ----- deadlocks ----- */

static void print_cycle(const cJSON *cycle)
{
	const cJSON *monitor;

	puts("Deadlock: these clients are waiting for each other:");
	cJSON_ArrayForEach (monitor, cycle) {
		const cJSON *owner = scene_owner(monitor);

		printf(
		    "  %s (%s) holds %s and waits for %s\n", SHOW_FIELD(owner, "id", 256),
		    SHOW_FIELD(owner, "label", 64), SHOW_FIELD(monitor, "name", 129),
		    SHOW_FIELD(monitor->next != NULL ? monitor->next : cycle->child, "name", 129));
	}
	puts("To break the deadlock, evict one of them: dmonitor evict ID");
}

int command_deadlocks(const struct command_line *line)
{
	struct question question = question_open(line);
	struct scene scene;

	if (!scene_look_at(&question, NULL, 0, &scene))
		return question_close(&question);
	question_close(&question);
	cJSON *cycles = scene_deadlocks(&scene), *cycle;
	const int status = cycles != NULL && cycles->child == NULL ? 0 : EXIT_NO;

	if (cycles == NULL)
		report(0, "%s", strerror(ENOMEM));
	else if (line->json)
		answer_print(cycles);
	else if (status == 0)
		puts("No deadlocks found.");
	else
		cJSON_ArrayForEach (cycle, cycles)
			print_cycle(cycle);
	cJSON_Delete(cycles);
	scene_fini(&scene);
	return status;
}

/* ----- evict ----- */

int command_evict(const struct command_line *line)
{
	struct question question = question_open(line);
	int status = 0, last;

	for (int i = 0; i < line->count; i++) {
		cJSON *answer = question_ask_of(&question, "EVICT", "process_id", line->words[i]);

		if (answer == NULL)
			status = EXIT_NO;
		else
			printf("Evicted %s and released its monitors\n", line->words[i]);
		cJSON_Delete(answer);
		if (question.status == EXIT_NO_SERVER)
			break;
	}
	last = question_close(&question);
	return last != 0 ? last : status;
}
