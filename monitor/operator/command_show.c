/* command_show.c: one monitor: who has it and why the others wait. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/suggest.h"
#include "monitor/client/name_map.h"
#include "commands.h"
#include "scene.h"
#include "show_text.h"
#include "variables.h"

/* The numbers of a variable, as monitor/sync writes them: eight bytes each, the lowest first. */
enum { NUMBERS = 4 };

/* Those of a seat: its second one is how many permits who has it holds, or to which round it has
 * come; the third, for how many it waits. */
enum { TAKEN, HOLDS, CAME = HOLDS, WAITS };

/* So many clients that wait for each other are told of. */
enum { CHAIN = 20 };

enum { LONG_HOLD_MS = 1000 };

/* Names have at most so many bytes. They are similar up to so many wrong letters, and so many that
 * are so are told. */
enum { NAME_BYTES = 128, WRONG = 2, SIMILAR = 5 };

/* A search for similar names or for a thread's other sessions lists all monitors, so it is skipped
 * on a server with more. */
enum { SEARCHED_MONITORS = 1000 };

/* Read the numbers of ${variable}; what is not there is 0. */
static void read_numbers(const struct variables *variables, const char *variable,
                         uint64_t numbers[NUMBERS])
{
	const struct dmonitor_variable *found = variables_find(variables, variable);
	const size_t size_bytes = found == NULL ? 0 : found->size_bytes;

	memset(numbers, 0, NUMBERS * sizeof(*numbers));
	for (size_t i = 0; i < size_bytes && i < NUMBERS * sizeof(*numbers); i++)
		numbers[i / 8] |= (uint64_t)((const unsigned char *)found->bytes)[i] << i % 8 * 8;
}

static uint64_t read_number(const struct variables *variables, const char *variable)
{
	uint64_t numbers[NUMBERS];

	read_numbers(variables, variable, numbers);
	return numbers[0];
}

/* Each seat is a variable, so a larger count can only be a foreign value. */
static uint64_t count_seats(const struct variables *variables)
{
	const uint64_t count = read_number(variables, "seats");

	return count < DMONITOR_VARIABLES ? count : DMONITOR_VARIABLES;
}

/* Who has the seat ${number} owns the monitor NAME/NUMBER. */
static bool add_seats(struct scene *scene, const char *name, uint64_t count)
{
	static char seats[DMONITOR_VARIABLES][160], *names[DMONITOR_VARIABLES];

	for (uint64_t i = 0; i < count; i++) {
		names[i] = seats[i];
		snprintf(seats[i], sizeof(seats[i]), "%s/%" PRIu64, name, i + 1);
	}
	return scene_add(scene, names, (size_t)count);
}

static void print_participant(const struct scene *scene, const char *name, uint64_t number)
{
	char seat[160], span[SHOWN_NUMBER];
	const cJSON *client;

	snprintf(seat, sizeof(seat), "%s/%" PRIu64, name, number);
	client = scene_owner(scene_find(scene, seat));
	if (cJSON_IsObject(client))
		printf("%s  %s, open for %s\n", SHOW_FIELD(client, "id", 256),
		       SHOW_FIELD(client, "label", 64),
		       show_span(answer_number(client, "since_ms"), span));
	else
		fputs("unknown client (crashed, or still joining)\n", stdout);
}

static void show_semaphore(const struct variables *variables, const struct scene *scene,
                           const char *name)
{
	const uint64_t permits = read_number(variables, "permits");
	const uint64_t count = count_seats(variables);
	uint64_t seat[NUMBERS], held = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(variables, variable, seat);
		held += seat[HOLDS];
		if (seat[TAKEN] == 0)
			continue;
		printf("holds %" PRIu64 ", waits for %" PRIu64 "  ", seat[HOLDS], seat[WAITS]);
		print_participant(scene, name, i);
	}
	printf("%" PRIu64 " of %" PRIu64 " permits are free\n", permits - held, permits);
}

static void show_barrier(const struct variables *variables, const struct scene *scene,
                         const char *name)
{
	const uint64_t parties = read_number(variables, "parties");
	const uint64_t count = count_seats(variables);
	const uint64_t round = read_number(variables, "round");
	uint64_t seat[NUMBERS], come = 0, taken = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(variables, variable, seat);
		if (seat[TAKEN] == 0)
			continue;
		taken++;
		come += seat[CAME] == round;
		fputs(seat[CAME] == round ? "arrived     " : "not arrived ", stdout);
		print_participant(scene, name, i);
	}
	printf("%" PRIu64 " of %" PRIu64 " parties have arrived; %" PRIu64
	       " have opened the barrier\n",
	       come, parties, taken);
}

