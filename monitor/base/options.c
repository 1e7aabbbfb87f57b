/* options.c: table-driven parsing of command lines, and the text of --help. */
#include "options.h"

#include <assert.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "paragraph.h"
#include "secret.h"
#include "sentence.h"

enum { OPERAND = 1, FIRST_ROW = 256 }; /* results of getopt_long() */
enum { TEXT_BYTES = 256 };

/* ----- Errors ----- */

static int suggest_help(const struct option_parser *parser)
{
	fprintf(stderr, "Try '%s --help' for more information.\n", parser->program);
	return OPTIONS_USAGE_ERROR;
}

int options_refuse(const struct option_parser *parser, const char *format, ...)
{
	char text[4 * SERVER_SENTENCE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (dmonitor_secret_in_url(text))
		dmonitor_secret_scrub(text);
	fprintf(stderr, "%s: %s\n", parser->program, text);
	return suggest_help(parser);
}

int options_expect(const struct option_parser *parser, const char *expected)
{
	return options_refuse(parser, "%s must be %s, not \"%s\"", parser->row->name, expected,
	                      parser->value);
}

/* ----- Readers ----- */

int options_store(const struct option_parser *parser, uint64_t value)
{
	if (parser->row->size_bytes == sizeof(uint8_t)) /* this case includes bool */
		*(uint8_t *)parser->member = (uint8_t)value;
	else if (parser->row->size_bytes == sizeof(uint16_t))
		*(uint16_t *)parser->member = (uint16_t)value;
	else if (parser->row->size_bytes == sizeof(uint32_t))
		*(uint32_t *)parser->member = (uint32_t)value;
	else
		*(uint64_t *)parser->member = value;
	return OPTIONS_CONTINUE;
}

int option_on(struct option_parser *parser)
{
	return options_store(parser, true);
}

int option_off(struct option_parser *parser)
{
	return options_store(parser, false);
}

int option_text(struct option_parser *parser)
{
	*(const char **)parser->member = parser->value;
	return OPTIONS_CONTINUE;
}

int option_directory(struct option_parser *parser)
{
	return strcmp(parser->value, "-") == 0 ? options_expect(parser, "a directory")
	                                       : option_text(parser);
}

int option_integer(struct option_parser *parser)
{
	const struct option_row *row = parser->row;
	char expected[TEXT_BYTES] = "", *end;

	errno = 0;
	const uint64_t value = strtoull(parser->value, &end, 10);
	if (parser->value[0] >= '0' && parser->value[0] <= '9' && *end == '\0' && errno == 0 &&
	    value >= row->min && value <= row->max)
		return options_store(parser, value);
	sentence_append(expected, TEXT_BYTES, "an integer from %" PRIu64 " to %" PRIu64, row->min,
	                row->max);
	if (row->words != NULL) /* the option also accepts a keyword instead of a number */
		sentence_append(expected, TEXT_BYTES, " or \"%s\"", row->words[0]);
	return options_expect(parser, expected);
}

int option_word(struct option_parser *parser)
{
	const char *const *words = parser->row->words;
	char expected[TEXT_BYTES] = "";

	for (size_t i = 0; words[i] != NULL; i++) {
		if (strcmp(words[i], parser->value) == 0)
			return options_store(parser, i);
		sentence_append(expected, TEXT_BYTES, "%s%s",
		                i == 0         ? ""
		                : words[i + 1] ? ", "
		                               : " or ",
		                words[i]);
	}
	return options_expect(parser, expected);
}

int option_help(struct option_parser *parser)
{
	options_print_help(parser->rows, OPTIONS_HELP_COLUMN);
	return 0;
}

/* ----- Parsing ----- */

static int read_row(struct option_parser *parser, const struct option_row *row, char *value)
{
	if (row->is_endpoint && dmonitor_secret_in_endpoint(value))
		return options_refuse(parser, "%s " SECRET_REFUSAL, row->name);
	parser->row = row;
	parser->value = value;
	parser->member = (char *)parser->target + row->offset;
	return row->read(parser);
}

void options_set_defaults(struct option_parser *parser)
{
	for (const struct option_row *row = parser->rows; row->help != NULL; row++)
		if (row->initial != NULL &&
		    read_row(parser, row, (char *)(uintptr_t)row->initial) != OPTIONS_CONTINUE)
			abort(); /* the table has an invalid default */
}

static void list_options(const struct option_row *rows, struct option *longs, char *shorts)
{
	for (int i = 0; rows[i].help != NULL; i++) {
		const bool has_value = rows[i].argument != NULL;

		assert(i < OPTIONS_ROWS_MAX);
		assert(rows[i].read != option_integer || rows[i].size_bytes == sizeof(uint64_t) ||
		       rows[i].max >> CHAR_BIT * rows[i].size_bytes == 0);
		if (rows[i].read != NULL)
			*longs++ = (struct option){ rows[i].name + 2,
				                    has_value ? required_argument : no_argument,
				                    NULL, FIRST_ROW + i };
		if (rows[i].letter != '\0')
			sentence_append(shorts, TEXT_BYTES, "%c%s", rows[i].letter,
			                has_value ? ":" : "");
	}
}

static int read_option(struct option_parser *parser, int found, char **argv)
{
	for (int i = 0; parser->rows[i].help != NULL; i++)
		if (found == FIRST_ROW + i || found == parser->rows[i].letter) {
			parser->given[i] = true;
			return read_row(parser, &parser->rows[i], optarg);
		}
	/* getopt_long() has printed the error. A word such as -5 may be meant as an operand. */
	if (parser->take_operand != NULL && optopt != 0 && optopt < FIRST_ROW)
		return options_refuse(parser,
		                      "put \"--\" before an argument that starts with \"-\"");
	if (parser->hint != NULL && optopt == 0)
		parser->hint(argv[optind - 1]);
	return suggest_help(parser);
}

/* Whether the argument ${word} is a URL given to an option whose login_scheme allows credentials.
 * The option is either in ${word} (--name=URL) or, perhaps abbreviated, in ${previous}. */
static bool may_have_login(const struct option_row *row, const char *previous, const char *word)
{
	for (; row->help != NULL; row++) {
		if (row->login_scheme == NULL)
			continue;
		const size_t length = strlen(row->name);
		if (strncmp(word, row->name, length) == 0 && word[length] == '=')
			word += length + 1;
		else if (strlen(previous) <= 2 ||
		         strncmp(previous, row->name, strlen(previous)) != 0)
			continue;
		return strncmp(word, row->login_scheme, strlen(row->login_scheme)) == 0;
	}
	return false;
}

int options_read(struct option_parser *parser, int argc, char **argv)
{
	struct option longs[OPTIONS_ROWS_MAX + 1] = { { .name = NULL } };
	char shorts[TEXT_BYTES] = { parser->take_operand != NULL ? '-' : '\0' };
	int found, status = OPTIONS_CONTINUE;

	if (parser->program == NULL)
		parser->program = argv[0];
	/* Refuse URLs with credentials, because arguments are copied into messages and result
	 * files. Programs with take_operand are exempt: their operands may be arbitrary data. */
	for (int i = 1; i < argc && parser->take_operand == NULL; i++)
		if (dmonitor_secret_in_url(argv[i]) &&
		    !may_have_login(parser->rows, argv[i - 1], argv[i]))
			return options_refuse(parser, "the URL in argument %d " SECRET_REFUSAL, i);
	list_options(parser->rows, longs, shorts);
	options_set_defaults(parser);
	optind = 0; /* discard the state of an earlier parse */
	while (status < 0 && (found = getopt_long(argc, argv, shorts, longs, NULL)) != -1)
		if (found != OPERAND)
			status = read_option(parser, found, argv);
		else if (!parser->take_operand(parser->target, optarg))
			break;
	parser->operands = argv + optind;
	parser->operand_count = argc - optind;
	if (status < 0 && parser->operand_count > 0 && !parser->has_operands)
		return options_refuse(parser, "unexpected argument \"%s\"; options begin with --",
		                      argv[optind]);
	return status;
}

bool options_given(const struct option_parser *parser, const char *name)
{
	for (int i = 0; parser->rows[i].help != NULL; i++)
		if (parser->given[i] && strcmp(parser->rows[i].name, name) == 0)
			return true;
	return false;
}

/* ----- Help ----- */

static void print_option(const struct option_row *row, int indent, int column)
{
	const char *initial = row->initial != NULL ? row->initial : row->default_help;
	char label[TEXT_BYTES] = "", notes[TEXT_BYTES] = "";

	if (row->letter != '\0')
		sentence_append(label, TEXT_BYTES, "  -%c, ", row->letter);
	sentence_append(label, TEXT_BYTES, "%*s%s", row->letter != '\0' ? 0 : indent, "",
	                row->name);
	if (row->argument != NULL)
		sentence_append(label, TEXT_BYTES, " %s", row->argument);
	if ((int)strlen(label) + 2 > column) {
		puts(label);
		label[0] = '\0';
	}
	if (row->max != 0 && row->max < INT32_MAX)
		sentence_append(notes, TEXT_BYTES, " (%" PRIu64 " to %" PRIu64, row->min, row->max);
	if (initial != NULL)
		sentence_append(notes, TEXT_BYTES, "%sdefault: %s", notes[0] == '\0' ? " (" : "; ",
		                initial);
	paragraph_print(stdout, label, column, "%s%s%s%s%s", row->scope ? row->scope : "",
	                row->scope ? ": " : "", row->help, notes, notes[0] == '\0' ? "" : ")");
}

void options_print_help(const struct option_row *rows, int column)
{
	int indent = 2;

	for (const struct option_row *row = rows; row->help != NULL; row++)
		if (row->letter != '\0')
			indent = (int)strlen("  -x, ");
	for (const struct option_row *row = rows; row->help != NULL; row++)
		if (row->name == NULL)
			fputs(row->help, stdout);
		else
			print_option(row, indent, column);
}
