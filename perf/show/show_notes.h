/* show_notes.h: the findings and the notes around a table of results, in any format for people. */
#ifndef PERF_SHOW_NOTES_H
#define PERF_SHOW_NOTES_H

#include <stdio.h>

#include "perf/base/text_table.h"
#include "perf/findings/findings.h"

/* One paragraph of plain ${text}. */
void show_notes_paragraph(const char *text, enum text_table_format format, FILE *out);

enum show_part {
	SHOW_PROBLEMS, /* all of them, for a table that the user has chosen */
	SHOW_LEAD,     /* the verdict and the answer */
	SHOW_REST,     /* the findings that did not fit into the lead */
	SHOW_CAVEATS
};

/* Print ${before} and that part of the findings, unless it is empty. Returns its size. */
size_t show_notes_findings(const struct findings *findings, enum show_part part, const char *before,
                           enum text_table_format format, FILE *out);

/* The settings that differ from the defaults, and that no column of ${shown} gives. */
void show_notes_settings(const struct run_set *results, factor_set shown,
                         enum text_table_format format, FILE *out);

/* The mark "*", which show_notes_marks() does not look for. */
enum { SHOW_MARK_CROWDED = 1 };

/* The set of marks that occur in ${table}, and the footnotes that explain such a set. */
unsigned show_notes_marks(const struct text_table *table);
void show_notes_footnotes(unsigned marks, enum text_table_format format, FILE *out);

#endif
