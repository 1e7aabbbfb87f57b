/* verb_options.c: see verb_options.h. getopt_long complains itself. */
#include "verb_options.h"

#include <getopt.h>
#include <stdio.h>

#include "perf/base/exit_code.h"

enum { OPTIONS_MAX = 24, FIRST = 256 };

static int take(const struct verb_option *option, void *context)
{
	if (option->text != NULL)
		*option->text = optarg;
	if (option->on != NULL)
		*option->on = true;
	if (option->off != NULL)
		*option->off = false;
	return option->read != NULL ? option->read(context, optarg) : -1;
}

int verb_options_read(int argc, char **argv, const struct verb_option *options, const char *usage,
                      void *context)
{
	struct option longs[OPTIONS_MAX + 2] = { { .name = NULL } };
	char shorts[2 * OPTIONS_MAX + 2];
	size_t used = 0;
	int count = 0;
	int code = -1;
	for (; options[count].name != NULL && count < OPTIONS_MAX; count++) {
		const struct verb_option *option = &options[count];
		const bool bare = option->on != NULL || option->off != NULL || option->bare;
		longs[count] =
		    (struct option){ option->name, bare ? no_argument : required_argument, NULL,
			             FIRST + count };
		if (option->letter == '\0')
			continue;
		shorts[used++] = option->letter;
		if (!bare)
			shorts[used++] = ':';
	}
	longs[count] = (struct option){ "help", no_argument, NULL, 'h' };
	shorts[used++] = 'h';
	shorts[used] = '\0';
	while (code < 0) {
		const int found = getopt_long(argc, argv, shorts, longs, NULL);
		if (found == -1)
			return -1;
		for (int i = 0; i < count && code < 0; i++) {
			if (found == FIRST + i || (found == options[i].letter))
				code = take(&options[i], context);
		}
		if (found == 'h') {
			fputs(usage, stdout);
			code = EXIT_CODE_GOOD;
		} else if (found == '?') {
			code = EXIT_CODE_USAGE;
		}
	}
	return code;
}
