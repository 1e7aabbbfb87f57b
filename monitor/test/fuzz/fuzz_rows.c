/*
 * fuzz_rows.c: parse arbitrary bytes as journal rows (key, newline, value), separated by NULs. The
 * core must accept each row or reject it with EINVAL.
 */
#include <errno.h>
#include <string.h>

#include "monitor/core/core.h"
#include "replay.h"

static int read_row(struct dmonitor_core *core, const uint8_t *bytes, size_t size_bytes)
{
	const uint8_t *end = memchr(bytes, '\n', size_bytes);
	const size_t key_bytes = end == NULL ? size_bytes : (size_t)(end - bytes);
	char *key = strndup((const char *)bytes, key_bytes);
	struct dmonitor_row row = { .key = key };
	int result;

	MUST(key != NULL);
	if (end != NULL) {
		row.value = end + 1;
		row.value_bytes = size_bytes - key_bytes - 1;
	}
	result = dmonitor_core_read(core, &row);
	MUST(result == 0 || result == EINVAL);
	free(key);
	return result;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct dmonitor_core *core = dmonitor_core_new(&dmonitor_core_defaults);
	int result = 0;

	MUST(core != NULL);
	dmonitor_core_keep(core);
	while (size_bytes > 0 && result == 0) {
		const uint8_t *end = memchr(data, '\0', size_bytes);
		const size_t row_bytes = end == NULL ? size_bytes : (size_t)(end - data);
		const size_t taken = row_bytes + (end != NULL);

		result = read_row(core, data, row_bytes);
		data += taken;
		size_bytes -= taken;
	}
	dmonitor_core_free(&core);
	return 0;
}
