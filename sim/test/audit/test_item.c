/* test_item.c: both patterns reveal any corruption, and do not compress. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <zlib.h>

#include "sim/audit/item.h"

enum { SMALL_MAX = 210, LARGE = 16384, HEADER = sizeof(struct item) };

static unsigned char bytes[8 * LARGE], other[9 * LARGE];

static int verify(enum item_pattern pattern, size_t size_bytes)
{
	struct item item;
	return item_read(pattern, bytes, size_bytes, &item);
}

static void the_portable_pattern_is_the_released_one(void **state)
{
	(void)state;
	item_write(ITEM_PORTABLE, &(struct item){ 3, 7 }, bytes, 1001);
	assert_int_equal(crc32(0, bytes, 1001), 0xa54df162);
}

static void flip_each_bit(enum item_pattern pattern, size_t size_bytes)
{
	/* A wrong header changes the whole pattern, which a few bytes may match by chance. */
	const size_t first = size_bytes < HEADER + 4 ? HEADER : 0;
	for (size_t bit = 8 * first; bit < 8 * size_bytes; bit++) {
		bytes[bit / 8] ^= (unsigned char)(1 << bit % 8);
		assert_int_equal(verify(pattern, size_bytes), EPROTO);
		bytes[bit / 8] ^= (unsigned char)(1 << bit % 8);
	}
}

static void each_bit_of_each_size_is_verified(void **state)
{
	(void)state;
	for (enum item_pattern pattern = ITEM_PORTABLE; pattern <= ITEM_FAST; pattern++) {
		for (uint32_t size = HEADER; size <= SMALL_MAX; size++) {
			struct item item;
			bytes[size] = 42;
			item_write(pattern, &(struct item){ 5, size }, bytes, size);
			assert_int_equal(bytes[size], 42);
			assert_int_equal(item_read(pattern, bytes, size, &item), 0);
			assert_true(item.producer == 5 && item.number == size);
			flip_each_bit(pattern, size);
		}
	}
}

/* Replace each word of the large item in turn by the word at the same offset of ${source}. */
static void replace_each_word(enum item_pattern pattern, const unsigned char *source)
{
	for (size_t at = HEADER; at < LARGE; at += 8) {
		item_write(pattern, &(struct item){ 0, 0 }, bytes, LARGE);
		memcpy(bytes + at, source + at, 8);
		assert_int_equal(verify(pattern, LARGE), EPROTO);
	}
}

static void a_foreign_moved_or_zeroed_word_is_found(void **state)
{
	(void)state;
	for (enum item_pattern pattern = ITEM_PORTABLE; pattern <= ITEM_FAST; pattern++) {
		item_write(pattern, &(struct item){ 0, 1 }, other, LARGE);
		replace_each_word(pattern, other);
		item_write(pattern, &(struct item){ 1, 0 }, other, LARGE);
		replace_each_word(pattern, other);
		item_write(pattern, &(struct item){ 0, 0 }, other, LARGE + 4096);
		replace_each_word(pattern, other + 4096);
		memset(other, 0, LARGE);
		replace_each_word(pattern, other);
	}
}

static uLongf compressed_bytes(enum item_pattern pattern, size_t size_bytes)
{
	uLongf length = sizeof(other);
	for (uint32_t i = 0; i < sizeof(bytes) / size_bytes; i++)
		item_write(pattern, &(struct item){ 1, i }, bytes + i * size_bytes, size_bytes);
	assert_int_equal(compress2(other, &length, bytes, sizeof(bytes), Z_BEST_COMPRESSION), Z_OK);
	return length;
}

static void the_fast_pattern_compresses_no_better(void **state)
{
	(void)state;
	for (size_t size = 64; size <= sizeof(bytes); size *= 2)
		assert_true(compressed_bytes(ITEM_FAST, size) >=
		            compressed_bytes(ITEM_PORTABLE, size) * 998 / 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_portable_pattern_is_the_released_one),
		cmocka_unit_test(each_bit_of_each_size_is_verified),
		cmocka_unit_test(a_foreign_moved_or_zeroed_word_is_found),
		cmocka_unit_test(the_fast_pattern_compresses_no_better),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
