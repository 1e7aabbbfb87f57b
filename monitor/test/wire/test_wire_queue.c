/* test_wire_queue.c: the encoding and decoding of queue requests and deliveries. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "monitor/test/support/messages.h"

#define COUNT(array) (sizeof(array) / sizeof(*(array)))
#define ON_HANDLE    "'session':'s','seq':1,'queue_name':'q','handle':'7'"

static const struct dmonitor_frame frames[DMONITOR_BATCH_ITEMS + 1] = { { "ab", 2 },
	                                                                { "", 0 },
	                                                                { "\0c", 2 } };

/* A JSON object with ${fields}, in which single quotes stand for double quotes. */
static const char *json(const char *fields)
{
	static char text[400];

	snprintf(text, sizeof(text), "{%s}", fields);
	for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;)
		*quote = '"';
	return text;
}

static struct dmonitor_request decode(const char *text, const struct dmonitor_frame *items,
                                      size_t count)
{
	struct dmonitor_request request;

	assert_int_equal(dmonitor_request_decode(text, strlen(text), 1 + count, items, &request),
	                 0);
	return request;
}

static void valid_requests_survive_a_round_trip(void **state)
{
	static const struct {
		const char *fields;
		size_t items;
	} cases[] = {
		{ "'action':'OPEN','capacity':2147483647,'item_max_bytes':1048576," ON_HANDLE, 0 },
		{ "'action':'PUT'," ON_HANDLE, 1 },
		{ "'action':'PUT','count':1000,'timeout_ms':0," ON_HANDLE, 1000 },
		{ "'action':'TAKE','max_bytes':0,'reserve':true,'failed':true," ON_HANDLE, 0 },
		{ "'action':'TAKE','ack_token':'9','ack_count':1000," ON_HANDLE, 0 },
		{ "'action':'UNDO','reply':false," ON_HANDLE, 0 },
		{ "'action':'RETRY','first_id':'1','last_id':'2'," ON_HANDLE, 0 },
		{ "'action':'QUEUES','queue_name':'q','ref':'r'", 0 },
		{ "'action':'PUT','delay_ms':1000000000000," ON_HANDLE, 1 },
		{ "'action':'RELEASE','token':'1','delay_ms':0," ON_HANDLE, 0 },
		{ "'action':'CONFIGURE','queue_name':'q','max_bytes':0,'retry_delay_ms':1", 0 },
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		struct dmonitor_request request =
		    decode(json(cases[i].fields), frames, cases[i].items);
		char *text = dmonitor_request_encode(&request);
		struct dmonitor_request again = decode(text, frames, cases[i].items);

		(void)state;
		assert_string_equal(request.error_text, "");
		assert_null(request_difference(&request, &again));
		dmonitor_request_fini(&request);
		dmonitor_request_fini(&again);
		free(text);
	}
}

static void an_invalid_request_names_its_fault(void **state)
{
	static const struct {
		const char *fields;
		size_t items;
		const char *named;
	} cases[] = {
		{ "'action':'OPEN','process_id':'p','queue_name':'q'", 0, "session" },
		{ "'action':'OPEN','session':'s','seq':1,'queue_name':'a b'", 0, "queue_name" },
		{ "'action':'JOIN','session':'s','seq':1,'queue_name':'q'", 0, "handle" },
		{ "'action':'ACK','session':'s','queue_name':'q','handle':'7'", 0, "token" },
		{ "'action':'OPEN','capacity':0," ON_HANDLE, 0, "capacity" },
		{ "'action':'OPEN','item_max_bytes':1048577," ON_HANDLE, 0, "item_max_bytes" },
		{ "'action':'OPEN','max_deliveries':2147483648," ON_HANDLE, 0, "max_deliveries" },
		{ "'action':'OPEN','max_retry_delay_ms':-1," ON_HANDLE, 0, "max_retry_delay_ms" },
		{ "'action':'PUT','delay_ms':1000000000001," ON_HANDLE, 1, "delay_ms" },
		{ "'action':'PUT','count':0," ON_HANDLE, 0, "count" },
		{ "'action':'PUT','count':1001," ON_HANDLE, 1001, "count" },
		{ "'action':'PUT'," ON_HANDLE, 0, "frame" },
		{ "'action':'PUT','count':2," ON_HANDLE, 3, "frame" },
		{ "'action':'PUT','reply':false," ON_HANDLE, 1, "reply" },
		{ "'action':'TAKE'," ON_HANDLE, 1, "frame" },
		{ "'action':'TAKE','max_bytes':-1," ON_HANDLE, 0, "max_bytes" },
		{ "'action':'TAKE','ack_token':9," ON_HANDLE, 0, "ack_token" },
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		struct dmonitor_request request =
		    decode(json(cases[i].fields), frames, cases[i].items);

		(void)state;
		if (strstr(request.error_text, cases[i].named) == NULL)
			fail_msg("%s: \"%s\"", cases[i].fields, request.error_text);
		dmonitor_request_fini(&request);
	}
}

