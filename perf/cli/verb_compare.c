/* verb_compare.c: compare: whether something got worse, as the command line asks it. */
#include "compare_request.h"
#include "verbs.h"

int verb_compare(int argc, char **argv)
{
	struct compare_request request;
	int code = compare_request_read(argc, argv, &request);
	return code >= 0 ? code : compare_carry_out(&request);
}
