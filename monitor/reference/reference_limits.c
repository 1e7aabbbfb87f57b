/* reference_limits.c: the reference model of the server's limits. Two kinds of leftover never cause
 * a refusal, because the oldest are dropped instead: monitors kept only to report an owner's crash,
 * and results of failed ENTERs that a polling client has already read. */
#include "reference_internal.h"

#include <stdlib.h>
#include <string.h>

enum { REPORTED_MAX = 64 };

void reference_set_remnant(struct dmonitor_reference *reference, struct reference_monitor *monitor,
                           bool is_remnant)
{
	reference->remnant_count -= monitor->is_remnant;
	reference->remnant_count += is_remnant;
	monitor->is_remnant = is_remnant;
}

void reference_drop_monitor(struct dmonitor_reference *reference, struct reference_monitor *monitor)
{
	reference_set_remnant(reference, monitor, false);
	reference_forget_variables(reference, monitor);
	HASH_DEL(reference->monitors, monitor);
	free(monitor);
}

static size_t count_remnants(const struct dmonitor_reference *reference)
{
	return reference->options.forgets ? reference->remnant_count : 0;
}

void reference_note_limit(struct dmonitor_reference *reference, int64_t limit, const char *of)
{
	reference->limit = limit;
	reference->limit_of = of;
}

/* Whether ${count} has reached ${limit}. If so, record the limit for the error message. */
static bool reached(struct dmonitor_reference *reference, size_t count, int64_t limit,
                    const char *of)
{
	if ((int64_t)count < limit)
		return false;
	reference_note_limit(reference, limit, of);
	return true;
}

bool reference_at_limit(struct dmonitor_reference *reference, uint64_t client, const char *name)
{
	const struct dmonitor_limits *limits = &reference->options.limits;
	const struct reference_place *own = reference_place(reference, client, name);
	size_t places = 0, clients = 0;

	for (size_t i = 0; i < reference->place_count; i++) {
		places += reference->places[i].client == client && !reference->places[i].reported;
		clients += reference->places[i].state != REFERENCE_OUT &&
		           strcmp(reference->places[i].monitor, name) == 0;
	}
	return (reference_monitor(reference, name) == NULL &&
	        reached(reference, HASH_COUNT(reference->monitors) - count_remnants(reference),
	                limits->monitors, "monitors")) ||
	       ((own == NULL || own->reported) &&
	        reached(reference, places, limits->places, "monitors per client")) ||
	       reached(reference, clients, limits->clients, "clients per monitor");
}

bool reference_condition_at_limit(struct dmonitor_reference *reference, const char *name,
                                  const char *condition)
{
	size_t conditions = 0;

	if (reference_first_of(reference, name, condition) != NULL)
		return false;
	for (size_t i = 0; i < reference->place_count; i++) {
		const struct reference_place *place = &reference->places[i];

		conditions += reference_is_blocked(place, name, true) &&
		              reference_first_of(reference, name, place->condition) == place;
	}
	return reached(reference, conditions, reference->options.limits.conditions,
	               "conditions with waiters per monitor");
}

static bool is_older(const struct reference_monitor *a, const struct reference_monitor *b)
{
	return a->remnant_since != b->remnant_since ? a->remnant_since < b->remnant_since
	                                            : strcmp(a->name, b->name) < 0;
}

/* If too many monitors are kept only to report a crash, drop the oldest and return true. */
static bool forget_remnant(struct dmonitor_reference *reference)
{
	struct reference_monitor *oldest = NULL;

	if ((int64_t)count_remnants(reference) <= reference->options.limits.monitors)
		return false;
	for (struct reference_monitor *at = reference->monitors; at != NULL; at = at->hh.next)
		if (at->is_remnant && (oldest == NULL || is_older(at, oldest)))
			oldest = at;
	if (oldest != NULL)
		reference_drop_monitor(reference, oldest);
	return oldest != NULL;
}

/* If ${client} has too many ENTER results that it has already read, drop one and return true. */
static bool forget_outcome(struct dmonitor_reference *reference, uint64_t client)
{
	struct reference_place *places = reference->places;
	size_t count = 0, oldest = 0;

	for (size_t i = 0; i < reference->place_count; i++)
		if (places[i].client == client && places[i].reported &&
		    (count++ == 0 || places[i].ticket < places[oldest].ticket))
			oldest = i;
	if (count <= REPORTED_MAX)
		return false;
	memmove(&places[oldest], &places[oldest + 1],
	        (--reference->place_count - oldest) * sizeof(places[0]));
	return true;
}

void reference_forget_oldest(struct dmonitor_reference *reference, uint64_t client,
                             const char *name)
{
	struct reference_monitor *monitor = reference_monitor(reference, name);
	struct reference_place *place = reference_place(reference, client, name);

	if (monitor != NULL)
		reference_set_remnant(reference, monitor, false);
	if (place != NULL)
		place->reported = false;
	while (forget_remnant(reference) || forget_outcome(reference, client))
		continue;
}
