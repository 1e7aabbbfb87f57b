/* test_wire_scan.c: which messages the scanner parses by itself, and that cJSON agrees with it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/wire/wire_text.h"
#include "monitor/test/support/same_tree.h"

/* Check that ${text} parses to the same tree as with cJSON. Returns whether the scanner built the
 * tree itself, without falling back to cJSON. */
static bool is_scanned(const char *text)
{
	struct dmonitor_document document;
	bool scanned;

	assert_int_equal(dmonitor_document_parse(&document, text, strlen(text)), 0);
	assert_true(cjson_agrees(&document, text, strlen(text)));
	scanned = document.root == document.nodes;
	dmonitor_strings_free(&document.strings);
	return scanned;
}

static void frequent_messages_take_one_pass_in_any_order(void **state)
{
	(void)state;
	assert_true(is_scanned("{\"action\":\"ENTER\",\"seq\":1,\"lend\":true}"));
	assert_true(
	    is_scanned(" { \"reply\" : false,\n\"seq\": 999999999999999, \"action\": \"EXIT\" } "));
	assert_true(
	    is_scanned("{\"set\":[{\"name\":\"v\",\"size_bytes\":0},{}],\"unset\":[],\"\":null}"));
	assert_true(is_scanned("{\"next_granted_to\":\"Zo\xc3\xab\"}"));
}

static void escapes_and_unusual_numbers_are_left_to_cjson(void **state)
{
	static const char *const texts[] = {
		"{\"\\u0061\":1}",    "[\"a\\\"b\",2]",        "[-1]", "[1.5]", "[1e3]",
		"[9007199254740991]", "[99999999999999999999]"
	};

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		assert_false(is_scanned(texts[i]));
}

static void long_lists_are_left_to_cjson(void **state)
{
	char text[8 * DMONITOR_SCANNED_NODES] = "[";
	char *end = text + 1;

	(void)state;
	for (int values = 2; values < 2 * DMONITOR_SCANNED_NODES; values++) {
		end = stpcpy(end, "{}]");
		assert_int_equal(is_scanned(text), values <= DMONITOR_SCANNED_NODES);
		end[-1] = ',';
	}
}

static void each_special_byte_is_found_at_each_position(void **state)
{
	char text[21];

	(void)state;
	for (int byte = 0; byte < 256; byte++) {
		const bool plain = byte >= ' ' && byte < 0x80 && byte != '"' && byte != '\\';

		for (size_t at = 0; at < sizeof(text); at++) {
			memset(text, ' ', sizeof(text));
			text[at] = (char)byte;
			assert_int_equal(dmonitor_plain_length(text, sizeof(text)),
			                 plain ? sizeof(text) : at);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(frequent_messages_take_one_pass_in_any_order),
		cmocka_unit_test(escapes_and_unusual_numbers_are_left_to_cjson),
		cmocka_unit_test(long_lists_are_left_to_cjson),
		cmocka_unit_test(each_special_byte_is_found_at_each_position),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
