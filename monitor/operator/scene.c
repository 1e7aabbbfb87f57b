/* scene.c: see scene.h. */
#include "scene.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/name_map.h"

/* This many of the longest names fit in a request, with two wire names each. */
enum { NAMES_PER_REQUEST = 200 };

enum { THREAD_DIGITS = 16 };

bool scene_add_all(struct scene *scene)
{
	cJSON *request;

	if (scene->complete)
		return true;
	request = question_request("LIST", NULL, NULL);
	cJSON_AddNumberToObject(request, "most", DMONITOR_REPORT_CLIENTS);
	scene->complete = listing_add(&scene->monitors, scene->question, request) == 0;
	return scene->complete;
}

static void add_wire_names(cJSON *array, const char *text)
{
	char mapped[DMONITOR_NAME_BYTES + 1];
	const char *name = dmonitor_name_map(text, mapped);

	if (name[0] != '\0')
		cJSON_AddItemToArray(array, cJSON_CreateString(name));
	/* KIND:NAME can be a wire name although dmonitor_sync.h maps NAME for its length. */
	if (name == text && dmonitor_name_map_sync(text, mapped) && strcmp(text, mapped) != 0)
		cJSON_AddItemToArray(array, cJSON_CreateString(mapped));
}

bool scene_add(struct scene *scene, char *const *names, size_t count)
{
	int error = 0;

	for (size_t i = 0; i < count && error == 0 && !scene->complete;) {
		cJSON *request = question_request("STATUS", "view", "monitors");
		cJSON *array = cJSON_AddArrayToObject(request, "monitor_names");

		for (const size_t end = i + NAMES_PER_REQUEST; i < count && i < end; i++)
			add_wire_names(array, names[i]);
		error = listing_add(&scene->monitors, scene->question, request);
	}
	return error == ENOTSUP ? scene_add_all(scene) : error == 0;
}

bool scene_look_at(struct question *question, char *const *names, size_t count, struct scene *scene)
{
	*scene = (struct scene){ .question = question,
		                 .monitors = { .array = "monitors", .key = "name" } };
	if (count == 0 ? scene_add_all(scene) : scene_add(scene, names, count))
		return true;
	scene_fini(scene);
	return false;
}

bool scene_look(struct question *question, struct scene *scene)
{
	return scene_look_at(question, NULL, 0, scene);
}

void scene_fini(struct scene *scene)
{
	listing_fini(&scene->monitors);
}

const cJSON *scene_find(const struct scene *scene, const char *name)
{
	return listing_find(&scene->monitors, name);
}

const cJSON *scene_owner(const cJSON *monitor)
{
	return answer_member(monitor, "owner");
}

int64_t scene_held_ms(const cJSON *monitor)
{
	const cJSON *owner = scene_owner(monitor);

	return cJSON_IsObject(owner) ? answer_number(owner, "since_ms") : -1;
}

static int64_t (*value_of)(const cJSON *monitor); /* during scene_sort() */

static int by_value(const void *left, const void *right)
{
	const int64_t a = value_of(*(cJSON *const *)left), b = value_of(*(cJSON *const *)right);

	return (a < b) - (a > b);
}

void scene_sort(const struct scene *scene, int64_t (*value)(const cJSON *monitor))
{
	value_of = value;
	qsort(scene->monitors.entries, scene->monitors.count, sizeof(cJSON *), by_value);
}

/* The length of a thread's ${id} without any +N; 0 if the ID has another form. */
static size_t thread_length(const char *id)
{
	const char *dash = strrchr(id, '-'), *end;
	size_t digits;

	if (dash == NULL || strspn(dash + 1, "0123456789abcdef") != THREAD_DIGITS)
		return 0;
	end = dash + 1 + THREAD_DIGITS;
	digits = *end == '+' ? strspn(end + 1, "0123456789") : 0;
	return end[digits == 0 ? 0 : 1 + digits] == '\0' ? (size_t)(end - id) : 0;
}

bool scene_is_thread(const char *id)
{
	return thread_length(id) > 0;
}

static size_t actor_length(const char *id)
{
	const size_t length = thread_length(id);

	return length > 0 ? length : strlen(id);
}

int scene_compare_actors(const char *left_id, const char *right_id)
{
	const size_t a = actor_length(left_id), b = actor_length(right_id);

	return a == b ? memcmp(left_id, right_id, a) : (a > b) - (a < b);
}

static const cJSON *find_client(const cJSON *monitor, const char *list, const char *id)
{
	const cJSON *client;

	cJSON_ArrayForEach (client, answer_member(monitor, list))
		if (scene_compare_actors(answer_text(client, "id"), id) == 0)
			return client;
	return NULL;
}

