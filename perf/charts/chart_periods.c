/* chart_periods.c: the data of plots/periods.gp: the consumers that each period of a log needs. */
#include <math.h>

#include "chart_page.h"
#include "perf/search/search_text.h"

enum { LABELS_MAX = 8 };

static void write_panel(const struct periods *periods, size_t panel, struct chart_page *page)
{
	static const int64_t steps[] = { 1, 2, 3, 6, 12, 24, 60 };
	const int64_t *step = steps;
	char name[PERIODS_NAME_BYTES], text[SEARCH_TEXT_BYTES];
	while (*step * LABELS_MAX < (int64_t)periods->count)
		step++;
	chart_page_block(page, "periods", "x,period,labelled,requests,consumers,missed");
	for (size_t i = 0; i < periods->count; i++) {
		const struct period *period = &periods->all[i];
		chart_page_feature(page, "cross", period->hopeless);
		chart_page_feature(page, period->actual.ratio > 1 ? "missed" : "met",
		                   !period->hopeless);
		fprintf(page->data, "%zu,%s,%d,%zu,%.0f,%d\n", i + 1,
		        periods_name(periods, i, name), (periods->number + (int64_t)i) % *step == 0,
		        period->end - period->first,
		        period->hopeless ? NAN : (double)period->needed, period->actual.ratio > 1);
	}
	chart_page_feature(page, "day_first",
	                   periods->answer->first->scenario->trace->source.assumes_day_first);
	chart_page_draws_id(page, periods->answer->passing->point->id);
	chart_page_element(page, "periods", panel, (double)periods->count);
	chart_page_element(page, "pool", panel,
	                   (double)periods->answer->passing->point->factors.consumers);
	chart_page_element(page, "high", panel, (double)periods->sufficient);
	chart_page_element(page, "step", panel,
	                   ceil(chart_page_step((double)periods->sufficient / 2)));
	chart_page_entry(page, "unit_name", panel, periods->unit);
	search_text_name(periods->answer->first, text);
	chart_page_entry(page, "panel_name", panel, text);
}

bool chart_periods(const struct run_set *results, struct chart_page *page)
{
	const size_t panels = page->findings->period_count;
	(void)results;
	if (panels == FINDINGS_PERIODS_MAX)
		chart_page_crop(page, panels, page->findings->searches.count, "searches");
	page->answers = true;
	page->without_latency = true;
	chart_page_number(page, "panels", (double)panels);
	for (size_t i = 0; i < panels; i++)
		write_panel(page->findings->periods[i], i + 1, page);
	return panels > 0 ||
	       chart_page_skip(page, "needs a search of consumers on a trace of several periods, "
	                             "whose answer the estimate reproduces");
}
