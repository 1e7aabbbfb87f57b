/* command_show.c: `dmonitor show`: a monitor's owner, its waiters, and what blocks the owner. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/suggest.h"
#include "monitor/client/name_map.h"
#include "commands.h"
#include "snapshot.h"
#include "show_text.h"
#include "variables.h"

/* Semaphores and barriers store up to this many 64-bit little-endian integers in a variable. */
enum { NUMBERS = 4 };

/* Indexes into the variable that describes one participant of a semaphore or barrier: its in-use
 * flag, the permits that it holds (or its barrier round), and the permits that it waits for. */
enum { TAKEN, HOLDS, ROUND = HOLDS, WAITS };

enum { MAX_CHAIN = 20 };

enum { LONG_HOLD_MS = 1000 };

/* The limits for suggesting similar names: their length, edit distance and number. */
enum { NAME_BYTES = 128, MAX_DISTANCE = 2, MAX_SUGGESTIONS = 5 };

/* Above this many monitors, skip the hints (such as similar names) that must list all monitors. */
enum { SEARCHED_MONITORS = 1000 };

/* Read the integers of ${variable}. Missing ones are 0. */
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

/* Return how many participant slots a semaphore or barrier has. Each slot is a variable, so a valid
 * count cannot exceed the limit on variables. */
static uint64_t count_slots(const struct variables *variables)
{
	const uint64_t count = read_number(variables, "seats");

	return count < DMONITOR_VARIABLES ? count : DMONITOR_VARIABLES;
}

/* Fetch the slots' monitors. The participant in slot N owns the monitor NAME/N. */
static bool add_slots(struct snapshot *snapshot, const char *name, uint64_t count)
{
	static char slots[DMONITOR_VARIABLES][160], *names[DMONITOR_VARIABLES];

	for (uint64_t i = 0; i < count; i++) {
		names[i] = slots[i];
		snprintf(slots[i], sizeof(slots[i]), "%s/%" PRIu64, name, i + 1);
	}
	return snapshot_add(snapshot, names, (size_t)count);
}

static void print_participant(const struct snapshot *snapshot, const char *name, uint64_t number)
{
	char slot[160], span[SHOWN_NUMBER];
	const cJSON *client;

	snprintf(slot, sizeof(slot), "%s/%" PRIu64, name, number);
	client = snapshot_owner(snapshot_find(snapshot, slot));
	if (cJSON_IsObject(client))
		printf("%s  %s, open for %s\n", SHOW_FIELD(client, "id", 256),
		       SHOW_FIELD(client, "label", 64),
		       show_span(reply_number(client, "since_ms"), span));
	else
		fputs("unknown client (crashed, or still joining)\n", stdout);
}

static void show_semaphore(const struct variables *variables, const struct snapshot *snapshot,
                           const char *name)
{
	const uint64_t permits = read_number(variables, "permits");
	const uint64_t count = count_slots(variables);
	uint64_t slot[NUMBERS], held = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(variables, variable, slot);
		held += slot[HOLDS];
		if (slot[TAKEN] == 0)
			continue;
		printf("holds %" PRIu64 ", waits for %" PRIu64 "  ", slot[HOLDS], slot[WAITS]);
		print_participant(snapshot, name, i);
	}
	printf("%" PRIu64 " of %" PRIu64 " permits are free\n", permits - held, permits);
}

static void show_barrier(const struct variables *variables, const struct snapshot *snapshot,
                         const char *name)
{
	const uint64_t parties = read_number(variables, "parties");
	const uint64_t count = count_slots(variables);
	const uint64_t round = read_number(variables, "round");
	uint64_t slot[NUMBERS], arrived = 0, taken = 0;

	for (uint64_t i = 1; i <= count; i++) {
		char variable[24];

		snprintf(variable, sizeof(variable), "%" PRIu64, i);
		read_numbers(variables, variable, slot);
		if (slot[TAKEN] == 0)
			continue;
		taken++;
		arrived += slot[ROUND] == round;
		fputs(slot[ROUND] == round ? "arrived     " : "not arrived ", stdout);
		print_participant(snapshot, name, i);
	}
	printf("%" PRIu64 " of %" PRIu64 " parties have arrived; %" PRIu64
	       " have opened the barrier\n",
	       arrived, parties, taken);
}

