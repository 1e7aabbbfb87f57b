/* command_look.c: what there is and who has it: ping, list, deadlocks; and evict. */
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/name_map.h"
#include "monitor/base/clock.h"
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

/* ----- list ----- */

static int64_t line_length(const cJSON *monitor)
{
	return answer_number(monitor, "line_length");
}

static int64_t waiters_length(const cJSON *monitor)
{
	return answer_number(monitor, "waiters_length");
}

static const struct order {
	const char *name;
	int64_t (*value)(const cJSON *monitor);
} orders[] = { { "held", scene_held_ms }, { "line", line_length }, { "waiting", waiters_length } };

/* By name they are already. */
static bool sort(const struct scene *scene, const char *by)
{
	if (by == NULL || strcmp(by, "name") == 0)
		return true;
	for (size_t i = 0; i < sizeof(orders) / sizeof(*orders); i++)
		if (strcmp(by, orders[i].name) == 0) {
			scene_sort(scene, orders[i].value);
			return true;
		}
	fprintf(stderr, "dmonitor: --sort must be name, held, line or waiting, not \"%s\"\n", by);
	return false;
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
	size_t width = strlen("MONITOR");
	int status = 0;

	if (!(has_only_names(line)
	          ? scene_look_at(&question, line->words, (size_t)line->count, &scene)
	          : scene_look(&question, &scene)))
		return question_close(&question);
	keep_wanted(line, &scene.monitors);
	if (!line->json && !line->held && question_finds_queue(&question, NULL))
		fputs("dmonitor: the server also has queues; 'dmonitor queues' lists them\n",
		      stderr);
	question_close(&question);
	if (!sort(&scene, line->sort)) {
		status = EXIT_BAD_USAGE;
	} else if (line->json) {
		status = listing_print(&scene.monitors);
	} else {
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

static void tell_circle(const cJSON *const *circle, size_t count)
{
	puts("Deadlock: these clients are waiting for each other:");
	for (size_t i = 0; i < count; i++) {
		const cJSON *owner = scene_owner(circle[i]);

		printf("  %s (%s) holds %s and waits for %s\n", SHOW_FIELD(owner, "id", 256),
		       SHOW_FIELD(owner, "label", 64), SHOW_FIELD(circle[i], "name", 129),
		       SHOW_FIELD(circle[(i + 1) % count], "name", 129));
	}
	puts("To break the deadlock, evict one of them: dmonitor evict ID");
}

static int find_circles(const struct command_line *line, const struct scene *scene)
{
	struct scene_search search;
	const cJSON **circle = calloc(scene->monitors.count + 1, sizeof(*circle));
	cJSON *all = cJSON_CreateArray();
	size_t count, found = 0;

	if (circle == NULL || all == NULL || scene_search_begin(scene, &search) != 0) {
		fprintf(stderr, "dmonitor: %s\n", strerror(ENOMEM));
		free(circle);
		cJSON_Delete(all);
		return EXIT_NO;
	}
	for (; (count = scene_search_next(scene, &search, circle)) > 0; found++) {
		cJSON *one = cJSON_CreateArray();

		for (size_t i = 0; i < count; i++)
			cJSON_AddItemReferenceToArray(one, (cJSON *)(uintptr_t)circle[i]);
		cJSON_AddItemToArray(all, one);
		if (!line->json)
			tell_circle(circle, count);
	}
	if (line->json)
		answer_print(all);
	else if (found == 0)
		puts("No deadlocks found.");
	scene_search_end(&search);
	free(circle);
	cJSON_Delete(all);
	return found == 0 ? 0 : EXIT_NO;
}

int command_deadlocks(const struct command_line *line)
{
	struct question question = question_open(line);
	struct scene scene;
	int status;

	if (!scene_look(&question, &scene))
		return question_close(&question);
	question_close(&question);
	status = find_circles(line, &scene);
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