/* Search a complete scene. */
static const cJSON *find_wait(const struct scene *scene, const char *id, const cJSON **waiter)
{
	for (size_t i = 0; i < scene->monitors.count; i++) {
		const cJSON *monitor = scene->monitors.entries[i];

		*waiter = find_client(monitor, "waiters", id);
		if (*waiter != NULL || find_client(monitor, "line", id) != NULL)
			return monitor;
	}
	return NULL;
}

const cJSON *scene_wait(struct scene *scene, const char *id,
                        char condition[DMONITOR_NAME_BYTES + 1])
{
	struct listing clients = { .count = 0 };
	const cJSON *monitor = NULL, *wait = NULL;

	if (scene->complete) {
		monitor = find_wait(scene, id, &wait);
	} else if (listing_of_clients(&clients, scene->question, id) == 0) {
		char *name;

		wait = cJSON_GetArrayItem(answer_member(listing_find(&clients, id), "waits"), 0);
		name = cJSON_GetStringValue(answer_member(wait, "monitor_name"));
		if (name != NULL && scene_add(scene, &name, 1))
			monitor = scene_find(scene, name);
	}
	snprintf(condition, DMONITOR_NAME_BYTES + 1, "%s", answer_text(wait, "condition_name"));
	listing_fini(&clients);
	return monitor;
}

/* A client in line, and for which monitor. */
struct scene_edge {
	const char *id;
	size_t monitor;
};

static int by_id(const void *left, const void *right)
{
	return scene_compare_actors(((const struct scene_edge *)left)->id,
	                            ((const struct scene_edge *)right)->id);
}

/* A monitor on the way, and which of its owner's lines are still to be followed. */
struct scene_step {
	size_t monitor;
	size_t edge;
};

enum { UNSEEN, ON_THE_WAY, DONE };

int scene_search_begin(const struct scene *scene, struct scene_search *search)
{
	size_t room = 1;

	for (size_t i = 0; i < scene->monitors.count; i++)
		room +=
		    (size_t)cJSON_GetArraySize(answer_member(scene->monitors.entries[i], "line"));
	*search =
	    (struct scene_search){ .edges = calloc(room, sizeof(*search->edges)),
		                   .seen = calloc(scene->monitors.count + 1, 1),
		                   .way = calloc(scene->monitors.count + 1, sizeof(*search->way)) };
	if (search->edges == NULL || search->seen == NULL || search->way == NULL) {
		scene_search_end(search);
		return ENOMEM;
	}
	for (size_t i = 0; i < scene->monitors.count; i++) {
		const cJSON *client;

		cJSON_ArrayForEach (client, answer_member(scene->monitors.entries[i], "line"))
			search->edges[search->edge_count++] =
			    (struct scene_edge){ answer_text(client, "id"), i };
	}
	qsort(search->edges, search->edge_count, sizeof(*search->edges), by_id);
	return 0;
}

void scene_search_end(struct scene_search *search)
{
	free(search->edges);
	free(search->seen);
	free(search->way);
}

static const char *owner_of(const struct scene *scene, size_t monitor)
{
	return answer_text(scene_owner(scene->monitors.entries[monitor]), "id");
}

/* Go on to ${monitor}, and find the first line that its owner stands in. */
static void go_to(const struct scene *scene, struct scene_search *search, size_t monitor)
{
	const char *owner = owner_of(scene, monitor);
	size_t low = 0, high = search->edge_count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (scene_compare_actors(search->edges[middle].id, owner) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	search->seen[monitor] = ON_THE_WAY;
	search->way[search->length++] = (struct scene_step){ monitor, low };
}

/* The next monitor that the owner of the last one on the way stands in line for;
 * scene->monitors.count: there is none. */
static size_t follow(const struct scene *scene, struct scene_search *search)
{
	struct scene_step *last = &search->way[search->length - 1];

	if (last->edge == search->edge_count ||
	    scene_compare_actors(search->edges[last->edge].id, owner_of(scene, last->monitor)) != 0)
		return scene->monitors.count;
	return search->edges[last->edge++].monitor;
}

size_t scene_search_next(const struct scene *scene, struct scene_search *search,
                         const cJSON **circle)
{
	for (;;) {
		size_t next, count = 0;

		if (search->length == 0) {
			while (search->from < scene->monitors.count &&
			       search->seen[search->from] != UNSEEN)
				search->from++;
			if (search->from == scene->monitors.count)
				return 0;
			go_to(scene, search, search->from);
		}
		next = follow(scene, search);
		if (next == scene->monitors.count) {
			search->seen[search->way[--search->length].monitor] = DONE;
		} else if (search->seen[next] == UNSEEN) {
			go_to(scene, search, next);
		} else if (search->seen[next] == ON_THE_WAY) {
			size_t i = 0;

			while (search->way[i].monitor != next)
				i++;
			for (; i < search->length; i++)
				circle[count++] = scene->monitors.entries[search->way[i].monitor];
			return count;
		}
	}
}
