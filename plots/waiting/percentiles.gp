# To redraw the percentiles chart from percentiles.dat, run: gnuplot percentiles.gp
# The values taken from the results come first, followed by the script.
name = 'percentiles'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'waiting'
suite_characters = ''
has_producers = 1
runs = '5 runs per point (parameter combination). Includes 25 suspect (possibly distorted) runs.'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit d13fe619; 2026-12-24'
y_unit = 'ms'
y_low = 0.01960784314
y_high = 510
y_ticks = 4
ticks = 5
maximum_at = 5000
panels = 1
bounds = 0
longest = 28
left_out = ''
array y_tick[4]
array tick_at[5]
array tick_name[5]
array panel_first[1]
array side_name[2]
array panel_last[1]
array series_name[6]
array series_colour[6]
array series_mark[6]
array series_dash[6]
y_tick[1] = 0.1
y_tick[2] = 1
y_tick[3] = 10
y_tick[4] = 100
tick_at[1] = 1
tick_name[1] = '0'
tick_at[2] = 2
tick_name[2] = '50'
tick_at[3] = 10
tick_name[3] = '90'
tick_at[4] = 100
tick_name[4] = '99'
tick_at[5] = 1000
tick_name[5] = '99.9'
panel_first[1] = 1
side_name[1] = 'put'
side_name[2] = 'get'
panel_last[1] = 6
series_name[1] = 'take-turns, 1x1'
series_colour[1] = 1
series_mark[1] = 1
series_dash[1] = 1
series_name[2] = 'take-turns, 4x4'
series_colour[2] = 1
series_mark[2] = 6
series_dash[2] = 2
series_name[3] = 'one-feeds-seven, capacity 1'
series_colour[3] = 2
series_mark[3] = 2
series_dash[3] = 1
series_name[4] = 'one-feeds-seven, capacity 10'
series_colour[4] = 3
series_mark[4] = 3
series_dash[4] = 1
series_name[5] = 'seven-feed-one, capacity 1'
series_colour[5] = 4
series_mark[5] = 4
series_dash[5] = 1
series_name[6] = 'seven-feed-one, capacity 10'
series_colour[6] = 5
series_mark[6] = 5
series_dash[6] = 1
# Latency percentiles of each point, from the merged histograms of its runs.

load "style.gp"

title = "Latency percentiles: ".suite
question = "Typical latency on the left of each panel, tail latency on the right (lower is better)"
bars = "Each curve pools the operations of all runs of one point. It ends at the highest percentile that 10 or more operations exceed." \
	.workers_note
panel_height = 645
height = head + foot + panels * panel_height

set logscale xy
set xrange [1:maximum_at * 2.5]
set yrange [y_low:y_high]
legend_column = longest > 45 ? 580 : 100 + 10.6 * longest
array left_edge[2] = [105, 685]

do for [format in formats] {
	@start
	letters = fitting(18, longest, 50)
	do for [panel = 1:panels] {
		first = panel_first[panel]
		last = panel_last[panel]
		half = (first + last) / 2
		top = head + (panel - 1) * panel_height
		eval series_styles
		sides = side_name[2 * panel] eq "" ? 1 : 2
		do for [side = 1:sides] {
			set lmargin at screen along(left_edge[side])
			set rmargin at screen along(left_edge[side] + 490)
			set tmargin at screen below(top + 46)
			set bmargin at screen below(top + panel_height - 205)
			side_title = side_name[2 * panel - 2 + side].(strstrt(side_name[2 * panel - 2 + side], "time") ? "" : " latency")
			set label 5 side_title." [".y_unit.", log scale]" at screen along(left_edge[side] - 60), screen below(top + 18) left font relative(20)
			set xtics ()
			set for [i = 1:ticks] xtics add (tick_name[i] tick_at[i])
			set xtics add ("max" maximum_at)
			set ytics ()
			set for [i = 1:y_ticks] ytics add (tick(y_tick[i]) y_tick[i])
			set xlabel "percentile"
			# One legend applies to both panels. Each panel draws one of its two columns.
			set key at screen along(45 + (side - 1) * legend_column), screen below(top + panel_height - 107) \
				left top Left reverse samplen 1.8 font letters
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
				for [i = (side == 1 ? first : half + 1):(side < sides ? half : last)] \
					NaN with linespoints lt i - first + 1 title (i > last ? "" : series_name[i])
			@framed
		}
	}
	@finish
}
