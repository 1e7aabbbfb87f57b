/* headroom.c: measures the server's free memory. See "Running out of memory" in DESIGN.md. */
#include "headroom.h"

#include <malloc.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "monitor/base/cgroup.h"
#include "monitor/base/kernel_files.h"
#include "monitor/core/core_gauges.h"
#include "monitor/core/core_workers.h"

enum { MIN_BYTES = 6 << 20, MAX_BYTES = 64 << 20 }; /* bounds of the memory kept free */
enum { BLOCK_BYTES = 1088 << 10 };                  /* holds the longest message */

static bool has_zeromq;

static int64_t used_bytes(const char *field)
{
	return kernel_files_number("", "/proc/self/status", field) * 1024;
}

static int64_t left_bytes(unsigned resource, const char *field)
{
	struct rlimit limit;

	getrlimit(resource, &limit);
	return limit.rlim_cur > INT64_MAX ? INT64_MAX : (int64_t)limit.rlim_cur - used_bytes(field);
}

void headroom_adopt_cgroup_limit(void)
{
	/* Leave an eighth of the cgroup's limit for code, socket buffers and the page cache. */
	const int64_t bytes =
	    cgroup_memory_bytes("") / 8 * 7 - used_bytes("RssAnon") + used_bytes("VmData");
	struct rlimit limit;

	getrlimit(RLIMIT_DATA, &limit);
	if (bytes < INT64_MAX / 2 && (rlim_t)bytes < limit.rlim_cur)
		setrlimit(RLIMIT_DATA, &(struct rlimit){ (rlim_t)bytes, limit.rlim_max });
}

static int64_t unmapped_bytes(void)
{
	const int64_t space = left_bytes(RLIMIT_AS, "VmSize");
	const int64_t data = left_bytes(RLIMIT_DATA, "VmData");

	return MIN(space, data);
}

/* Return the free memory that large allocations can use, or 0 if it is less than ${wanted}. */
static int64_t available_bytes(int64_t wanted)
{
	const int64_t unmapped = unmapped_bytes();
	void *volatile blocks[MAX_BYTES / BLOCK_BYTES + 1];
	int64_t found = unmapped;
	size_t count = 0;

	/* Add the heap's free space: allocate blocks until malloc() has to map new memory. */
	while (found < wanted && (blocks[count++] = malloc(BLOCK_BYTES)) != NULL &&
	       unmapped_bytes() >= unmapped && count < sizeof(blocks) / sizeof(*blocks))
		found += BLOCK_BYTES;
	while (count > 0)
		free(blocks[--count]);
	if (found < wanted)
		malloc_trim(0); /* return the blocks to the kernel: libsodium uses mmap() */
	return found < wanted ? 0 : found;
}

void headroom_share_with_zeromq(void)
{
	has_zeromq = true;
	if (MIN(unmapped_bytes(), cgroup_memory_bytes("")) < INT64_MAX / 2)
		mallopt(M_ARENA_MAX, 1); /* one arena, so that all threads share the free memory */
}

bool headroom_allows_transfer(size_t size_bytes)
{
	static size_t unchecked_bytes;

	if (!has_zeromq || size_bytes < 4096)
		return true;
	unchecked_bytes += size_bytes;
	if (unchecked_bytes >= BLOCK_BYTES / 2 &&
	    available_bytes(MIN_BYTES / 2 + (int64_t)size_bytes) > 0)
		unchecked_bytes = 0;
	return unchecked_bytes < BLOCK_BYTES / 2;
}

/* How many bytes requests of each rank may add before the free memory is measured again. */
static int64_t allowance_bytes[WORKER_RANKS];

/* The memory that a request of ${rank} must leave free while the server holds ${stored_bytes}. */
static int64_t kept_bytes(enum worker_rank rank, int64_t stored_bytes)
{
	/* How much of the memory above the floor each rank may use, in eighths. */
	static const int64_t EIGHTHS[WORKER_RANKS] = { [RANK_WORKER] = 3,
		                                       [RANK_WORKER_EMPTY_QUEUE] = 4,
		                                       [RANK_CREDIT] = 6,
		                                       [RANK_CREDIT_EMPTY_QUEUE] = 7 };
	const int64_t min_bytes = has_zeromq ? 2 * MIN_BYTES : MIN_BYTES; /* for libzmq's copies */
	const int64_t floor_bytes = min_bytes - MIN_BYTES / 2;
	const int64_t all_bytes = MIN(min_bytes + stored_bytes / 2, MAX_BYTES);

	return all_bytes - (all_bytes - floor_bytes) * EIGHTHS[rank] / 8;
}

/* Measure the free memory, and return whether a request of ${rank} may add data. */
static bool renew_allowance(enum worker_rank rank, int64_t stored_bytes)
{
	static bool refuses[WORKER_RANKS];
	const int64_t margin_bytes = refuses[rank] ? BLOCK_BYTES / 4 : 0; /* hysteresis */
	const int64_t available =
	    available_bytes(MIN(kept_bytes(rank, stored_bytes) + margin_bytes, MAX_BYTES));

	refuses[rank] = available == 0;
	/* A worker can overshoot its share by one allowance, so keep that well below an eighth. */
	allowance_bytes[rank] = MIN(available, MAX_BYTES) / (rank == RANK_NO_WORKER ? 8 : 64);
	return !refuses[rank];
}

/* Log each shortage once. It counts as over when half of the stored data is gone. */
static void log_shortage(bool is_short, int64_t stored_bytes)
{
	static int64_t logged_bytes = -1;

	if (stored_bytes < logged_bytes / 2)
		logged_bytes = -1;
	if (is_short && logged_bytes < 0) {
		fprintf(stderr, "monitor_server: out of memory; refusing new items and variables "
		                "until clients remove some or the memory limit is raised\n");
		logged_bytes = stored_bytes;
	}
}

bool headroom_admits(struct dmonitor_core *core, const struct dmonitor_request *request)
{
	struct dmonitor_totals totals;
	int64_t cost_bytes = 0;

	for (const struct dmonitor_variable *data = request->changes; data != NULL;
	     data = data->next)
		cost_bytes += (int64_t)data->size_bytes + 2 * DMONITOR_VARIABLE_COST;
	for (int rank = 0; rank < WORKER_RANKS; rank++)
		allowance_bytes[rank] -= cost_bytes;
	if (allowance_bytes[RANK_NO_WORKER] > 0)
		return true;

	const enum worker_rank rank = dmonitor_core_worker_rank(core, request, WORKER_MEMORY);

	if (allowance_bytes[rank] <= 0) {
		dmonitor_core_totals(core, &totals);
		const int64_t stored_bytes = totals.items.bytes + totals.variable_bytes;
		const bool is_short = !renew_allowance(RANK_NO_WORKER, stored_bytes);

		log_shortage(is_short, stored_bytes);
		if (!is_short)
			return true;
		if (rank == RANK_NO_WORKER || !renew_allowance(rank, stored_bytes))
			return false;
	}
	dmonitor_core_spend_credit(core, request, WORKER_MEMORY);
	return true;
}