/* Print the permit holders of "semaphore:NAME" or the parties of "barrier:NAME", whichever ${line}
 * names. ${status} is the reply to STATUS with `names`. False: the monitor is neither, or its
 * variables cannot be read and the error has been printed. */
static bool show_shared(const struct command_line *line, struct scene *scene, const cJSON *status)
{
	const char *name = line->words[0];
	const bool is_semaphore = strncmp(name, "semaphore:", strlen("semaphore:")) == 0;
	struct variables variables;
	bool has_seats;

	if ((!is_semaphore && strncmp(name, "barrier:", strlen("barrier:")) != 0) ||
	    answer_number(status, "variables_length") == 0 ||
	    variables_read(line, scene->question, &variables) != 0)
		return false;
	has_seats = variables_find(&variables, "seats") != NULL &&
	            add_seats(scene, name, count_seats(&variables));
	if (has_seats)
		(is_semaphore ? show_semaphore : show_barrier)(&variables, scene, name);
	variables_fini(&variables);
	return has_seats;
}

/* How a client is named: what operators know it by, and what `evict` wants. */
static void print_client(const char *before, const cJSON *client)
{
	char span[SHOWN_NUMBER];

	printf("%s%s  %s, for %s\n", before, SHOW_FIELD(client, "id", 256),
	       SHOW_FIELD(client, "label", 64), show_span(answer_number(client, "since_ms"), span));
	if (answer_flag(client, "disconnected"))
		puts("           disconnected: the server keeps its session until its lease "
		     "expires");
}

/* When the server releases the monitor if the owner's connection closes. */
static const char *release_rule(const cJSON *owner)
{
	const char *rule = answer_text(owner, "release");

	if (strcmp(rule, "direct") == 0)
		return "direct: on evidence of a crash, otherwise when the lease expires";
	return strcmp(rule, "lease") == 0 ? "lease: when the owner's lease expires"
	                                  : "grace: when the reconnect grace period expires";
}

/* Why the owner of a monitor does not leave: from one to the next, until one is met again. */
static void explain(struct scene *scene, const cJSON *owner, bool may_search)
{
	const char *met[CHAIN] = { answer_text(owner, "id") };

	for (size_t i = 0; i < CHAIN; i++) {
		char condition[DMONITOR_NAME_BYTES + 1];
		const cJSON *monitor = scene_wait(scene, met[i], condition);
		char shown[129];

		if (monitor == NULL && may_search && scene_is_thread(met[i]) &&
		    scene->question->status != EXIT_NO_SERVER && scene_add_all(scene))
			monitor = scene_wait(scene, met[i], condition);
		if (scene->question->status == EXIT_NO_SERVER)
			return;
		printf("           ");
		if (monitor == NULL) {
			puts("which is not waiting for any monitor: it is busy or hung");
			return;
		}
		const char *name = SHOW_FIELD(monitor, "name", 129);
		if (condition[0] != '\0') {
			printf("which is waiting on condition %s of %s\n",
			       show_text(condition, shown, sizeof(shown)), name);
			return;
		}
		owner = scene_owner(monitor);
		printf("which is waiting for %s, held by %s\n", name, SHOW_FIELD(owner, "id", 256));
		for (size_t k = 0; k <= i; k++)
			if (scene_compare_actors(met[k], answer_text(owner, "id")) == 0) {
				puts("           deadlock: these clients are waiting for each "
				     "other");
				return;
			}
		if (i + 1 < CHAIN)
			met[i + 1] = answer_text(owner, "id");
	}
}

static void print_clients(const char *title, const cJSON *clients, int64_t length)
{
	const cJSON *client;
	int64_t told = 0;

	cJSON_ArrayForEach (client, clients) {
		print_client(told++ == 0 ? title : "           ", client);
		if (answer_text(client, "condition_name")[0] != '\0')
			printf("           on condition %s\n",
			       SHOW_FIELD(client, "condition_name", 129));
	}
	if (told < length)
		printf("           and %lld more\n", (long long)(length - told));
}

static void print_variables(const cJSON *status)
{
	const cJSON *variable;
	const char *before = "variables  ";

	cJSON_ArrayForEach (variable, answer_member(status, "variables")) {
		char size[SHOWN_NUMBER];

		printf("%s%s  %s\n", before, SHOW_FIELD(variable, "name", 129),
		       show_size(answer_number(variable, "size_bytes"), size));
		before = "           ";
	}
}

