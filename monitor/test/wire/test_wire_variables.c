/* test_wire_variables.c: variables in messages: what is named must be what the frames are. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "monitor/test/support/messages.h"

#define EXIT "{\"action\":\"EXIT\",\"session\":\"s\",\"seq\":4,\"monitor_name\":\"m\""
#define A    "{\"name\":\"a\",\"size_bytes\":1}"
#define B    "{\"name\":\"b\",\"size_bytes\":0}"

static const struct dmonitor_frame one_and_none[] = { { "1", 1 }, { "", 0 } };

static void decode(const char *text, size_t frames, const struct dmonitor_frame *values,
                   struct dmonitor_request *request)
{
	assert_int_equal(dmonitor_request_decode(text, strlen(text), frames, values, request), 0);
}

static void what_an_exit_writes_is_read(void **state)
{
	static const char text[] = EXIT ",\"unset\":[\"c\"],\"set\":[" A "," B "]}";
	struct dmonitor_request request;
	const struct dmonitor_variable *at;

	(void)state;
	decode(text, 3, one_and_none, &request);
	assert_int_equal(request.error, DMONITOR_CODE_NONE);
	at = request.changes;
	assert_string_equal(at->name, "a");
	/* The value stays where it came. */
	assert_ptr_equal(at->bytes, one_and_none[0].bytes);
	assert_int_equal(at->size_bytes, 1);
	at = at->next;
	assert_string_equal(at->name, "b");
	assert_non_null(at->bytes);
	assert_int_equal(at->size_bytes, 0);
	at = at->next;
	assert_string_equal(at->name, "c");
	assert_true(at->unset);
	assert_null(at->next);
	/* Unless it is to be kept. */
	assert_int_equal(dmonitor_request_keep_values(&request), 0);
	assert_ptr_not_equal(request.changes->bytes, one_and_none[0].bytes);
	assert_memory_equal(request.changes->bytes, "1", 1);
	dmonitor_request_fini(&request);
}

static void what_is_not_as_it_should_be_is_refused(void **state)
{
	static const struct {
		const char *rest;
		size_t frames;
		enum dmonitor_code code;
	} cases[] = {
		{ "", 1, DMONITOR_CODE_NONE },
		{ ",\"set\":[],\"unset\":[]", 1, DMONITOR_CODE_NONE },
		{ ",\"set\":[" A "]", 2, DMONITOR_CODE_NONE },
		{ ",\"set\":[" A "]", 1, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[" A "]", 3, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[" B "]", 2, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[" B "," A "]", 3, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[" A "],\"unset\":[\"a\"]", 2, DMONITOR_CODE_BAD_FIELD },
		{ ",\"unset\":[\"a\",\"b\",\"a\"]", 1, DMONITOR_CODE_BAD_FIELD },
		{ ",\"unset\":[\"a\",\"b\",\"ab\"]", 1, DMONITOR_CODE_NONE },
		{ ",\"unset\":{\"a\":\"b\"}", 1, DMONITOR_CODE_BAD_FIELD },
		{ ",\"unset\":null", 1, DMONITOR_CODE_BAD_FIELD },
		{ ",\"unset\":[\"\"]", 1, DMONITOR_CODE_BAD_NAME },
		{ ",\"set\":\"a\"", 1, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[null]", 2, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[{\"name\":\"a\",\"size_bytes\":1.5}]", 2, DMONITOR_CODE_BAD_FIELD },
		{ ",\"set\":[{\"name\":\"a\",\"size_bytes\":1e0,\"x\":2}]", 2, DMONITOR_CODE_NONE },
		{ ",\"set\":[{\"name\":\"\\u0020\",\"size_bytes\":1}]", 2, DMONITOR_CODE_BAD_NAME },
		/* An EXIT asks for nothing, so this is no field of it. */
		{ ",\"variables_since\":5", 1, DMONITOR_CODE_NONE },
	};
	char text[512];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct dmonitor_request request;

		snprintf(text, sizeof(text), EXIT "%s}", cases[i].rest);
		decode(text, cases[i].frames, one_and_none, &request);
		if (request.error != cases[i].code)
			fail_msg("%s (%s): %s", dmonitor_code_word(request.error),
			         request.error_text, text);
		assert_true(request.error == DMONITOR_CODE_NONE || request.changes == NULL);
		assert_int_equal(request.seq, 4);
		assert_false(request.wants_variables);
		dmonitor_request_fini(&request);
	}
}

/* More than a message may name are not even looked at. */
static void more_values_than_there_may_be_are_refused(void **state)
{
	const size_t count = DMONITOR_FRAMES + 1;
	char *text = malloc(64 * 1024), *end = text;
	struct dmonitor_request request;

	(void)state;
	end += sprintf(end, EXIT ",\"set\":[{}");
	for (size_t i = 1; i < count; i++)
		end += sprintf(end, ",{}");
	sprintf(end, "]}");
	decode(text, 1 + count, NULL, &request);
	assert_int_equal(request.error, DMONITOR_CODE_BAD_FIELD);
	dmonitor_request_fini(&request);
	free(text);
}

/* Where a message stands, whatever its values: another value is another message. */
static void the_digest_is_of_all_values(void **state)
{
	static const struct dmonitor_frame values[][2] = {
		{ { "12345678", 8 }, { "123456789", 9 } },
		{ { "12345679", 8 }, { "123456789", 9 } },
		{ { "12345678", 8 }, { "123456780", 9 } },
		{ { "12345678", 8 }, { "023456789", 9 } },
		{ { "\0\0\0\0\0\0\0\0", 8 }, { "\0\0\0\0\0\0\0\0\0", 9 } },
	};
	static const char text[] = EXIT ",\"set\":[{\"name\":\"a\",\"size_bytes\":8},"
	                                "{\"name\":\"b\",\"size_bytes\":9}]}";
	uint64_t digests[5];

	(void)state;
	for (size_t i = 0; i < 5; i++) {
		struct dmonitor_request request;

		decode(text, 3, values[i], &request);
		assert_int_equal(request.error, DMONITOR_CODE_NONE);
		digests[i] = request.digest;
		for (size_t j = 0; j < i; j++)
			assert_true(digests[j] != digests[i]);
		dmonitor_request_fini(&request);
	}
}

