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

/* ----- Deadlocks ----- */

/* The client ${id} is in the entry queue of the monitor with this index. */
struct edge {
	const char *id;
	size_t monitor;
};

/* The state of one monitor in the depth-first search. */
struct node {
	enum { UNSEEN, ON_PATH, DONE } state;
	size_t edge, edge_end; /* the edges of its owner that remain to be followed */
	size_t previous, next; /* its neighbours on the current path */
};

static int by_id(const void *left, const void *right)
{
	return scene_compare_actors(((const struct edge *)left)->id,
	                            ((const struct edge *)right)->id);
}

/* Give ${node} the range of the sorted ${edges} that belongs to its ${owner}. */
static void find_edges(struct node *node, const char *owner, const struct edge *edges, size_t count)
{
	const struct edge key = { .id = owner };
	const struct edge *found = bsearch(&key, edges, count, sizeof(key), by_id);

	if (found == NULL)
		return;
	node->edge = node->edge_end = (size_t)(found - edges);
	while (node->edge > 0 && by_id(&edges[node->edge - 1], &key) == 0)
		node->edge--;
	while (node->edge_end < count && by_id(&edges[node->edge_end], &key) == 0)
		node->edge_end++;
}

/* Add the cycles that are reachable from ${root}. A path can be too long for recursion. */
static void search(cJSON **monitors, const struct edge *edges, struct node *nodes, size_t root,
                   cJSON *cycles)
{
	for (size_t at = root; nodes[root].state != DONE;) {
		struct node *node = &nodes[at];

		node->state = node->edge < node->edge_end ? ON_PATH : DONE;
		if (node->state == DONE) {
			at = node->previous;
			continue;
		}
		node->next = edges[node->edge++].monitor;
		if (nodes[node->next].state == UNSEEN) {
			nodes[node->next].previous = at;
			at = node->next;
		} else if (nodes[node->next].state == ON_PATH) {
			cJSON *cycle = cJSON_CreateArray();

			for (size_t i = node->next; i != at; i = nodes[i].next)
				cJSON_AddItemReferenceToArray(cycle, monitors[i]);
			cJSON_AddItemReferenceToArray(cycle, monitors[at]);
			cJSON_AddItemToArray(cycles, cycle);
		}
	}
}

cJSON *scene_deadlocks(const struct scene *scene)
{
	cJSON **monitors = scene->monitors.entries, *client;
	const size_t count = scene->monitors.count;
	size_t room = 1, edge_count = 0;

	for (size_t i = 0; i < count; i++)
		room += (size_t)cJSON_GetArraySize(answer_member(monitors[i], "line"));
	struct edge *edges = calloc(room, sizeof(*edges));
	struct node *nodes = calloc(count + 1, sizeof(*nodes));
	cJSON *cycles = edges != NULL && nodes != NULL ? cJSON_CreateArray() : NULL;

	if (cycles != NULL) {
		for (size_t i = 0; i < count; i++)
			cJSON_ArrayForEach (client, answer_member(monitors[i], "line"))
				edges[edge_count++] = (struct edge){ answer_text(client, "id"), i };
		qsort(edges, edge_count, sizeof(*edges), by_id);
		for (size_t i = 0; i < count; i++)
			find_edges(&nodes[i], answer_text(scene_owner(monitors[i]), "id"), edges,
			           edge_count);
		for (size_t i = 0; i < count; i++)
			search(monitors, edges, nodes, i, cycles);
	}
	free(nodes);
	free(edges);
	return cycles;
}
