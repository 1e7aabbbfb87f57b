# To redraw the throughput chart from throughput.dat, run: gnuplot throughput.gp
# The values taken from the results come first, followed by the script.
name = 'throughput'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'storage'
suite_characters = ''
has_producers = 1
runs = '15 runs per point (parameter combination).'
bar = 'Error bar: 95 % confidence interval of the median.'
machine = 'AMD EPYC, 2 CPUs; commit e7629b1e; 2026-11-24'
logarithmic = 0
y_low = 0
y_high = 18.19186519
x_label = 'producers x consumers'
ticks = 1
x_low = -0.5
x_high = 0.5
series = 22
panels = 4
per_panel = 6
joined = 0
untold = ''
y_unit = 'thousand operations/s'
longest = 39
left_out = ''
array tick_at[1]
array tick_name[1]
array series_name[22]
array series_colour[22]
array series_mark[22]
array series_dash[22]
tick_at[1] = 0
tick_name[1] = '1x1'
series_name[1] = 'capacity, shared_memory, capacity 1'
series_colour[1] = 1
series_mark[1] = 1
series_dash[1] = 1
series_name[2] = 'capacity, variables, capacity 1'
series_colour[2] = 2
series_mark[2] = 2
series_dash[2] = 1
series_name[3] = 'capacity, shared_memory, capacity 10'
series_colour[3] = 3
series_mark[3] = 3
series_dash[3] = 1
series_name[4] = 'capacity, variables, capacity 10'
series_colour[4] = 4
series_mark[4] = 4
series_dash[4] = 1
series_name[5] = 'capacity, shared_memory, capacity 100'
series_colour[5] = 5
series_mark[5] = 5
series_dash[5] = 1
series_name[6] = 'capacity, variables, capacity 100'
series_colour[6] = 6
series_mark[6] = 6
series_dash[6] = 1
series_name[7] = 'capacity, shared_memory, capacity 1000'
series_colour[7] = 1
series_mark[7] = 1
series_dash[7] = 1
series_name[8] = 'capacity, variables, capacity 1000'
series_colour[8] = 2
series_mark[8] = 2
series_dash[8] = 1
series_name[9] = 'capacity, shared_memory, capacity 10000'
series_colour[9] = 3
series_mark[9] = 3
series_dash[9] = 1
series_name[10] = 'capacity, variables, capacity 10000'
series_colour[10] = 4
series_mark[10] = 4
series_dash[10] = 1
series_name[11] = 'payload, shared_memory, 8 B'
series_colour[11] = 5
series_mark[11] = 5
series_dash[11] = 1
series_name[12] = 'payload, variables, 8 B'
series_colour[12] = 6
series_mark[12] = 6
series_dash[12] = 1
series_name[13] = 'payload, shared_memory, 64 B'
series_colour[13] = 1
series_mark[13] = 1
series_dash[13] = 1
series_name[14] = 'payload, variables, 64 B'
series_colour[14] = 2
series_mark[14] = 2
series_dash[14] = 1
series_name[15] = 'payload, shared_memory, 512 B'
series_colour[15] = 3
series_mark[15] = 3
series_dash[15] = 1
series_name[16] = 'payload, variables, 512 B'
series_colour[16] = 4
series_mark[16] = 4
series_dash[16] = 1
series_name[17] = 'payload, shared_memory, 2048 B'
series_colour[17] = 5
series_mark[17] = 5
series_dash[17] = 1
series_name[18] = 'payload, variables, 2048 B'
series_colour[18] = 6
series_mark[18] = 6
series_dash[18] = 1
series_name[19] = 'payload, shared_memory, 8192 B'
series_colour[19] = 1
series_mark[19] = 1
series_dash[19] = 1
series_name[20] = 'payload, variables, 8192 B'
series_colour[20] = 2
series_mark[20] = 2
series_dash[20] = 1
series_name[21] = 'payload, shared_memory, 16384 B'
series_colour[21] = 3
series_mark[21] = 3
series_dash[21] = 1
series_name[22] = 'payload, variables, 16384 B'
series_colour[22] = 4
series_mark[22] = 4
series_dash[22] = 1
# Throughput against the number of workers.

load "style.gp"

title = "Throughput: ".suite
question = "Operations per second by number of workers (higher is better)"
bars = "Marker: median of the runs. ".bar \
	.(untold eq "" ? "" : " The confidence intervals overlap for all values of: ".untold.".")
panel_height = 520
legend = series > 1 ? legend_width : 30
height = head + foot + panels * panel_height

set xrange [x_low:x_high]
set yrange [y_low:y_high]
if (logarithmic) { set logscale y }
set key Left reverse samplen 1.5 width 1
# As text, marks beside each other take a character each.
apart(i, n) = as_text && n > 1 ? 0.6 * ((i + 0.5) / n - 0.5) : 0

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	do for [panel = 1:panels] {
		first = (panel - 1) * per_panel + 1
		last = panel * per_panel < series ? panel * per_panel : series
		top = head + (panel - 1) * panel_height
		eval series_styles
		set lmargin at screen along(110)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 80)
		if (series > 1) {
			set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		} else {
			unset key
		}
		if (logarithmic) {
			set ytics ()
			set for [i = 1:y_ticks] ytics add (tick(y_tick[i]) y_tick[i])
		}
		set label 5 "throughput [".y_unit.(logarithmic ? ", log scale]" : "]") at screen along(50), screen below(top + 14) left font relative(18)
		set xtics ()
		set for [i = 1:ticks] xtics add (tick_name[i] tick_at[i])
		set xlabel x_label
		if (joined) {
			plot for [i = first:last] "throughput.dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		} else {
			plot for [i = first:last] "throughput.dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorbars lt i - first + 1 title barred(series_name[i]), \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		}
		@framed
	}
	@finish
}