static void a_request_reads_as_it_was_written(void **state)
{
	struct dmonitor_variable c = { .name = "c.d:/@-", .unset = true };
	struct dmonitor_variable b = { .next = &c, .name = "b", .bytes = "0123", .size_bytes = 4 };
	struct dmonitor_variable a = { .next = &b, .name = "a", .bytes = "" };
	const struct dmonitor_request request = { .action = DMONITOR_ACTION_WAIT,
		                                  .session = "s",
		                                  .seq = 1,
		                                  .monitor_name = "m",
		                                  .condition_name = "c",
		                                  .timeout_ms = -1,
		                                  .wants_variables = true,
		                                  .variables_since = UINT64_MAX,
		                                  .changes = &a };
	char *text = dmonitor_request_encode(&request);
	struct dmonitor_frame values[4];
	struct dmonitor_request decoded;

	(void)state;
	assert_non_null(strstr(text, "\"variables_since\":\"18446744073709551615\""));
	assert_non_null(strstr(text, "\"set\":[{\"name\":\"a\",\"size_bytes\":0},"
	                             "{\"name\":\"b\",\"size_bytes\":4}],\"unset\":[\"c.d:/@-\"]"));
	assert_int_equal(make_frames(text, values, 4), 2);
	decode(text, 3, values, &decoded);
	assert_null(request_difference(&request, &decoded));
	dmonitor_request_fini(&decoded);
	free(text);
}

static void a_grant_reads_as_it_was_written(void **state)
{
	struct dmonitor_variable c = { .name = "c", .unset = true };
	struct dmonitor_variable b = { .next = &c, .name = "b", .bytes = "0123", .size_bytes = 4 };
	struct dmonitor_variable a = { .next = &b, .name = "a", .unset = true };
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_GRANTED,
		                        .token = 7,
		                        .changes = &a };
	struct dmonitor_reply decoded;
	struct dmonitor_frame values[2];

	(void)state;
	for (int carried = DMONITOR_CARRIED_CHANGES; carried <= DMONITOR_CARRIED_ALL; carried++) {
		char *text;

		reply.carried = (enum dmonitor_carried)carried;
		text = dmonitor_reply_encode(&reply);
		assert_int_equal(strstr(text, "unset") != NULL,
		                 carried == DMONITOR_CARRIED_CHANGES);
		assert_int_equal(make_frames(text, values, 2), 1);
		assert_int_equal(dmonitor_reply_decode(text, strlen(text), values, 1, &decoded), 0);
		assert_null(reply_difference(&reply, &decoded));
		/* It holds its values itself. */
		assert_ptr_not_equal(dmonitor_variable_set(decoded.changes)->bytes,
		                     values[0].bytes);
		dmonitor_reply_fini(&decoded);
		free(text);
	}
}

static void a_grant_that_is_not_as_promised_is_none(void **state)
{
	static const struct {
		const char *rest;
		size_t count;
		int result;
	} cases[] = {
		{ "\"variables\":\"all\"", 0, 0 },
		{ "\"variables\":\"changes\",\"unset\":[\"a\",\"a\"]", 0, 0 },
		{ "\"variables\":\"some\"", 0, EPROTO },
		{ "\"variables\":1", 0, EPROTO },
		{ "\"variables\":\"all\",\"set\":{}", 0, EPROTO },
		{ "\"variables\":\"all\",\"unset\":\"a\"", 0, EPROTO },
		{ "\"variables\":\"all\",\"unset\":[5]", 0, EPROTO },
		{ "\"variables\":\"all\",\"unset\":[\"\"]", 0, EPROTO },
		{ "\"variables\":\"all\",\"set\":[" A "]", 1, 0 },
		{ "\"variables\":\"all\",\"set\":[" A "]", 0, EPROTO },
		{ "\"variables\":\"all\",\"set\":[" A "," A "]", 1, EPROTO },
		{ "\"variables\":\"all\",\"set\":[" B "]", 1, EPROTO },
		{ "\"variables\":\"all\",\"set\":[{\"name\":\"a b\",\"size_bytes\":1}]", 1,
		  EPROTO },
		{ "\"x\":1", 1, EPROTO },
	};
	char text[512];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct dmonitor_reply reply = { .memory = NULL };
		int result;

		snprintf(text, sizeof(text), "{\"status\":\"granted\",%s}", cases[i].rest);
		result =
		    dmonitor_reply_decode(text, strlen(text), one_and_none, cases[i].count, &reply);
		if (result != cases[i].result)
			fail_msg("%s: %s", strerror(result), text);
		dmonitor_reply_fini(&reply);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_an_exit_writes_is_read),
		cmocka_unit_test(what_is_not_as_it_should_be_is_refused),
		cmocka_unit_test(more_values_than_there_may_be_are_refused),
		cmocka_unit_test(the_digest_is_of_all_values),
		cmocka_unit_test(a_request_reads_as_it_was_written),
		cmocka_unit_test(a_grant_reads_as_it_was_written),
		cmocka_unit_test(a_grant_that_is_not_as_promised_is_none),
	};

	return cmocka_run_group_tests_name("wire of variables", tests, NULL, NULL);
}
