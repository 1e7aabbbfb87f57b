# Backlog and item latency per sampling interval, for one run of each point. Two points are drawn side by side.

load "style.gp"

title = "Backlog"
question = "Waiting items and their latency during a run"
bars = "For each point, the chart shows the run with the largest backlog.".grey_note(panels) \
	.(backlog_shared ? "" : " The backlog panels use different scales.")
panel_height = 525
panel_rows = (panels + 1) / 2
panel_width = panels > 1 ? 480 : 1060
height = head + foot + panel_rows * panel_height
array left_edge[2] = [110, 690]

set xrange [x_low:x_high]

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		side = panel % 2 == 1 ? 1 : 2
		top = head + ((panel - 1) / 2) * panel_height
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + panel_width)
		unset object
		if (x_low < 0) {
			set object 1 rectangle from x_low, graph 0 to 0, graph 1 fc rgb "#e4e4e4" fs solid 1.0 noborder behind
		}
		if (measured_end[panel] < x_high) {
			set object 2 rectangle from measured_end[panel], graph 0 to x_high, graph 1 fc rgb "#e4e4e4" fs solid 1.0 noborder behind
		}

		set tmargin at screen below(top + 75)
		set bmargin at screen below(top + 220)
		set label 5 panel_name[panel] at screen along(left_edge[side] - 60), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 50)
		set label 6 "backlog [items]" at screen along(left_edge[side] - 60), screen below(top + 50) left font relative(16)
		unset logscale y
		set yrange [0:backlog_high[panel]]
		set ytics 0, backlog_step[panel]
		labelled = 0
		eval run_axis
		unset xlabel
		set key at screen along(left_edge[side] + panel_width), screen below(top + 50) right center horizontal maxrows 1 samplen 1.2 width 1
		plot "backlog.dat" index panel - 1 using (column("time")):(column("peak")) with lines lt 6 title "max", \
			"" index panel - 1 using (column("time")):(column("mean")) with lines lt 5 title "mean"
		@framed

		set tmargin at screen below(top + 265)
		set bmargin at screen below(top + 420)
		unset label 5
		set label 6 "latency of delivered items".in_unit(latency_unit) at screen along(left_edge[side] - 60), screen below(top + 245) left font relative(16)
		set logscale y
		set yrange [latency_low:latency_high]
		set ytics ()
		set for [i = 1:latency_ticks] ytics add (latency_text[i] latency_tick[i])
		labelled = 1
		eval run_axis
		set xlabel "time since the measurement began".in_unit(x_unit) offset 0, 0.3
		set key at screen along(left_edge[side] + panel_width), screen below(top + 245) right center horizontal maxrows 1 samplen 1.2 width 1
		plot "backlog.dat" index panel - 1 using (column("time")):(column("max")) with lines lt 6 title "max", \
			"" index panel - 1 using (column("time")):(column("p50")) with lines lt 1 title if_shown("p50", "p50")
	}
	@finish
}
