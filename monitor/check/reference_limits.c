/* reference_limits.c: whether a request would exceed one of the server's limits. */
#include "reference_internal.h"

#include <string.h>

void reference_note_limit(struct dmonitor_reference *reference, int64_t limit, const char *of)
{
	reference->limit = limit;
	reference->limit_of = of;
}

/* Whether ${count} has reached ${limit}, of which the refusal then tells. */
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
	size_t places = 0, clients = 0;

	for (size_t i = 0; i < reference->place_count; i++) {
		places += reference->places[i].client == client;
		clients += reference->places[i].state != REFERENCE_OUT &&
		           strcmp(reference->places[i].monitor, name) == 0;
	}
	return (reference_monitor(reference, name) == NULL &&
	        reached(reference, reference->monitor_count, limits->monitors, "monitors")) ||
	       (reference_place(reference, client, name) == NULL &&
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

		conditions += place->state == REFERENCE_WAITING &&
		              strcmp(place->monitor, name) == 0 &&
		              reference_first_of(reference, name, place->condition) == place;
	}
	return reached(reference, conditions, reference->options.limits.conditions,
	               "conditions with waiters per monitor");
}
