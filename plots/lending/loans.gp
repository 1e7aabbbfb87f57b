# To redraw the loans chart from loans.dat, run: gnuplot loans.gp
# The values taken from the results come first, followed by the script.
name = 'loans'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'lending'
suite_characters = ''
has_producers = 1
runs = '5 runs per point (parameter combination). Includes 249 suspect (possibly distorted) runs.'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit 1e01138a; 2026-12-24'
y_unit = 'ms'
y_low = 0.4901960784
y_high = 510
y_ticks = 3
x_low = 1.666666667
x_high = 38.4
x_ticks = 5
series = 6
panels = 1
per_panel = 6
longest = 32
left_out = ''
array y_tick[3]
array x_tick[5]
array series_name[6]
array series_colour[6]
array series_mark[6]
array series_dash[6]
y_tick[1] = 1
y_tick[2] = 10
y_tick[3] = 100
x_tick[1] = 2
x_tick[2] = 4
x_tick[3] = 8
x_tick[4] = 16
x_tick[5] = 32
series_name[1] = 'monitor'
series_colour[1] = 4
series_mark[1] = 4
series_dash[1] = 1
series_name[2] = 'monitor, lend=yes, tenure 0 ns'
series_colour[2] = 5
series_mark[2] = 5
series_dash[2] = 1
series_name[3] = 'monitor, lend=yes, tenure 100 us'
series_colour[3] = 6
series_mark[3] = 6
series_dash[3] = 1
series_name[4] = 'monitor, lend=yes, tenure 1 ms'
series_colour[4] = 1
series_mark[4] = 1
series_dash[4] = 1
series_name[5] = 'monitor, lend=yes, tenure 10 ms'
series_colour[5] = 2
series_mark[5] = 2
series_dash[5] = 1
series_name[6] = 'redis'
series_colour[6] = 3
series_mark[6] = 3
series_dash[6] = 1
# The longest wait against the number of workers, with and without lending.

load "style.gp"

title = "Waiting time with lending: ".suite
question = "Longest wait for the monitor by number of workers and tenure (lower is better)"
bars = "Marker: median of the longest wait of each run. ".bar \
	." Lending is client-side lock caching; the tenure is its time slice under contention."
panel_height = 520
legend = legend_width
height = head + foot + panels * panel_height

set logscale xy
set xrange [x_low:x_high]
set yrange [y_low:y_high]
set xlabel "workers"
set key Left reverse samplen 1.5 width 1

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	set xtics ()
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
	set ytics ()
	set for [i = 1:y_ticks] ytics add (tick(y_tick[i]) y_tick[i])
	do for [panel = 1:panels] {
		first = (panel - 1) * per_panel + 1
		last = panel * per_panel < series ? panel * per_panel : series
		top = head + (panel - 1) * panel_height
		eval series_styles
		set lmargin at screen along(110)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 80)
		set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		set label 5 "longest wait [".y_unit.", log scale]" at screen along(50), screen below(top + 14) left font relative(18)
		plot for [i = first:last] "loans.dat" index i - 1 \
				using (column("workers")):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
			for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		@framed
	}
	@finish
}