/* If ${line} names a semaphore or barrier, print its permit holders or parties. ${status} is its
 * STATUS reply. Returns false for any other monitor, or after printing an error. */
static bool show_shared(const struct command_line *line, struct snapshot *snapshot,
                        const cJSON *status)
{
	const char *name = line->words[0];
	const bool is_semaphore = strncmp(name, "semaphore:", strlen("semaphore:")) == 0;
	struct variables variables;
	bool has_slots;

	if ((!is_semaphore && strncmp(name, "barrier:", strlen("barrier:")) != 0) ||
	    reply_number(status, "variables_length") == 0 ||
	    variables_read(line, snapshot->query, &variables) != 0)
		return false;
	has_slots = variables_find(&variables, "seats") != NULL &&
	            add_slots(snapshot, name, count_slots(&variables));
	if (has_slots)
		(is_semaphore ? show_semaphore : show_barrier)(&variables, snapshot, name);
	variables_fini(&variables);
	return has_slots;
}

static void print_client(const char *before, const cJSON *client)
{
	char span[SHOWN_NUMBER];

	printf("%s%s  %s, for %s\n", before, SHOW_FIELD(client, "id", 256),
	       SHOW_FIELD(client, "label", 64), show_span(reply_number(client, "since_ms"), span));
	if (reply_flag(client, "disconnected"))
		puts("           disconnected: the server keeps its session until its lease "
		     "expires");
}

/* Describe when the server releases the monitor if the owner's connection closes. */
static const char *release_rule(const cJSON *owner)
{
	const char *rule = reply_text(owner, "release");

	if (strcmp(rule, "direct") == 0)
		return "direct: on evidence of a crash, otherwise when the lease expires";
	return strcmp(rule, "lease") == 0 ? "lease: when the owner's lease expires"
	                                  : "grace: when the reconnect grace period expires";
}

static void print_wait_chain(struct snapshot *snapshot, const cJSON *owner, bool may_search)
{
	const char *visited[MAX_CHAIN] = { reply_text(owner, "id") };

	for (size_t i = 0; i < MAX_CHAIN; i++) {
		char condition[DMONITOR_NAME_BYTES + 1];
		const cJSON *monitor = snapshot_wait(snapshot, visited[i], condition);
		char shown[129];

		if (monitor == NULL && may_search && snapshot_is_thread(visited[i]) &&
		    snapshot->query->status != EXIT_NO_SERVER && snapshot_add_all(snapshot))
			monitor = snapshot_wait(snapshot, visited[i], condition);
		if (snapshot->query->status == EXIT_NO_SERVER)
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
		owner = snapshot_owner(monitor);
		printf("which is waiting for %s, held by %s\n", name, SHOW_FIELD(owner, "id", 256));
		for (size_t k = 0; k <= i; k++)
			if (snapshot_compare_actors(visited[k], reply_text(owner, "id")) == 0) {
				puts("           deadlock: these clients are waiting for each "
				     "other");
				return;
			}
		if (i + 1 < MAX_CHAIN)
			visited[i + 1] = reply_text(owner, "id");
	}
}

static void print_clients(const char *title, const cJSON *clients, int64_t length)
{
	const cJSON *client;
	int64_t printed = 0;

	cJSON_ArrayForEach (client, clients) {
		print_client(printed++ == 0 ? title : "           ", client);
		if (reply_text(client, "condition_name")[0] != '\0')
			printf("           on condition %s\n",
			       SHOW_FIELD(client, "condition_name", 129));
	}
	if (printed < length)
		printf("           and %lld more\n", (long long)(length - printed));
}

static void print_variables(const cJSON *status)
{
	const cJSON *variable;
	const char *before = "variables  ";

	cJSON_ArrayForEach (variable, reply_member(status, "variables")) {
		char size[SHOWN_NUMBER];

		printf("%s%s  %s\n", before, SHOW_FIELD(variable, "name", 129),
		       show_size(reply_number(variable, "size_bytes"), size));
		before = "           ";
	}
}

