# Backlog and item latency per sampling interval, for one run of each point.

load "style.gp"

title = "Backlog"
question = "Waiting items and their latency during a run"
marked(panel) = capacity[panel] > 0 && capacity[panel] <= backlog_high[panel]
exceeded = " The backlog can exceed the capacity: it includes items whose put is due or waiting, and items that a consumer has fetched but not started."
bars = "Each point's run with the largest backlog.".if_shown("excess", exceeded).grey_note(panels) \
	.(backlog_shared ? "" : " The backlog panels use different scales.").if_shown("workers", workers_note)
eval lay_out_cells

thick = shows("dense") ? 1 : across > 3 ? 1.5 : 2.5
dashed = 'with lines lc rgb "#404040" lw 1.5 dt (8, 6)'

do for [format in formats] {
	@start
	eval time_label
	do for [panel = 1:panels] {
		eval begin_cell
		eval shade_outside

		part = 1
		part_name = in_first_column("backlog [items]")
		eval place_part
		unset logscale y
		set yrange [0:backlog_high[panel]]
		set ytics 0, ceil(sparse_step(backlog_high[panel], backlog_step[panel])) format "%.7g"
		labelled = 0
		eval run_axis
		plot "backlog.dat" index panel - 1 using (column("time")):(column("peak")) with lines lt 6 lw thick title "max", \
			"" index panel - 1 using (column("time")):(column("mean")) with lines lt 5 lw thick title "mean", \
			NaN with lines lt 1 lw thick title if_shown("p50", "p50"), \
			(marked(panel) ? capacity[panel] : NaN) @dashed title ((sum [i = 1:panels] marked(i)) > 0 ? "capacity" : "")
		eval end_part

		part = 2
		part_name = in_first_column("item latency".in_unit(latency_unit))
		eval place_part
		eval latency_axis
		labelled = 1
		eval run_axis
		plot "backlog.dat" index panel - 1 using (column("time")):(column("max")) with lines lt 6 lw thick, \
			"" index panel - 1 using (column("time")):(column("p50")) with lines lt 1 lw thick
	}
	@finish
}
