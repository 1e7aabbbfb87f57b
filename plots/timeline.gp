# Throughput and latency per sampling interval, for one run of each point. Two points are drawn side by side.

load "style.gp"

title = "Timeline"
question = "Throughput and latency during a run"
bars = "Each point's run with the highest latency.".grey_note(panels) \
	.((sum [i = 1:panels] faults[i]) > 0 ? " Triangle: a fault." : "") \
	.(has_producers ? " A delivered item counts as a put and a get." : "") \
	.(rate_shared ? "" : " The throughput panels use different scales.")
panel_height = 525
panel_rows = (panels + 1) / 2
panel_width = panels > 1 ? 480 : 1060
height = head + foot + panel_rows * panel_height
array left_edge[2] = [110, 690]

set xrange [x_low:x_high]
set style fill solid 0.35 noborder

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
		set label 6 "throughput [operations".rate_per."]" at screen along(left_edge[side] - 60), screen below(top + 50) left font relative(16)
		unset logscale y
		set yrange [0:rate_high[panel]]
		set ytics 0, rate_step[panel] format "%.7g"
		labelled = 0
		eval run_axis
		unset xlabel
		set key at screen along(left_edge[side] + panel_width), screen below(top + 50) right center horizontal maxrows 1 samplen 2
		plot "timeline.dat" index panel - 1 using (column("start")):(rate_scale * column("rate")):(column("start")):(column("end")):(0):(rate_scale * column("rate")) \
			with boxxyerror lt 5 notitle, \
			"" index panel - 1 using (column("start")):(rate_scale * column("rate")) with steps lt 5 notitle, \
			"" index int(panels) + panel - 1 using (column("time")):(faults[panel] <= 40 ? rate_high[panel] : NaN) \
			with impulses lt 6 lw 1 notitle, \
			"" index int(panels) + panel - 1 using (column("time")):(0.99 * rate_high[panel]) with points lt 6 pt 11 ps marker(1.2) notitle, \
			for [i = 1:has_offered[panel]] "" index panel - 1 using (column("start")):(rate_scale * column("offered")) \
			with steps lc rgb "black" lw 1.5 dt 2 title "offered"
		@framed

		set tmargin at screen below(top + 265)
		set bmargin at screen below(top + 420)
		unset label 5
		set label 6 latency_name[panel].in_unit(latency_unit) at screen along(left_edge[side] - 60), screen below(top + 245) left font relative(16)
		set logscale y
		set yrange [latency_low:latency_high]
		set ytics ()
		set for [i = 1:latency_ticks] ytics add (latency_text[i] latency_tick[i])
		labelled = 1
		eval run_axis
		set xlabel "time since the measurement began".in_unit(x_unit) offset 0, 0.3
		set key at screen along(left_edge[side] + panel_width), screen below(top + 245) right center horizontal maxrows 1 samplen 1.2
		plot "timeline.dat" index panel - 1 using (column("start")):(column("max")) with steps lt 6 title "max", \
			"" index panel - 1 using (column("start")):(column("p99")) with steps lt 2 title if_shown("p99", "p99"), \
			"" index panel - 1 using (column("start")):(column("p50")) with steps lt 1 title if_shown("p50", "p50")
	}
	@finish
}
