/* findings_headline.c: the finding in the title of a chart. Pure. */
#include "findings_internal.h"

bool findings_headline(const struct findings *findings, enum factor axis,
                       const struct metric *metric, char text[FINDINGS_HEADLINE_BYTES])
{
	sentence(text, FINDINGS_HEADLINE_BYTES, "%s by %s", metric->label, point_name_axis(axis));
	return findings->results.count > 1;
}
