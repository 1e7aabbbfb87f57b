/* participant.c: one process that takes part in a classic problem. */
#include "participant.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "sim/distribution.h"
#include "classic_options.h"

enum {
	NAME_ROOM = 129,
	/* Somebody looks who has died after so many ownerships for each participant: few of all
	   messages, and nobody need wait for long. */
	LOOK_EVERY = 20
};

enum part { AWAITED, HERE, GONE, DEAD };

struct participant {
	const struct participant_run *run;
	size_t role;
	size_t number;
	dmonitor_session *session;
	dmonitor *monitor; /* which guards the variables: the program's, and the next four */
	enum part parts[CLASSIC_ROLES_MAX][CLASSIC_ROLE_MAX];
	uint64_t checks; /* of the invariant */
	uint64_t looked; /* how many they were when somebody looked who has died */
	uint64_t
	    numbers[CLASSIC_OPTIONS_MAX]; /* the program's options, as who came first has them */
	char number_names[CLASSIC_OPTIONS_MAX][NAME_ROOM];
	struct guarded
	    roll[CLASSIC_ROLES_MAX + CLASSIC_OPTIONS_MAX + 3]; /* those four, as a table */
	dmonitor *presences[CLASSIC_ROLES_MAX][CLASSIC_ROLE_MAX];
	int64_t patience_ms; /* how long to wait before looking who has died */
	struct distribution_random random;
};

static size_t role_count(const struct participant *self, size_t role)
{
	const struct classic_role *which = &self->run->classic->roles[role];

	return which->name == NULL ? 0 : (size_t)*which->count;
}

static void complain(const struct participant *self, const char *what, const char *why)
{
	const struct classic *classic = self->run->classic;

	if (self->role == PARTICIPANT_WITNESS)
		fprintf(stderr, "%s: witness: %s%s\n", classic->name, what, why);
	else
		fprintf(stderr, "%s: %s %zu: %s%s\n", classic->name,
		        classic->roles[self->role].name, self->number + 1, what, why);
}

static _Noreturn void fail(const struct participant *self, const char *what, const char *why)
{
	complain(self, what, why);
	_exit(EXIT_WRONG);
}

/* Why a call of the library's has failed. */
static const char *reason(const struct participant *self, int error)
{
	const char *sentence = dmonitor_error(self->session);

	return sentence[0] != '\0' ? sentence : strerror(error);
}

/* Whether a call of the library's went well, or gave ${expected}; anything else is the end. */
static bool went_well(const struct participant *self, int error, int expected)
{
	if (error != 0 && error != expected)
		fail(self, "", reason(self, error));
	return error == 0;
}

void participant_insist(struct participant *self, bool holds, const char *sentence)
{
	if (!holds)
		fail(self, "invariant violated: ", sentence);
}

bool participant_here(const struct participant *self, size_t role, size_t number)
{
	return self->parts[role][number] == HERE;
}

bool participant_died(const struct participant *self, size_t role, size_t number)
{
	return self->parts[role][number] == DEAD;
}

uint64_t participants_checks(const struct participant *self)
{
	return self->checks;
}

size_t participants_here(const struct participant *self, size_t role)
{
	size_t here = 0;

	for (size_t i = 0; i < role_count(self, role); i++)
		here += participant_here(self, role, i) ? 1 : 0;
	return here;
}

static void be_gone(struct participant *self, size_t role, size_t number, enum part how)
{
	self->parts[role][number] = how;
	self->run->classic->roles[role].gone(self, number);
}

/* Enter ${presence} if it is free. A late reply from the server says nothing, so retry. */
static bool try_presence(struct participant *self, dmonitor *presence)
{
	int error;

	do
		error = dmonitor_enter_for(presence, 0);
	while (error == ECONNABORTED);
	return went_well(self, error, EBUSY);
}

/* Whether its presence is free. Inside. */
static bool is_dead(struct participant *self, size_t role, size_t number)
{
	dmonitor *presence = self->presences[role][number];

	if ((role == self->role && number == self->number) || !participant_here(self, role, number))
		return false;
	if (!try_presence(self, presence))
		return false;
	went_well(self, dmonitor_exit(presence), 0);
	return true;
}

static void look_for_deaths(struct participant *self)
{
	self->looked = self->checks;
	for (size_t role = 0; role < CLASSIC_ROLES_MAX; role++)
		for (size_t i = 0; i < role_count(self, role); i++)
			if (is_dead(self, role, i))
				be_gone(self, role, i, DEAD);
}

