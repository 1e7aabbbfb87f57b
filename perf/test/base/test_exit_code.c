/* test_exit_code.c: one good run never hides a bad one, nor a lesser fault a greater. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "perf/base/exit_code.h"

static void the_worst_wins_whichever_comes_first(void **state)
{
	(void)state;
	static const int rising[] = { EXIT_CODE_GOOD,
		                      EXIT_CODE_INCONCLUSIVE,
		                      EXIT_CODE_UNMET,
		                      EXIT_CODE_FAILED,
		                      EXIT_CODE_USAGE,
		                      130,
		                      143 };
	for (size_t i = 0; i < sizeof(rising) / sizeof(rising[0]); i++) {
		for (size_t j = 0; j <= i; j++) {
			assert_int_equal(exit_code_worse(rising[i], rising[j]), rising[i]);
			assert_int_equal(exit_code_worse(rising[j], rising[i]), rising[i]);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_worst_wins_whichever_comes_first),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