/* Decode a PUT of two items. Only the error and the digest of the result are valid. */
static struct dmonitor_request put(const char *bytes, size_t first_bytes, size_t second_bytes)
{
	const struct dmonitor_frame items[] = { { bytes, first_bytes },
		                                { bytes + first_bytes, second_bytes } };
	struct dmonitor_request request =
	    decode(json("'action':'PUT','count':2," ON_HANDLE), items, 2);
	const struct dmonitor_request result = { .error = request.error, .digest = request.digest };

	dmonitor_request_fini(&request);
	return result;
}

static void a_put_has_at_most_one_mebibyte(void **state)
{
	static char bytes[DMONITOR_BATCH_BYTES + 1];

	(void)state;
	assert_int_equal(put(bytes, DMONITOR_BATCH_BYTES - 1, 1).error, DMONITOR_CODE_NONE);
	assert_int_equal(put(bytes, DMONITOR_BATCH_BYTES, 1).error, DMONITOR_CODE_BAD_FIELD);
}

static void a_put_with_other_frames_is_not_a_repetition(void **state)
{
	(void)state;
	assert_int_equal(put("abc", 1, 2).digest, put("abc", 1, 2).digest);
	assert_int_not_equal(put("abc", 1, 2).digest, put("abd", 1, 2).digest);
	assert_int_not_equal(put("abc", 1, 2).digest, put("abc", 2, 1).digest);
}

static int decode_delivery(const char *runs, size_t items, struct dmonitor_reply *reply)
{
	char fields[300];
	const char *text;

	snprintf(fields, sizeof(fields), "'status':'delivered','count':3,'runs':%s", runs);
	text = json(fields);
	return dmonitor_reply_decode(text, strlen(text), frames, items, reply);
}

static void the_runs_and_frames_of_a_delivery_match_its_count(void **state)
{
	static const char valid[] =
	    "[{'id':'4','count':1,'deliveries':2},{'id':'8','count':2,'deliveries':1}]";
	static const struct dmonitor_run runs[] = { { 4, 1, 2, 0, 0 }, { 8, 2, 1, 0, 0 } };
	static const char *const invalid[] = {
		"[]",
		"3",
		"[3]",
		"[{'id':'4','count':3}]",
		"[{'id':'4','count':2,'deliveries':1}]",
		"[{'id':'4','count':4,'deliveries':1}]",
		"{'run':{'id':'4','count':3,'deliveries':1}}",
	};
	struct dmonitor_reply reply;

	(void)state;
	for (size_t i = 0; i < COUNT(invalid); i++)
		assert_int_equal(decode_delivery(invalid[i], 3, &reply), EPROTO);
	assert_int_equal(decode_delivery(valid, 2, &reply), EPROTO);
	assert_int_equal(decode_delivery(valid, 3, &reply), 0);
	assert_int_equal(reply.queue.run_count, COUNT(runs));
	assert_memory_equal(reply.queue.runs, runs, sizeof(runs));
	assert_int_equal(reply.changes->next->size_bytes, 0);
	assert_memory_equal(reply.changes->next->next->bytes, "\0c", 2);
	dmonitor_reply_fini(&reply);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(valid_requests_survive_a_round_trip),
		cmocka_unit_test(an_invalid_request_names_its_fault),
		cmocka_unit_test(a_put_has_at_most_one_mebibyte),
		cmocka_unit_test(a_put_with_other_frames_is_not_a_repetition),
		cmocka_unit_test(the_runs_and_frames_of_a_delivery_match_its_count),
	};

	return cmocka_run_group_tests_name("wire queue", tests, NULL, NULL);
}