/* Look, if there is a reason to, or nobody has for long. */
static void look_if(struct participant *self, bool suspicion)
{
	size_t participants = 0;

	for (size_t i = 0; i < CLASSIC_ROLES_MAX; i++)
		participants += role_count(self, i);
	if (suspicion || self->checks - self->looked >= LOOK_EVERY * participants)
		look_for_deaths(self);
}

typedef int guarded_function(const struct guarded *variables, dmonitor *monitor);

static void with_variables(struct participant *self, guarded_function *act)
{
	int error = act(self->run->classic->variables, self->monitor);

	if (error == 0)
		error = act(self->roll, self->monitor);
	if (error != 0)
		fail(self, "cannot access the monitor's variables: ", strerror(error));
}

static void check_and_write(struct participant *self)
{
	const char *broken = self->run->classic->broken();

	participant_insist(self, broken == NULL, broken);
	self->checks++;
	with_variables(self, guarded_write);
}

void participant_enter(struct participant *self)
{
	went_well(self, dmonitor_enter(self->monitor), 0);
	with_variables(self, guarded_read);
	look_if(self, dmonitor_abandoned(self->monitor));
}

void participant_exit(struct participant *self)
{
	check_and_write(self);
	went_well(self, dmonitor_exit(self->monitor), 0);
}

void participant_wait(struct participant *self, const char *condition, ...)
{
	char name[NAME_ROOM];
	va_list values;
	bool signalled;

	va_start(values, condition);
	vsnprintf(name, sizeof(name), condition, values);
	va_end(values);
	check_and_write(self);
	signalled =
	    went_well(self, dmonitor_wait_for(self->monitor, name, self->patience_ms), ETIMEDOUT);
	with_variables(self, guarded_read);
	look_if(self, !signalled || dmonitor_abandoned(self->monitor));
}

void participant_signal(struct participant *self, const char *condition, ...)
{
	char name[NAME_ROOM];
	va_list values;

	va_start(values, condition);
	vsnprintf(name, sizeof(name), condition, values);
	va_end(values);
	went_well(self, dmonitor_signal(self->monitor, name), 0);
}

void participant_broadcast(struct participant *self, const char *condition, ...)
{
	char name[NAME_ROOM];
	va_list values;

	va_start(values, condition);
	vsnprintf(name, sizeof(name), condition, values);
	va_end(values);
	went_well(self, dmonitor_broadcast(self->monitor, name), 0);
}

void participant_pause(struct participant *self)
{
	const struct distribution up_to_pace = { .kind = DISTRIBUTION_UNIFORM,
		                                 .high_ns = self->run->pace_ns };

	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() +
	                           distribution_draw(&up_to_pace, &self->random));
}

uint64_t participant_draw(struct participant *self, uint64_t highest)
{
	return 1 + distribution_next(&self->random) % highest;
}

static void open_presences(struct participant *self)
{
	for (size_t role = 0; role < CLASSIC_ROLES_MAX; role++)
		for (size_t i = 0; i < role_count(self, role); i++) {
			char name[NAME_ROOM];

			snprintf(name, sizeof(name), "%s/%s/%zu", self->run->monitor_name,
			         self->run->classic->roles[role].name, i + 1);
			went_well(self,
			          dmonitor_open(self->session, name, 0, &self->presences[role][i]),
			          0);
		}
}

static void open_roll(struct participant *self)
{
	const struct classic *classic = self->run->classic;
	struct guarded *row = self->roll;

	for (size_t i = 0; i < CLASSIC_ROLES_MAX && classic->roles[i].name != NULL; i++)
		*row++ = (struct guarded){ .name = classic->roles[i].name,
			                   .value = self->parts[i],
			                   .size_bytes = sizeof(self->parts[i][0]),
			                   .count = classic->roles[i].count };
	*row++ = (struct guarded){ .name = "checks",
		                   .value = &self->checks,
		                   .size_bytes = sizeof(self->checks) };
	*row++ = (struct guarded){ .name = "looked",
		                   .value = &self->looked,
		                   .size_bytes = sizeof(self->looked) };
	for (size_t i = 0; classic->options[i].name != NULL; i++) {
		snprintf(self->number_names[i], NAME_ROOM, "--%s", classic->options[i].name);
		self->numbers[i] = *classic->options[i].value;
		*row++ = (struct guarded){ .name = self->number_names[i],
			                   .value = &self->numbers[i],
			                   .size_bytes = sizeof(self->numbers[i]) };
	}
	if (classic->begin != NULL)
		classic->begin();
}

