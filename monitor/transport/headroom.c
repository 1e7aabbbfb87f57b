/* headroom.c: measures the server's free memory. See "Running out of memory" in DESIGN.md. */
#include "headroom.h"

#include <malloc.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "monitor/base/cgroup.h"
#include "monitor/base/kernel_files.h"
#include "monitor/core/core_gauges.h"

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

bool headroom_admits(const struct dmonitor_core *core, const struct dmonitor_variable *changes)
{
	static int64_t credit_bytes, logged_bytes = -1;
	static bool refuses;
	struct dmonitor_totals totals;

	for (; changes != NULL; changes = changes->next)
		credit_bytes -= (int64_t)changes->size_bytes + 2 * DMONITOR_VARIABLE_COST;
	if (credit_bytes > 0)
		return true;
	dmonitor_core_totals(core, &totals);
	const int64_t stored = totals.items.bytes + totals.variable_bytes;
	const int64_t min_bytes = has_zeromq ? 2 * MIN_BYTES : MIN_BYTES; /* for libzmq's copies */
	const int64_t margin_bytes = refuses ? BLOCK_BYTES / 4 : 0;       /* hysteresis */
	const int64_t available =
	    available_bytes(MIN(min_bytes + margin_bytes + stored / 2, MAX_BYTES));

	refuses = available == 0;
	credit_bytes = MIN(available, MAX_BYTES) / 8;
	/* Log each shortage once. It counts as over when half of the stored data is gone. */
	logged_bytes = stored < logged_bytes / 2 ? -1 : logged_bytes;
	if (credit_bytes == 0 && logged_bytes < 0) {
		fprintf(stderr, "monitor_server: out of memory; refusing new items and variables "
		                "until clients remove some or the memory limit is raised\n");
		logged_bytes = stored;
	}
	return credit_bytes > 0;
}
