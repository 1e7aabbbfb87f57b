# Latency percentiles of each point, from the merged histograms of its runs.

load "style.gp"

title = "Latency percentiles"
question = "Typical latency on the left of each panel, tail latency on the right (lower is better)"
bars = "A curve pools all runs of a point, and ends at the last percentile that 10 values exceed.".ring_note.workers_note
panel_height = 560
height = head + foot + panels * panel_height

set logscale xy
set xrange [1:maximum_at * 2.5]
set yrange [y_low:y_high]
array left_edge[2] = [105, 685]

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	do for [panel = 1:panels] {
		first = panel_first[panel]
		last = panel_last[panel]
		half = (first + last) / 2
		top = head + (panel - 1) * panel_height
		eval series_styles
		sides = side_name[2 * panel] eq "" ? 1 : 2
		do for [side = 1:sides] {
			set lmargin at screen along(left_edge[side])
			set rmargin at screen along(left_edge[side] + (sides == 1 ? 1070 : 490))
			set tmargin at screen below(top + 46)
			set bmargin at screen below(top + panel_height - 192)
			side_title = side_name[2 * panel - 2 + side].(strstrt(side_name[2 * panel - 2 + side], "time") ? "" : " latency")
			set label 5 side_title.log_scale(y_unit) at screen along(left_edge[side] - 60), screen below(top + 18) left font relative(20)
			set xtics () font "".relative(ticks > 5 ? 14 : 18)
			set for [i = 1:ticks] xtics add (tick_name[i] tick_at[i])
			set xtics add ("max" maximum_at)
			set ytics ()
			set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])
			set xlabel "percentile"
			# One legend applies to both panels. Each panel draws one of its two columns.
			set key at screen along(45 + (side - 1) * legend_column), screen below(top + panel_height - 107) \
				left top Left reverse vertical maxrows 3 samplen 1.8 font letters
			unset arrow
			unset for [i = 1:bounds] label 100 + i
			do for [i = 1:bounds] {
				if (bound_panel[i] == panel && bound_side[i] == side) {
					set arrow from graph 0, first bound_y[i] to bound_x[i], bound_y[i] \
						nohead lw 2 lc rgb quiet dt 2
					set label 100 + i bound_name[i] at graph 0.01, first bound_y[i] left \
						offset character 0, 0.6 font relative(14) tc rgb quiet
				}
			}
			plot for [i = first:last] "percentiles.dat" index (2 * (i - 1) + side - 1) * 3 \
					using (column("x")):(column("latency")) with lines lt i - first + 1 notitle, \
				for [i = first:last] "percentiles.dat" index (2 * (i - 1) + side - 1) * 3 + 1 \
					using (column("x")):(column("latency")) with points lt i - first + 1 notitle, \
				for [i = first:last] "percentiles.dat" index (2 * (i - 1) + side - 1) * 3 + 2 \
					using (column("x")):(column("latency")) with points lt i - first + 1 notitle, \
				for [i = first:last] for [k = 1:2] "percentiles.dat" index (2 * (i - 1) + side - 1) * 3 + k \
					using (column("x")):(column("lower_bound") > 0 ? column("latency") : NaN) \
					with points lt i - first + 1 pt 6 ps marker(3) notitle, \
				for [i = (side == 1 ? first : half + 1):(side < sides ? half : last)] \
					NaN with linespoints lt i - first + 1 title (i > last ? "" : series_name[i])
			@framed
		}
	}
	@finish
}
