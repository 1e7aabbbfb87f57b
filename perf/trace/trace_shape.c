/* trace_shape.c: each row has its own random stream, so its copies do not depend on the volume. */
#include "trace_shape.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

#include "sim/distribution.h"

/* A gap that is this many times the gap on the row's other side ends a burst. */
enum { PAUSE_RATIO = 10 };

static double draw(struct distribution_random *random)
{
	return (double)(distribution_next(random) >> 11) * 0x1p-53;
}

/* Random thinning keeps Poisson arrivals Poisson. Copies follow the golden ratio instead, so that
 * every burst grows by the same share. */
static size_t count_instances(size_t row, double volume, double chance)
{
	const double even = (double)(row * UINT64_C(0x9e3779b97f4a7c15) >> 11) * 0x1p-53;
	return (size_t)ceil(volume - (volume < 1 ? chance : even));
}

/* The distance of a copy from ${row}: between its neighbours, but not far into a pause. */
static double offset_ns(const struct trace *trace, size_t row, double chance)
{
	if (row == 0 || row + 1 == trace->count)
		return 0;
	const struct trace_row *at = &trace->rows[row];
	const double before = (double)(at->time_ns - at[-1].time_ns);
	const double after = (double)(at[1].time_ns - at->time_ns);
	const double early = fmin(before, PAUSE_RATIO * after);
	return chance * (early + fmin(after, PAUSE_RATIO * before)) - early;
}

int trace_shape(struct factors *factors, int64_t seed, struct trace **shaped)
{
	const struct replay replay = replay_of(factors);
	const struct trace *trace = replay.trace;
	*shaped = NULL;
	if (trace == NULL || trace->shaped || (replay.volume == 1 && factors->trace_spread_ns == 0))
		return 0;
	struct trace *made = malloc(trace_bytes(trace->count * (size_t)ceil(replay.volume)));
	if (made == NULL)
		return ENOMEM;
	*made = *trace;
	made->shaped = true;
	made->count = 0;
	const size_t kept = replay_rows_before(&replay, 0); /* so that the window is never empty */
	for (size_t row = 0; row < trace->count; row++) {
		struct distribution_random random;
		distribution_seed(&random, ~(uint64_t)seed, row);
		const size_t count =
		    count_instances(row, replay.volume, draw(&random) * (row != kept));
		for (size_t i = 0; i < count; i++) {
			struct trace_row *copy = &made->rows[made->count++];
			*copy = trace->rows[row];
			copy->time_ns += i > 0 ? (int64_t)offset_ns(trace, row, draw(&random)) : 0;
			copy->time_ns +=
			    (int64_t)(draw(&random) * (double)factors->trace_spread_ns);
		}
	}
	factors->trace_rows = *shaped = made;
	return trace_sort(made);
}