static void print_monitor(struct scene *scene, const cJSON *status)
{
	const cJSON *owner = scene_owner(status);
	const bool lent = answer_flag(owner, "lent");

	if (cJSON_IsObject(owner)) {
		print_client("held by    ", owner);
		if (lent)
			puts("           lent: the client caches the lock until another client "
			     "requests it");
		else if (!answer_flag(owner, "disconnected"))
			explain(scene, owner,
			        answer_number(status, "monitors") <= SEARCHED_MONITORS);
		printf("release    %s\n", release_rule(owner));
	} else {
		puts("held by    no client");
	}
	print_clients("in line    ", answer_member(status, "line"),
	              answer_number(status, "line_length"));
	print_clients("waiting    ", answer_member(status, "waiters"),
	              answer_number(status, "waiters_length"));
	print_variables(status);
	if (cJSON_IsObject(owner) && !lent)
		printf("To release the monitor: dmonitor evict %s\n", SHOW_FIELD(owner, "id", 256));
}

/* Clients hold the monitor of a semaphore or barrier only briefly. One that holds it for longer
 * blocks all others, so the operator needs to see it. */
static bool is_held_long(const cJSON *status)
{
	const cJSON *owner = scene_owner(status);

	return answer_number(owner, "since_ms") >= LONG_HOLD_MS && !answer_flag(owner, "lent");
}

static void tell_unused(struct scene *scene, const char *name, const cJSON *status)
{
	int told = 0;

	printf("Monitor %s is not in use.\n", name);
	if (answer_number(status, "monitors") <= SEARCHED_MONITORS)
		scene_add_all(scene);
	for (size_t i = 0; i < scene->monitors.count && told < SIMILAR; i++) {
		const char *other = answer_text(scene->monitors.entries[i], "name");
		char text[NAME_BYTES + 1];

		if (suggest_distance(name, other) > WRONG && strstr(other, name) == NULL)
			continue;
		printf("%s%s", told++ == 0 ? "Similar names: " : ", ",
		       show_text(other, text, sizeof(text)));
	}
	if (told > 0)
		puts("");
}

/* STATUS, with the variables' names. */
static cJSON *ask(struct question *question, const char *name)
{
	cJSON *request = question_request("STATUS", "monitor_name", name), *answer;

	cJSON_AddTrueToObject(request, "names");
	answer = question_ask(question, request);
	cJSON_Delete(request);
	return answer;
}

/* The objects of dmonitor_sync.h have a lower length limit, so KIND:NAME can be a wire name
 * although NAME is mapped. Replace *${name} if only that object is in use. False: the error has
 * been printed. */
static bool resolve(struct question *question, char **name)
{
	static char mapped[DMONITOR_NAME_BYTES + 1];
	struct scene scene;

	if (!dmonitor_name_map_sync(*name, mapped) || strcmp(*name, mapped) == 0)
		return true;
	if (!scene_look_at(question, name, 1, &scene))
		return false;
	if (scene_find(&scene, *name) == NULL && scene_find(&scene, mapped) != NULL)
		*name = mapped;
	scene_fini(&scene);
	return true;
}

int command_show(const struct command_line *line)
{
	struct question question = question_open(line);
	struct scene scene;
	cJSON *status;
	bool used;

	status = resolve(&question, line->words) ? ask(&question, line->words[0]) : NULL;
	if (status == NULL || !scene_look_at(&question, line->words, 1, &scene)) {
		cJSON_Delete(status);
		return question_close(&question);
	}
	used = scene_find(&scene, line->words[0]) != NULL;
	if (line->json) {
		if (answer_print(status) != 0)
			puts("null");
	} else if (!used) {
		tell_unused(&scene, line->words[0], status);
	} else if (!show_shared(line, &scene, status) || is_held_long(status)) {
		print_monitor(&scene, status);
	}
	if (!line->json && answer_flag(status, "abandoned"))
		puts("abandoned  the last owner crashed; the next owner will be notified");
	if (!line->json && question_finds_queue(&question, line->words[0]))
		printf("A queue has this name. To show it: dmonitor queues %s\n", line->words[0]);
	scene_fini(&scene);
	cJSON_Delete(status);
	if (question_close(&question) == EXIT_NO_SERVER)
		return EXIT_NO_SERVER;
	return used ? 0 : EXIT_NO;
}
