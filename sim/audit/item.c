/* item.c: behind an item's beginning stands a stream of random numbers that has it for its seed.
 * Whole words apart from what is left behind them: so the compiler knows their size. */
#include "item.h"

#include <errno.h>
#include <string.h>

#include "sim/distribution.h"

void item_write(const struct item *item, unsigned char *bytes, size_t size_bytes)
{
	struct distribution_random random;
	size_t at = sizeof(*item);
	uint64_t word;

	memcpy(bytes, item, sizeof(*item));
	distribution_seed(&random, item->producer, item->number);
	for (; size_bytes - at >= sizeof(word); at += sizeof(word)) {
		word = distribution_next(&random);
		memcpy(bytes + at, &word, sizeof(word));
	}
	word = distribution_next(&random);
	memcpy(bytes + at, &word, size_bytes - at);
}

int item_read(const unsigned char *bytes, size_t size_bytes, struct item *item)
{
	struct distribution_random random;
	size_t at = sizeof(struct item);
	struct item found;
	uint64_t word;

	if (size_bytes < sizeof(found))
		return EPROTO;
	memcpy(&found, bytes, sizeof(found));
	distribution_seed(&random, found.producer, found.number);
	for (; size_bytes - at >= sizeof(word); at += sizeof(word)) {
		word = distribution_next(&random);
		if (memcmp(bytes + at, &word, sizeof(word)) != 0)
			return EPROTO;
	}
	word = distribution_next(&random);
	if (memcmp(bytes + at, &word, size_bytes - at) != 0)
		return EPROTO;
	*item = found;
	return 0;
}
