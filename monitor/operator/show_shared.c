/* show_shared.c: see show_shared.h. */
#include "show_shared.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "show_text.h"
#include "variables.h"

/* The numbers of a variable, as monitor/sync writes them: eight bytes each, the lowest first. */
enum { NUMBERS = 4 };

/* Those of a seat: its second one is how many permits who has it holds, or to which round it has
 * come; the third, for how many it waits. */
enum { TAKEN, HOLDS, CAME = HOLDS, WAITS };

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

static void print_client(const struct scene *scene, const char *name, uint64_t number)
{
	char seat[160], id[256], label[64], span[SHOWN_NUMBER];
	const cJSON *client;

	snprintf(seat, sizeof(seat), "%s/%" PRIu64, name, number);
	client = cJSON_GetObjectItemCaseSensitive(scene_find(scene, seat), "owner");
	if (cJSON_IsObject(client))
		printf("%s  %s, open for %s\n",
		       show_text(answer_text(client, "id"), id, sizeof(id)),
		       show_text(answer_text(client, "label"), label, sizeof(label)),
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
		print_client(scene, name, i);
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
		print_client(scene, name, i);
	}
	printf("%" PRIu64 " of %" PRIu64 " parties have arrived; %" PRIu64
	       " have opened the barrier\n",
	       come, parties, taken);
}

bool show_shared(const struct command_line *line, struct scene *scene, const cJSON *status)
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
