/* fuzz_log.c: parse arbitrary bytes as a journal's log, first unchanged and then with correct
 * checksums. The reader must stay in bounds, and after a byte is corrupted, return only the rows
 * before that byte. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "monitor/journal/journal_log.h"
#include "replay.h"

enum { HEADER_BYTES = 16, HEAD_BYTES = 32, GENERATION = 7 };

static int collect(void *rows, const struct dmonitor_row *row)
{
	dmonitor_text_add(rows, row->key, strlen(row->key) + 1);
	if (row->value != NULL)
		dmonitor_text_add(rows, row->value, row->value_bytes);
	return 0;
}

static struct dmonitor_text replay_log(const struct dmonitor_text *log, uint64_t generation)
{
	struct dmonitor_text rows = { .length = 0 };
	int64_t record_bytes;
	const int file = memfd_create("log", MFD_CLOEXEC);
	int result;

	MUST(write(file, log->bytes, log->length) == (ssize_t)log->length);
	result = log_replay(file, generation, collect, &rows, &record_bytes);
	close(file);
	MUST(result == 0 || result == EINVAL || result == ENODATA);
	return rows;
}

/* Give each record a valid generation number and checksum, so that the reader parses its contents.
 * Stop at a record whose size is invalid, and zero its generation. Otherwise the bit that the test
 * flips later could repair the size and make the record valid. */
static void seal(const struct dmonitor_text *log)
{
	const uint64_t generation = GENERATION;
	uint64_t sum, size_bytes;

	for (size_t at = HEADER_BYTES; at + HEAD_BYTES <= log->length; at += size_bytes) {
		char *covered = log->bytes + at + sizeof(sum);

		memcpy(covered, &generation, sizeof(generation));
		memcpy(&size_bytes, covered + sizeof(generation), sizeof(size_bytes));
		if (size_bytes < HEAD_BYTES || size_bytes > log->length - at) {
			memset(covered, 0, sizeof(generation));
			return;
		}
		sum = dmonitor_digest(at, covered, size_bytes - sizeof(sum));
		memcpy(log->bytes + at, &sum, sizeof(sum));
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct dmonitor_text log = { .length = size_bytes }, all, some;

	if (size_bytes == 0)
		return 0;
	log.bytes = malloc(size_bytes);
	MUST(log.bytes != NULL);
	memcpy(log.bytes, data, size_bytes);
	all = replay_log(&log, GENERATION);
	dmonitor_text_fini(&all);
	seal(&log);
	all = replay_log(&log, GENERATION);
	log.bytes[dmonitor_digest(0, data, size_bytes) % size_bytes] ^= 1;
	some = replay_log(&log, GENERATION);
	MUST(some.length == 0 ||
	     (some.length <= all.length && memcmp(some.bytes, all.bytes, some.length) == 0));
	dmonitor_text_fini(&some);
	dmonitor_text_fini(&all);
	dmonitor_text_fini(&log);
	return 0;
}
