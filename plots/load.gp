# Item latency or response time against the offered rate in open-loop runs. Two panels are drawn side by side.

load "style.gp"

title = "Latency under load"
question = "Latency by offered rate (lower is better)"
bars = "Latency counts from the scheduled arrival. ".pooling_note \
	.if_shown("hollow", " Hollow marker: a lower bound, a run that was too short, or a rate that was not sustained.")
panel_height = 470
panel_rows = (panels + 1) / 2
panel_width = panels > 1 ? 480 : 1050
height = head + foot + panel_rows * panel_height
array left_edge[2] = [110, 690]
array quantile[3] = ["p50", "p99", "p99.9"]

set logscale xy
set xrange [rate_low:rate_high]
set yrange [y_low:y_high]
set xlabel "offered rate".log_scale("arrivals".rate_per)
set xtics ()
set for [i = 1:rate_ticks] xtics add (rate_text[i] rate_tick[i])
set ytics ()
set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		side = panel % 2 == 1 ? 1 : 2
		top = head + ((panel - 1) / 2) * panel_height
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + panel_width)
		set tmargin at screen below(top + 110)
		set bmargin at screen below(top + panel_height - 85)
		set label 5 panel_name[panel] at screen along(left_edge[side] - 60), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 50)
		set label 6 operation[panel].(operation[panel] eq "item" ? " latency" : " response time").log_scale(y_unit) at screen along(left_edge[side] - 60), screen below(top + 52) left font relative(16)
		set key at screen along(left_edge[side] + panel_width), screen below(top + 84) right center horizontal maxrows 1 samplen 1.2
		plot for [i = 1:quantiles] "load.dat" index 9 * (panel - 1) + 3 * (i - 1) using (rate_scale * column("rate")):(column("latency")) \
				with lines lt 2 * i - 1 notitle, \
			for [i = 1:quantiles] "load.dat" index 9 * (panel - 1) + 3 * (i - 1) + 1 using (rate_scale * column("rate")):(column("latency")) \
				with points lt 2 * i - 1 pt 7 notitle, \
			for [i = 1:quantiles] for [k = 1:rings(format)] "load.dat" index 9 * (panel - 1) + 3 * (i - 1) + 2 using (rate_scale * column("rate")):(column("latency")) \
				with points lt 2 * i - 1 pt 6 ps marker(ring(1.6, k)) lw 2 notitle, \
			for [i = 1:quantiles] NaN with linespoints lt 2 * i - 1 pt 7 title quantile[i]
		@framed
	}
	@finish
}
