/* test_discard.c: what is done by a child comes back, and a buffer in variables goes. */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "sim/audit/discard.h"
#include "monitor/base/child.h"
#include "sim/process/server_process.h"

static int add_one(void *context)
{
	int *number = context;

	++*number;
	return *number == 43 ? 0 : ERANGE;
}

static int die(void *context)
{
	(void)context;
	return kill(getpid(), SIGKILL);
}

static void child_call_returns_its_context(void **state)
{
	int number = 42;

	(void)state;
	assert_int_equal(child_call(add_one, &number, sizeof(number)), 0);
	assert_int_equal(number, 43);
	assert_int_equal(child_call(add_one, &number, sizeof(number)), ERANGE);
	assert_int_equal(number, 43);
	assert_int_equal(child_call(die, &number, sizeof(number)), ECHILD);
}

struct visit {
	const char *endpoint;
	size_t capacity;
};

/* Open a buffer of that capacity and put an item: EEXIST if there is one with another. */
static int put_one(void *context)
{
	const struct visit *visit = context;
	dmonitor_session *session;
	bounded_buffer *buffer;
	int error;

	if ((error = dmonitor_connect(visit->endpoint, NULL, &session)) != 0)
		return error;
	error = bounded_buffer_open(session, "items", visit->capacity, 8, BOUNDED_BUFFER_VARIABLES,
	                            &buffer);
	if (error == 0) {
		error = bounded_buffer_put(buffer, "item", 4);
		bounded_buffer_close(&buffer);
	}
	dmonitor_disconnect(&session);
	return error;
}

static void buffer_in_variables_stays_until_it_is_discarded(void **state)
{
	struct server_process *server;
	struct visit five = { .capacity = 5 }, six = { .capacity = 6 };
	char sentence[256];

	(void)state;
	if (server_process_start(NULL, &server, sentence, sizeof(sentence)) != 0)
		fail_msg("%s", sentence);
	five.endpoint = six.endpoint = server_process_endpoint(server);
	assert_int_equal(child_call(put_one, &five, sizeof(five)), 0);
	assert_int_equal(child_call(put_one, &six, sizeof(six)), EEXIST);
	assert_int_equal(discard_buffer(five.endpoint, "items", 6, 8, BOUNDED_BUFFER_VARIABLES),
	                 EEXIST);
	assert_int_equal(discard_buffer(five.endpoint, "items", 5, 8, BOUNDED_BUFFER_VARIABLES), 0);
	assert_int_equal(child_call(put_one, &six, sizeof(six)), 0);
	/* That there is none is no fault, and leaves none. */
	assert_int_equal(discard_buffer(five.endpoint, "items", 6, 8, BOUNDED_BUFFER_VARIABLES), 0);
	assert_int_equal(discard_buffer(five.endpoint, "items", 6, 8, BOUNDED_BUFFER_VARIABLES), 0);
	assert_int_equal(child_call(put_one, &five, sizeof(five)), 0);
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(child_call_returns_its_context),
		cmocka_unit_test(buffer_in_variables_stays_until_it_is_discarded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