static bool all_have_come(const struct participant *self)
{
	for (size_t role = 0; role < CLASSIC_ROLES_MAX; role++)
		for (size_t i = 0; i < role_count(self, role); i++)
			if (self->parts[role][i] == AWAITED)
				return false;
	return true;
}

/* Leave the run as if it had never come: inside, and without writing anything. */
static _Noreturn void turn_back(struct participant *self, int status, const char *why)
{
	complain(self, "", why);
	dmonitor_exit(self->monitor);
	dmonitor_disconnect(&self->session);
	_exit(status);
}

/* Who counts others than those who take part would wait for them, or not for all. */
static void compare_numbers(struct participant *self)
{
	for (size_t i = 0; self->run->classic->options[i].name != NULL; i++) {
		const struct classic_option *option = &self->run->classic->options[i];
		char here[CLASSIC_OPTION_ROOM], there[CLASSIC_OPTION_ROOM], why[256];

		if (self->numbers[i] == *option->value)
			continue;
		snprintf(why, sizeof(why),
		         "--%s is %s here, but %s for the other participants of this run",
		         option->name, classic_option_text(option, *option->value, here),
		         classic_option_text(option, self->numbers[i], there));
		turn_back(self, EXIT_USAGE, why);
	}
}

static void be_present(struct participant *self)
{
	enum part *mine = &self->parts[self->role][self->number];
	dmonitor *presence = self->presences[self->role][self->number];

	if (!try_presence(self, presence))
		turn_back(self, EXIT_WRONG,
		          "another process is already running as this participant");
	if (*mine != AWAITED)
		turn_back(
		    self, EXIT_WRONG,
		    "another process has already run as this participant; use a new --run name");
	*mine = HERE;
}

static void come(struct participant *self)
{
	went_well(self, dmonitor_enter(self->monitor), 0);
	with_variables(self, guarded_read);
	compare_numbers(self);
	if (self->role != PARTICIPANT_WITNESS)
		be_present(self);
	look_if(self, dmonitor_abandoned(self->monitor));
	if (all_have_come(self))
		participant_broadcast(self, "all-have-come");
	while (!all_have_come(self))
		participant_wait(self, "all-have-come");
	participant_exit(self);
}

struct participant *participant_open(const struct participant_run *run, size_t role, size_t number)
{
	struct participant *self = calloc(1, sizeof(*self));

	if (self == NULL) {
		fprintf(stderr, "%s: %s\n", run->classic->name, strerror(ENOMEM));
		_exit(EXIT_WRONG);
	}
	*self = (struct participant){ .run = run, .role = role, .number = number };
	/* Looking costs a message for each of them: the more there are, the less often. */
	self->patience_ms = 50;
	for (size_t i = 0; i < CLASSIC_ROLES_MAX; i++)
		self->patience_ms += 10 * (int64_t)role_count(self, i);
	distribution_seed(&self->random, (uint64_t)getpid(), number);
	went_well(self, dmonitor_connect(run->endpoint, NULL, &self->session), 0);
	went_well(self, dmonitor_open(self->session, run->monitor_name, 0, &self->monitor), 0);
	open_presences(self);
	open_roll(self);
	come(self);
	return self;
}

void participant_enter_last(struct participant *self)
{
	for (size_t role = 0; role < CLASSIC_ROLES_MAX; role++)
		for (size_t i = 0; i < role_count(self, role); i++) {
			went_well(self, dmonitor_enter(self->presences[role][i]), 0);
			went_well(self, dmonitor_exit(self->presences[role][i]), 0);
		}
	participant_enter(self);
	look_for_deaths(self);
}

void participant_exit_last(struct participant *self)
{
	with_variables(self, guarded_remove);
	went_well(self, dmonitor_exit(self->monitor), 0);
}

void participant_close(struct participant **address)
{
	struct participant *self = *address;
	int error;

	*address = NULL;
	if (self->role != PARTICIPANT_WITNESS) {
		participant_enter(self);
		be_gone(self, self->role, self->number, GONE);
		participant_exit(self);
	}
	if ((error = dmonitor_disconnect(&self->session)) != 0)
		fail(self, "cannot disconnect from the server: ", strerror(error));
	free(self);
}