static void print_monitor(const struct command_line *line, struct snapshot *snapshot,
                          const cJSON *status)
{
	const cJSON *owner = snapshot_owner(status);
	const bool lent = reply_flag(owner, "lent");

	if (cJSON_IsObject(owner)) {
		print_client("held by    ", owner);
		if (lent)
			puts("           lent: the client caches the lock until another client "
			     "requests it");
		else if (!reply_flag(owner, "disconnected"))
			print_wait_chain(snapshot, owner,
			                 reply_number(status, "monitors") <= SEARCHED_MONITORS);
		printf("release    %s\n", release_rule(owner));
	} else {
		puts("held by    no client");
	}
	print_clients("in line    ", reply_member(status, "line"),
	              reply_number(status, "line_length"));
	print_clients("waiting    ", reply_member(status, "waiters"),
	              reply_number(status, "waiters_length"));
	print_variables(status);
	if (cJSON_IsObject(owner) && !lent)
		show_command(line, "To release the monitor: dmonitor evict",
		             SHOW_FIELD(owner, "id", 256), "");
}

/* Whether the owner has held the monitor for LONG_HOLD_MS and is not just caching the lock
 * ("lent"). A semaphore or barrier holds its monitor only briefly, so this reveals a stuck
 * client. */
static bool is_held_long(const cJSON *status)
{
	const cJSON *owner = snapshot_owner(status);

	return reply_number(owner, "since_ms") >= LONG_HOLD_MS && !reply_flag(owner, "lent");
}

static void print_unused(struct snapshot *snapshot, const char *name, const cJSON *status)
{
	int printed = 0;

	printf("Monitor %s is not in use.\n", name);
	if (reply_number(status, "monitors") <= SEARCHED_MONITORS)
		snapshot_add_all(snapshot);
	for (size_t i = 0; i < snapshot->monitors.count && printed < MAX_SUGGESTIONS; i++) {
		const char *other = reply_text(snapshot->monitors.entries[i], "name");
		char text[NAME_BYTES + 1];

		if (suggest_distance(name, other) > MAX_DISTANCE && strstr(other, name) == NULL)
			continue;
		printf("%s%s", printed++ == 0 ? "Similar names: " : ", ",
		       show_text(other, text, sizeof(text)));
	}
	if (printed > 0)
		puts("");
}

static cJSON *fetch_status(struct query *query, const char *name)
{
	cJSON *request = query_request("STATUS", "monitor_name", name), *reply;

	cJSON_AddTrueToObject(request, "names");
	reply = query_send_json(query, request);
	cJSON_Delete(request);
	return reply;
}

/* A semaphore, barrier or read-write lock with a long name is stored under a hashed name. Replace
 * *${name} with the hashed name if only that is in use. False: an error was printed. */
static bool resolve(struct query *query, char **name)
{
	static char mapped[DMONITOR_NAME_BYTES + 1];
	struct snapshot snapshot;

	if (!dmonitor_name_map_sync(*name, mapped) || strcmp(*name, mapped) == 0)
		return true;
	if (!snapshot_fetch(query, name, 1, &snapshot))
		return false;
	if (snapshot_find(&snapshot, *name) == NULL && snapshot_find(&snapshot, mapped) != NULL)
		*name = mapped;
	snapshot_fini(&snapshot);
	return true;
}

int command_show(const struct command_line *line)
{
	struct query query = query_open(line);
	struct snapshot snapshot;
	cJSON *status;
	bool used;

	status = resolve(&query, line->words) ? fetch_status(&query, line->words[0]) : NULL;
	if (status == NULL || !snapshot_fetch(&query, line->words, 1, &snapshot)) {
		cJSON_Delete(status);
		return query_close(&query);
	}
	used = snapshot_find(&snapshot, line->words[0]) != NULL;
	if (line->json) {
		if (reply_print(status) != 0)
			puts("null");
	} else if (!used) {
		print_unused(&snapshot, line->words[0], status);
	} else if (!show_shared(line, &snapshot, status) || is_held_long(status)) {
		print_monitor(line, &snapshot, status);
	}
	if (!line->json && reply_flag(status, "abandoned"))
		puts("abandoned  the last owner crashed; the next owner will be notified");
	if (!line->json && query_finds_queue(&query, line->words[0]))
		printf("A queue has this name. To show it: dmonitor queues %s\n", line->words[0]);
	snapshot_fini(&snapshot);
	cJSON_Delete(status);
	if (query_close(&query) == EXIT_NO_SERVER)
		return EXIT_NO_SERVER;
	return used ? 0 : EXIT_NO;
}
