/* options.h: the command-line parser of all programs, on top of getopt_long(3). A program has one
 * table. Each row defines an option's syntax, default and help; the scripts in docs/man/ generate
 * the man pages and the manual's tables from that help. */
#ifndef DMONITOR_BASE_OPTIONS_H
#define DMONITOR_BASE_OPTIONS_H

#include <stddef.h>
#include <stdint.h>

/* A "status" below is either OPTIONS_CONTINUE or, once the help or an error has been printed, the
 * status with which the program should exit. */
enum { OPTIONS_CONTINUE = -1, OPTIONS_USAGE_ERROR = 2 };

enum { OPTIONS_ROWS_MAX = 128, OPTIONS_HELP_COLUMN = 24 };

struct option_parser;

/* Check parser->value and store it, usually in parser->member. Returns a status. */
typedef int option_reader(struct option_parser *parser);

/* One option. If name is NULL, the row is only literal help text. A NULL help ends the table. */
struct option_row {
	const char *name;          /* such as "--lease-ms" */
	const char *argument;      /* the value's name in the help; NULL: there is no value */
	option_reader *read;       /* NULL: the row appears only in the help */
	size_t offset, size_bytes; /* where the value is stored: use OPTION_MEMBER() */
	uint64_t min, max;         /* an integer's range; the help shows it if max < INT32_MAX */
	const char *const *words;  /* the choices of option_word, ended by NULL */
	char letter;               /* the short option, if any */
	const char *initial;       /* the default value, parsed as if the user had typed it */
	const char *default_help;  /* describes a default that the program computes */
	const char *scope;         /* a prefix for the help that says when the option applies */
	const char *help;
	bool is_endpoint;         /* the value is refused if it contains credentials */
	const char *login_scheme; /* URLs with this prefix may have credentials; mask them */
};

#define OPTION_MEMBER(type, member) offsetof(type, member), sizeof(((type *)NULL)->member)
#define OPTION_WORDS(...)           .words = ((const char *const[]){ __VA_ARGS__, NULL })

struct option_parser {
	/* Set by the caller: */
	const char *program; /* for messages; NULL: argv[0] */
	const struct option_row *rows;
	void *target; /* the structure in which the options' values are stored */
	bool has_operands;
	/* If set, gets each operand in order, until "--" or until it returns false. The remaining
	 * arguments are not parsed, and are left in ${operands}. */
	bool (*take_operand)(void *target, char *operand);
	/* If set, may print a hint after the error about the unknown long ${option}. */
	void (*hint)(const char *option);

	/* Set by the parser before it calls an option_reader: */
	const struct option_row *row;
	char *value; /* NULL if the option takes none; writable unless the row has ${initial} */
	void *member;

	/* Results: */
	bool given[OPTIONS_ROWS_MAX]; /* whether each row's option was on the command line */
	char **operands;
	int operand_count;
};

option_reader option_on, option_off; /* set a bool */
option_reader option_text;           /* sets a const char * */
option_reader option_directory;      /* like option_text, but refuses "-" */
option_reader option_integer;        /* decimal, from min to max; sets any integer member */
option_reader option_word;           /* sets an integer, enum or bool to the index in words */
option_reader option_help;           /* prints the help, and returns 0 */

/* Store the rows' initial values in the target. options_read() starts with this. */
void options_set_defaults(struct option_parser *parser);

/* Parse ${argv}, which may be reordered, into the target. Returns a status. */
int options_read(struct option_parser *parser, int argc, char **argv);

bool options_given(const struct option_parser *parser, const char *name);

/* Print a usage error and a pointer to --help. Returns OPTIONS_USAGE_ERROR. */
int options_refuse(const struct option_parser *parser, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* For a reader: refuse the value with "--OPTION must be ${expected}, not VALUE". */
int options_expect(const struct option_parser *parser, const char *expected);

/* For an option's read callback: store ${value} in the struct member that the option sets. Returns
 * OPTIONS_CONTINUE. */
int options_store(const struct option_parser *parser, uint64_t value);

void options_print_help(const struct option_row *rows, int column);

#endif
