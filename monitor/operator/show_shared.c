/* show_shared.c: see show_shared.h. */
#include "show_shared.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../dmonitor.h"
#include "show_text.h"

/* All who use one are inside for a moment only. */
enum { PATIENCE_MS = 1000 };

/* The numbers of a variable, as monitor/sync writes them: eight bytes each, the lowest first. */
enum { NUMBERS = 4 };

/* Those of a seat: its second one is how many permits who has it holds, or to which round it has
 * come; the third, for how many it waits. */
enum { TAKEN, HOLDS, CAME = HOLDS, WAITS };

/* Read the numbers of ${variable}; what is not there is 0. */
static void read_numbers(dmonitor *monitor, const char *variable, uint64_t numbers[NUMBERS])
{
	const void *value;
	size_t size_bytes;

	memset(numbers, 0, NUMBERS * sizeof(*numbers));
	if (dmonitor_get(monitor, variable, &value, &size_bytes) != 0)
		return;
	for (size_t i = 0; i < size_bytes && i < NUMBERS * sizeof(*numbers); i++)
		numbers[i / 8] |= (uint64_t)((const unsigned char *)value)[i] << i % 8 * 8;
}

static uint64_t read_number(dmonitor *monitor, const char *variable)
{
	uint64_t numbers[NUMBERS];

	read_numbers(monitor, variable, numbers);
	return numbers[0];
}

/* Who has the seat ${number} owns the monitor NAME/NUMBER. */
static void print_client(FILE *out, const struct scene *scene, const char *name, uint64_t number)
{
	char seat[160], id[256], label[64], span[SHOWN_NUMBER];
	const cJSON *client;

	snprintf(seat, sizeof(seat), "%s/%" PRIu64, name, number);
	client = cJSON_GetObjectItemCaseSensitive(scene_find(scene, seat), "owner");
	if (cJSON_IsObject(client))
		fprintf(out, "%s  %s, open for %s\n",
		        show_text(answer_text(client, "id"), id, sizeof(id)),
		        show_text(answer_text(client, "label"), label, sizeof(label)),
		        show_span(answer_number(client, "since_ms"), span));
	else
		fputs("unknown client (crashed, or still joining)\n", out);
}

static void show_semaphore(FILE *out, dmonitor *monitor, const struct scene *scene,
                           const char *name)
{
	const uint64_t permits = read_number(monitor, "permits");
	const uint64_t count = read_number(monitor, "seats");
	uint64_t seat[NUMBERS], held = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(monitor, variable, seat);
		held += seat[HOLDS];
		if (seat[TAKEN] == 0)
			continue;
		fprintf(out, "holds %" PRIu64 ", waits for %" PRIu64 "  ", seat[HOLDS],
		        seat[WAITS]);
		print_client(out, scene, name, i);
	}
	fprintf(out, "%" PRIu64 " of %" PRIu64 " permits are free\n", permits - held, permits);
}

static void show_barrier(FILE *out, dmonitor *monitor, const struct scene *scene, const char *name)
{
	const uint64_t parties = read_number(monitor, "parties");
	const uint64_t count = read_number(monitor, "seats");
	const uint64_t round = read_number(monitor, "round");
	uint64_t seat[NUMBERS], come = 0, taken = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(monitor, variable, seat);
		if (seat[TAKEN] == 0)
			continue;
		taken++;
		come += seat[CAME] == round;
		fputs(seat[CAME] == round ? "arrived     " : "not arrived ", out);
		print_client(out, scene, name, i);
	}
	fprintf(out,
	        "%" PRIu64 " of %" PRIu64 " parties have arrived; %" PRIu64
	        " have opened the barrier\n",
	        come, parties, taken);
}

static bool has_seats(const cJSON *status)
{
	const cJSON *variable;

	cJSON_ArrayForEach (variable, cJSON_GetObjectItemCaseSensitive(status, "variables"))
		if (strcmp(answer_text(variable, "name"), "seats") == 0)
			return true;
	return false;
}

bool show_shared(const char *server, const struct scene *scene, const cJSON *status,
                 const char *name)
{
	const bool is_semaphore = strncmp(name, "semaphore:", strlen("semaphore:")) == 0;
	dmonitor_session *session = NULL;
	dmonitor *monitor;
	char *text = NULL;
	size_t size;
	FILE *out;
	int error;

	if ((!is_semaphore && strncmp(name, "barrier:", strlen("barrier:")) != 0) ||
	    !has_seats(status) || (out = open_memstream(&text, &size)) == NULL)
		return false;
	/* Nothing is printed while we are inside: others are not to wait for who reads it. */
	if ((error = dmonitor_connect(server, NULL, &session)) == 0 &&
	    (error = dmonitor_open(session, name, 0, &monitor)) == 0 &&
	    (error = dmonitor_enter_for(monitor, PATIENCE_MS)) == 0)
		(is_semaphore ? show_semaphore : show_barrier)(out, monitor, scene, name);
	else
		fprintf(stderr, "dmonitor: cannot read the list of participants: %s\n",
		        dmonitor_error(session));
	dmonitor_disconnect(&session);
	fclose(out);
	if (error == 0)
		fputs(text, stdout);
	free(text);
	return error == 0;
}
