/* exit_code.h: what the program says to whoever called it. */
#ifndef PERF_EXIT_CODE_H
#define PERF_EXIT_CODE_H

enum exit_code {
	EXIT_CODE_GOOD = 0,
	EXIT_CODE_FAILED = 1,       /* a run failed, or nothing was measured */
	EXIT_CODE_USAGE = 2,        /* the command line or a scenario is wrong; nothing was run */
	EXIT_CODE_UNMET = 3,        /* an expectation or a comparison failed, or jobs were lost */
	EXIT_CODE_INCONCLUSIVE = 4, /* the verdict is UNDECIDED */
	EXIT_CODE_SIGNALLED =
	    128 /* and the signal's number: interrupted; what was measured is kept */
};

/* The worse of two: a signal, then wrong usage, a failure, what is unmet, what is undecided. */
int exit_code_worse(int a, int b);

#endif
