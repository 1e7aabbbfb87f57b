/* invitation.c: where servers listen and workers join, from the first run to the last. */
#include "invitation.h"

#include <inttypes.h>
#include <stdbool.h>
#include <string.h>

#include "../../sim/gathering.h"
#include "../../sim/shell_word.h"
#include "../engines/engine.h"
#include "../base/sentence.h"

static bool spawns(const struct factors *factors)
{
	return engine_of(factors->engine)->needs_server && strcmp(factors->server, KEYS_SPAWN) == 0;
}

static bool joined(const struct factors *factors)
{
	return factors->workers == WORKERS_JOINED;
}

/* Whether --bind is good for the server of one point; points without a server do not care. */
static int check_bind(const char *bind, const struct point *point, char error[KEYS_SENTENCE_BYTES])
{
	const struct factors *factors = &point->factors;
	const char *transport = factors->transport == TRANSPORT_IPC ? "ipc" : "tcp";
	if (!engine_of(factors->engine)->needs_server)
		return 0;
	if (!spawns(factors))
		return sentence(error, KEYS_SENTENCE_BYTES,
		                "--bind applies only to a server that performance_test starts, but "
		                "scenario %s has server = %s",
		                point->scenario->name, factors->server);
	if (strncmp(bind, transport, strlen(transport)) != 0 || bind[strlen(transport)] != ':')
		return sentence(error, KEYS_SENTENCE_BYTES,
		                "--bind %s does not match scenario %s, which has transport = %s",
		                bind, point->scenario->name, transport);
	return 0;
}

/* Workers who join know one endpoint, and stay. */
static int check_one_place(const struct point *first, const struct point *other,
                           char error[KEYS_SENTENCE_BYTES])
{
	if (strcmp(first->factors.server, other->factors.server) == 0 &&
	    first->factors.transport == other->factors.transport)
		return 0;
	return sentence(error, KEYS_SENTENCE_BYTES,
	                "scenario %s: all points with workers = joined must use the same server "
	                "and transport, because remote workers stay connected between runs",
	                other->scenario->name);
}

int invitation_check(const struct invitation *invitation, const struct matrix *matrix,
                     char error[KEYS_SENTENCE_BYTES])
{
	const struct point *first_joined = NULL;
	bool served = false;
	int failure = 0;
	for (size_t i = 0; i < matrix->point_count && failure == 0; i++) {
		const struct point *point = &matrix->points[i];
		served = served || spawns(&point->factors);
		if (invitation->bind != NULL)
			failure = check_bind(invitation->bind, point, error);
		if (failure != 0 || !joined(&point->factors))
			continue;
		if (first_joined == NULL)
			first_joined = point;
		failure = check_one_place(first_joined, point, error);
	}
	if (failure != 0)
		return failure;
	if (invitation->bind != NULL && !served)
		return sentence(error, KEYS_SENTENCE_BYTES,
		                "--bind applies only to a server that performance_test starts, but "
		                "no scenario starts one");
	if (invitation->gathering == NULL)
		return 0;
	if (!gathering_is_name(invitation->gathering))
		return sentence(error, KEYS_SENTENCE_BYTES, GATHERING_NO_NAME);
	if (first_joined == NULL)
		return sentence(error, KEYS_SENTENCE_BYTES,
		                "--gathering applies only to remote workers, but no scenario has "
		                "workers = joined");
	return 0;
}

const char *invitation_bind(const struct invitation *invitation, const struct factors *factors)
{
	return joined(factors) && invitation->endpoint[0] != '\0' ? invitation->endpoint
	                                                          : invitation->bind;
}

/* The most workers of a role that any run of the matrix has. */
static int64_t most(const struct matrix *matrix, bool producers)
{
	int64_t highest = 0;
	for (size_t i = 0; i < matrix->point_count; i++) {
		const struct factors *factors = &matrix->points[i].factors;
		int64_t wanted = producers ? factors->producers : factors->consumers;
		if (joined(factors) && wanted > highest)
			highest = wanted;
	}
	return highest;
}

void invitation_print(struct invitation *invitation, const struct matrix *matrix,
                      const char *endpoint, FILE *out)
{
	const char *gathering = invitation->gathering;
	if (strcmp(invitation->endpoint, endpoint) == 0)
		return;
	sentence(invitation->endpoint, sizeof(invitation->endpoint), "%s", endpoint);
	fputs("waiting for workers; run these commands on any machine:\n", out);
	for (int i = 0; i < 2; i++) {
		fprintf(out, "%6" PRId64 " times  performance_test join ", most(matrix, i == 0));
		shell_word_print(out, endpoint);
		fprintf(out, " --role %s%s%s\n", i == 0 ? "producer" : "consumer",
		        gathering != NULL ? " --gathering " : "",
		        gathering != NULL ? gathering : "");
	}
}
