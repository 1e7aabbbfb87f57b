# Polling compared with push: latency and messages per operation against the poll interval.

load "style.gp"

title = "Polling".if_shown("push", " compared with push")
question = "Latency".(has_messages ? " and messages per operation" : "")." by poll interval (lower is better)"
bars = "Filled marker: median of the runs (latency: p50). ".bar.if_shown("p99", " Hollow marker: p99 latency.") \
	.if_shown("push", " Dashed line: dmonitor's push mode".if_shown("push p99", " (thin: its p99)").".")
panel_height = 460 + 26 * series
height = head + foot + panel_height

set logscale x
set xrange [x_low:x_high]
set xlabel "poll interval [".x_unit."]"
array left_edge[2] = [105, 685]

do for [format in formats] {
	@start
	letters = fitting(18, longest, 41)
	set tmargin at screen below(head + 40)
	set bmargin at screen below(head + 350)
	set xtics ()
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
	do for [side = 1:2] {
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + 490)
		set key at screen along(left_edge[side] - 60), screen below(head + 445) \
			left top Left reverse samplen 2 font letters
		if (side == 1) {
			unset label 6
			set label 5 operation." latency".log_scale(y_unit) at screen along(left_edge[side] - 60), screen below(head + 18) left font relative(20)
			set logscale y
			set ytics ()
			set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])
			set yrange [y_low:y_high]
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) \
					using (column("interval")):(column("median")):(column("low")):(column("high")) \
					with yerrorlines lt i title barred("polling, ".series_name[i]), \
				for [i = 1:series] NaN with points lt i title unbarred("polling, ".series_name[i]), \
				for [i = 1:series] for [k = 1:rings(format)] "polling.dat" index 3 * (i - 1) + 1 using (column("interval")):(column("p99")) \
					with linespoints lt i lw 1 pt int(word(marks, i)) - 1 ps marker(ring(1.5, k)) notitle, \
				for [i = 1:series] p50_push[i] with lines lt i dt (12, 7) notitle, \
				for [i = 1:series] p99_push[i] with lines lt i lw 1 dt (12, 7) notitle
		} else {
			set label 5 "messages per operation" at screen along(left_edge[side] - 60), screen below(head + 18) left font relative(20)
			unset logscale y
			set ytics autofreq
			set yrange [0:messages_high]
			set label 6 (has_messages ? "" : "not counted: needs a dmonitor server that the run starts") at graph 0.5, graph 0.5 center font relative(15) tc rgb quiet
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) + 2 \
					using (column("interval")):(column("median")):(column("low")):(column("high")) \
					with yerrorlines lt i notitle, \
				for [i = 1:series] messages_push[i] with lines lt i dt (12, 7) \
					title (p50_push[i] > 0 || messages_push[i] > 0 ? "push, ".push_name[i] : "")
		}
		@framed
	}
	@finish
}
