/* command_top.c: what goes on, as long as one looks. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "commands.h"
#include "scene.h"
#include "show_text.h"

enum { LOOK_MS = 1000, SHOWN = 10 };

static int64_t since_of(const cJSON *client)
{
	return cJSON_IsObject(client) ? answer_number(client, "since_ms") : -1;
}

/* Who has stood in line for longest. */
static const cJSON *first_of(const cJSON *monitor)
{
	return cJSON_GetArrayItem(answer_member(monitor, "line"), 0);
}

static int64_t waited_ms(const cJSON *monitor)
{
	return since_of(first_of(monitor));
}

static void print_longest(const struct scene *scene, const char *title,
                          int64_t (*order)(const cJSON *monitor),
                          const cJSON *(*client_of)(const cJSON *monitor))
{
	printf("\n%s\n", title);
	scene_sort(scene, order);
	for (size_t i = 0; i < scene->monitors.count && i < SHOWN; i++) {
		const cJSON *client = client_of(scene->monitors.entries[i]);
		char span[SHOWN_NUMBER];

		if (!cJSON_IsObject(client))
			break;
		printf("%10s  %-40s  %s\n", show_span(since_of(client), span),
		       SHOW_FIELD(scene->monitors.entries[i], "name", 41),
		       SHOW_FIELD(client, "id", 64));
	}
}

static void print_all(const struct command_line *line, const cJSON *status, int64_t grants,
                      const struct scene *scene)
{
	/* Home, and clear: as a picture that is drawn anew. */
	if (isatty(STDOUT_FILENO))
		fputs("\033[H\033[2J", stdout);
	printf("%s: %lld monitors, %lld clients; %lld grants per second\n", line->server,
	       (long long)answer_number(status, "monitors"),
	       (long long)answer_number(status, "sessions"), (long long)grants);
	print_longest(scene, "  HELD FOR  MONITOR, AND BY WHOM", scene_held_ms, scene_owner);
	print_longest(scene, " WAITS FOR  MONITOR, AND WHO IS FIRST IN LINE", waited_ms, first_of);
	fflush(stdout);
}

int command_top(const struct command_line *line)
{
	struct question question = question_open(line);
	int64_t grants = -1, then_ns = 0;

	for (;;) {
		cJSON *status = question_ask_of(&question, "STATUS", "", NULL);
		const int64_t now_ns = dmonitor_clock_now_ns();
		const int64_t told = answer_number(status, "grants");
		struct scene scene;

		if (status == NULL || !scene_look_at(&question, NULL, 0, &scene)) {
			cJSON_Delete(status);
			break;
		}
		print_all(line, status,
		          grants < 0 ? 0 : (told - grants) * DMONITOR_NS_PER_S / (now_ns - then_ns),
		          &scene);
		grants = told;
		then_ns = now_ns;
		scene_fini(&scene);
		cJSON_Delete(status);
		if (feof(stdout) || ferror(stdout))
			break;
		dmonitor_clock_sleep_until(now_ns + LOOK_MS * DMONITOR_NS_PER_MS);
	}
	return question_close(&question);
}
