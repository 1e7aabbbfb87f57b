/* verb_compare.c: compare: whether something got worse, as the command line asks it. */
#include "compare_request.h"
#include "perf/search/search_text.h"
#include "verbs.h"

int verb_compare(int argc, char **argv)
{
	struct compare_request request;
	int code = compare_request_read(argc, argv, &request);
	if (code < 0 && request.paths[1] != NULL && !request.csv) {
		search_text_print(request.paths[0], "base: ", stdout);
		search_text_print(request.paths[1], "new: ", stdout);
	}
	return code >= 0 ? code : compare_carry_out(&request);
}
