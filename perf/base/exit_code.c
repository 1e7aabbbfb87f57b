/* exit_code.c: the order of exit codes is not that of their numbers. */
#include "exit_code.h"

#include <stddef.h>

static int badness(int code)
{
	static const int order[] = { EXIT_CODE_GOOD, EXIT_CODE_INCONCLUSIVE, EXIT_CODE_UNMET,
		                     EXIT_CODE_FAILED, EXIT_CODE_USAGE };
	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++)
		if (order[i] == code)
			return (int)i;
	return code;
}

int exit_code_worse(int a, int b)
{
	return badness(a) >= badness(b) ? a : b;
}
