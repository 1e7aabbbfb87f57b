/* room.c: builds the error message for a full /dev/shm. */
#include "room.h"

#include <stdio.h>
#include <sys/statvfs.h>

#define SHM_PATH "/dev/shm"

enum { SIZE_BYTES = 32 };

static void print_size(double bytes, char text[SIZE_BYTES])
{
	static const char *const units[] = { "B", "KiB", "MiB", "GiB", "TiB" };
	size_t unit = 0;

	for (; bytes >= 1024 && unit < 4; unit++)
		bytes /= 1024;
	snprintf(text, SIZE_BYTES, bytes < 100 ? "%.3g %s" : "%.0f %s", bytes, units[unit]);
}

void room_describe(size_t needed_bytes, char text[ROOM_TEXT_BYTES])
{
	struct statvfs status = { .f_blocks = 0 };
	char needed[SIZE_BYTES], all[SIZE_BYTES], left[SIZE_BYTES];
	unsigned long long wanted_mib = 64; /* Docker's default size */
	double all_bytes, used_bytes;

	statvfs(SHM_PATH, &status);
	all_bytes = (double)status.f_blocks * (double)status.f_frsize;
	used_bytes = (double)(status.f_blocks - status.f_bavail) * (double)status.f_frsize;
	while ((double)wanted_mib * 1048576 < used_bytes + 1.1 * (double)needed_bytes)
		wanted_mib *= 2;
	print_size((double)needed_bytes, needed);
	print_size(all_bytes, all);
	print_size(all_bytes - used_bytes, left);
	snprintf(text, ROOM_TEXT_BYTES,
	         SHM_PATH " is too small: %s needed, %s of %s free; enlarge it (in a container: "
	                  "docker run --shm-size=%llum) or use a smaller buffer",
	         needed, left, all, wanted_mib);
}
