# Polling compared with push: latency and messages per operation against the poll interval. With a single interval, the
# x axis has two categories instead: push and polling.

load "style.gp"

swept = x_ticks > 1
title = "Polling"
question = "Latency".(has_messages ? " and messages per operation" : "").(swept ? " by poll interval" : "")." (lower is better)"
bars = "Filled marker: median of the runs (latency: p50). ".bar.if_shown("p99", " Hollow marker: p99 latency.") \
	.(swept ? if_shown("push", " Dashed line: dmonitor's push mode".if_shown("push p99", " (thin: its p99)").".") : "") \
	.(has_messages ? "" : " Messages are counted only by a dmonitor server that the run starts.")
entries = !swept && series == 1 ? 0 : series
height = head + foot + 440 + 26 * entries

sides = 1 + has_messages
panel_width = sides == 1 ? 1070 : 490
array left_edge[2] = [105, 685]
has_push(i) = p50_push[i] > 0 || messages_push[i] > 0
level(value) = value > 0 ? value : NaN
if (swept) {
	set logscale x
	set xrange [x_low:x_high]
	set xlabel "poll interval [".x_unit."]"
	set xtics ()
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
} else {
	set xrange [(shows("push") ? 0.5 : 1.5):2.5]
	set xtics ("push" 1, "polling every ".tick(x_tick[1])." ".x_unit 2)
}
place(interval) = swept ? interval : 2
# The push mode is a level across a swept axis, and otherwise a marker with a line to that of polling.
pushed(values, block, field, style) = swept ? 'for [i = 1:series] level('.values.'[i]) with lines lt i '.style.' dt (12, 7) notitle' \
	: 'for [i = 1:series] "polling.dat" index 3 * (i - 1) + '.block.' using (1):(level('.values.'[i])):(1):(column("'.field.'") - '.values.'[i]) \
		with vectors nohead lt i '.style.' notitle'
p50_levels = pushed("p50_push", "0", "median", "")
p99_levels = pushed("p99_push", "1", "p99", "lw 1")
message_levels = pushed("messages_push", "2", "median", "")
push_marks = 'for [i = 1:(swept ? 0 : series)] "polling.dat" index 3 * (i - 1) using (1):(level(side == 1 ? p50_push[i] : messages_push[i])) \
	with points lt i notitle'
legend = 'for [i = 1:(side == 1 ? entries : 0)] NaN with linespoints lt i title (swept ? joined_by("polling", ", ", series_name[i]) : series_name[i]), \
	for [i = 1:(side == sides && swept ? series : 0)] NaN with lines lt i dt (12, 7) title (has_push(i) ? joined_by("push", ", ", push_name[i]) : "")'

do for [format in formats] {
	@start
	eval nth_styles
	letters = fitting(18, longest, 41)
	set tmargin at screen below(head + 40)
	set bmargin at screen below(head + 350)
	do for [side = 1:sides] {
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + panel_width)
		set key at screen along(left_edge[side] - 60), screen below(head + 425) left top Left reverse vertical maxrows int(series) samplen 2 font letters
		if (side == 1) {
			set label 5 operation." latency".log_scale(y_unit) at screen along(left_edge[side] - 75), screen below(head + 18) left font relative(18)
			set logscale y
			set ytics ()
			set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])
			set yrange [y_low:y_high]
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) \
					using (place(column("interval"))):(column("median")):(column("low")):(column("high")) with yerrorlines lt i notitle, \
				for [i = 1:series] for [k = 1:rings(format)] "polling.dat" index 3 * (i - 1) + 1 using (place(column("interval"))):(column("p99")) \
					with linespoints lt i lw 1 pt int(word(marks, i)) - 1 ps marker(ring(1.5, k)) notitle, \
				@p50_levels, @p99_levels, @push_marks, @legend
		} else {
			set label 5 "messages per operation" at screen along(left_edge[side] - 60), screen below(head + 18) left font relative(18)
			unset logscale y
			set ytics autofreq
			set yrange [0:messages_high]
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) + 2 \
					using (place(column("interval"))):(column("median")):(column("low")):(column("high")) with yerrorlines lt i notitle, \
				@message_levels, @push_marks, @legend
		}
		@framed
	}
	@finish
}
