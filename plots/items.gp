# Item latency against the key that a scenario sweeps. Two panels are drawn side by side.

load "style.gp"

title = "Item latency: ".suite
question = "Time from the intended start of a put until its get returns (lower is better)"
bars = "All runs of a point are pooled; a p99 needs 1,000 items." \
	." Hollow marker: some items were not delivered in time, so the value is a lower bound."
panel_height = 460
panel_rows = (panels + 1) / 2
panel_width = panels > 1 ? 480 : 1050
height = head + foot + panel_rows * panel_height
array left_edge[2] = [110, 690]
array quantile[3] = ["p50", "p99", "max"]
latency(i, unfinished) = column("unfinished") == unfinished ? column(quantile[i]) : NaN

set logscale y
set yrange [y_low:y_high]
set ytics ()
set for [i = 1:y_ticks] ytics add (tick(y_tick[i]) y_tick[i])

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		side = panel % 2 == 1 ? 1 : 2
		top = head + ((panel - 1) / 2) * panel_height
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + panel_width)
		set tmargin at screen below(top + 80)
		set bmargin at screen below(top + panel_height - 95)
		set label 5 panel_name[panel] at screen along(left_edge[side] - 60), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 50)
		set label 6 "item latency [".y_unit.", log scale]" at screen along(left_edge[side] - 60), screen below(top + 52) left font relative(16)
		set key at screen along(left_edge[side] + panel_width), screen below(top + 52) right center horizontal maxrows 1 samplen 1.2 width 1
		set xrange [0.5:ticks[panel] + 0.5]
		set xlabel x_label[panel]
		# Label only as many values as fit side by side.
		widest = 1
		do for [i = 1:ticks[panel]] {
			letters = strlen(tick_name[ticks_before[panel] + i])
			widest = letters > widest ? letters : widest
		}
		room = panel_width / 11.5
		stride = ceil(0.55 * (widest + 1) * ticks[panel] / room)
		set xtics ()
		tick_font = fitting(18, (widest + 1) * ticks[panel] / stride, room)
		set xtics font tick_font
		set for [i = 1:ticks[panel]:stride] xtics add (tick_name[ticks_before[panel] + i] i)
		plot for [i = 1:3] "items.dat" index panel - 1 using (column("x")):(ordered[panel] ? column(quantile[i]) : NaN) \
				with lines lt 2 * i - 1 notitle, \
			for [i = 1:3] "items.dat" index panel - 1 using (column("x")):(latency(i, 0)) \
				with points lt 2 * i - 1 pt 7 notitle, \
			for [i = 1:3] for [k = 1:rings(format)] "items.dat" index panel - 1 using (column("x")):(latency(i, 1)) \
				with points lt 2 * i - 1 pt 6 ps marker(ring(1.6, k)) lw 2 notitle, \
			for [i = 1:3] NaN with linespoints lt 2 * i - 1 pt 7 title quantile[i]
		@framed
	}
	@finish
}
