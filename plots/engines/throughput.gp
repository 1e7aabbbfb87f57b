# To redraw the throughput chart from throughput.dat, run: gnuplot throughput.gp
# The values taken from the results come first, followed by the script.
name = 'throughput'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'engines'
suite_characters = ''
has_producers = 1
runs = '2 to 6 runs per point (parameter combination). Includes 433 suspect (possibly distorted) runs.'
bar = 'Error bar: 95 % confidence interval (minimum to maximum with fewer than 6 runs).'
machine = 'AMD EPYC, 2 CPUs; commit 08f636bf; 2026-12-24'
logarithmic = 1
y_low = 0.04901960784
y_high = 10200
y_ticks = 6
x_label = 'processes, or producers x consumers'
x_name = 'number of workers'
ticks = 8
x_slanted = 0
x_low = -0.5
x_high = 7.5
joined = 0
series = 40
panels = 7
per_panel = 6
untold = ''
y_unit = 'thousand operations/s'
unsteady = 0
longest = 27
left_out = ''
array y_tick[6]
array tick_at[8]
array tick_name[8]
array series_name[40]
array series_colour[40]
array series_mark[40]
array series_dash[40]
y_tick[1] = 0.1
y_tick[2] = 1
y_tick[3] = 10
y_tick[4] = 100
y_tick[5] = 1000
y_tick[6] = 10000
tick_at[1] = 0
tick_name[1] = '1'
tick_at[2] = 1
tick_name[2] = '2'
tick_at[3] = 2
tick_name[3] = '1x1'
tick_at[4] = 3
tick_name[4] = '2x2'
tick_at[5] = 4
tick_name[5] = '8'
tick_at[6] = 5
tick_name[6] = '4x4'
tick_at[7] = 6
tick_name[7] = '8x8'
tick_at[8] = 7
tick_name[8] = '32'
series_name[1] = 'lock, monitor'
series_colour[1] = 1
series_mark[1] = 1
series_dash[1] = 1
series_name[2] = 'lock, redis'
series_colour[2] = 2
series_mark[2] = 2
series_dash[2] = 1
series_name[3] = 'lock, redis-lease'
series_colour[3] = 3
series_mark[3] = 3
series_dash[3] = 1
series_name[4] = 'lock, valkey'
series_colour[4] = 4
series_mark[4] = 4
series_dash[4] = 1
series_name[5] = 'lock, postgresql'
series_colour[5] = 5
series_mark[5] = 5
series_dash[5] = 1
series_name[6] = 'lock, zookeeper'
series_colour[6] = 6
series_mark[6] = 6
series_dash[6] = 1
series_name[7] = 'lock, etcd-grpc'
series_colour[7] = 1
series_mark[7] = 1
series_dash[7] = 1
series_name[8] = 'lock, etcd-lock'
series_colour[8] = 2
series_mark[8] = 2
series_dash[8] = 1
series_name[9] = 'lock, syncmanager'
series_colour[9] = 3
series_mark[9] = 3
series_dash[9] = 1
series_name[10] = 'lock-async, monitor'
series_colour[10] = 4
series_mark[10] = 4
series_dash[10] = 1
series_name[11] = 'lock-async, redis'
series_colour[11] = 5
series_mark[11] = 5
series_dash[11] = 1
series_name[12] = 'lock-async, redis-lease'
series_colour[12] = 6
series_mark[12] = 6
series_dash[12] = 1
series_name[13] = 'lock-async, valkey'
series_colour[13] = 1
series_mark[13] = 1
series_dash[13] = 1
series_name[14] = 'lock-lent, monitor'
series_colour[14] = 2
series_mark[14] = 2
series_dash[14] = 1
series_name[15] = 'lock-lent, redis'
series_colour[15] = 3
series_mark[15] = 3
series_dash[15] = 1
series_name[16] = 'lock-one-machine, monitor'
series_colour[16] = 4
series_mark[16] = 4
series_dash[16] = 1
series_name[17] = 'lock-one-machine, sysv'
series_colour[17] = 5
series_mark[17] = 5
series_dash[17] = 1
series_name[18] = 'lock-one-machine, local'
series_colour[18] = 6
series_mark[18] = 6
series_dash[18] = 1
series_name[19] = 'buffer, monitor'
series_colour[19] = 1
series_mark[19] = 1
series_dash[19] = 1
series_name[20] = 'buffer, redis'
series_colour[20] = 2
series_mark[20] = 2
series_dash[20] = 1
series_name[21] = 'buffer, valkey'
series_colour[21] = 3
series_mark[21] = 3
series_dash[21] = 1
series_name[22] = 'buffer, postgresql'
series_colour[22] = 4
series_mark[22] = 4
series_dash[22] = 1
series_name[23] = 'buffer, zookeeper'
series_colour[23] = 5
series_mark[23] = 5
series_dash[23] = 1
series_name[24] = 'buffer, etcd-grpc'
series_colour[24] = 6
series_mark[24] = 6
series_dash[24] = 1
series_name[25] = 'buffer, nats'
series_colour[25] = 1
series_mark[25] = 1
series_dash[25] = 1
series_name[26] = 'buffer, syncmanager'
series_colour[26] = 2
series_mark[26] = 2
series_dash[26] = 1
series_name[27] = 'buffer-lent, monitor'
series_colour[27] = 3
series_mark[27] = 3
series_dash[27] = 1
series_name[28] = 'buffer-lent, redis'
series_colour[28] = 4
series_mark[28] = 4
series_dash[28] = 1
series_name[29] = 'buffer-one-machine, monitor'
series_colour[29] = 5
series_mark[29] = 5
series_dash[29] = 1
series_name[30] = 'buffer-one-machine, sysv'
series_colour[30] = 6
series_mark[30] = 6
series_dash[30] = 1
series_name[31] = 'buffer-one-machine, local'
series_colour[31] = 1
series_mark[31] = 1
series_dash[31] = 1
series_name[32] = 'wake-up, monitor'
series_colour[32] = 2
series_mark[32] = 2
series_dash[32] = 1
series_name[33] = 'wake-up, redis'
series_colour[33] = 3
series_mark[33] = 3
series_dash[33] = 1
series_name[34] = 'wake-up, redis-lease'
series_colour[34] = 4
series_mark[34] = 4
series_dash[34] = 1
series_name[35] = 'wake-up, valkey'
series_colour[35] = 5
series_mark[35] = 5
series_dash[35] = 1
series_name[36] = 'wake-up, syncmanager'
series_colour[36] = 6
series_mark[36] = 6
series_dash[36] = 1
series_name[37] = 'wake-up, local'
series_colour[37] = 1
series_mark[37] = 1
series_dash[37] = 1
series_name[38] = 'lock-relaxed, postgresql'
series_colour[38] = 2
series_mark[38] = 2
series_dash[38] = 1
series_name[39] = 'lock-relaxed, zookeeper'
series_colour[39] = 3
series_mark[39] = 3
series_dash[39] = 1
series_name[40] = 'lock-relaxed, etcd-grpc'
series_colour[40] = 4
series_mark[40] = 4
series_dash[40] = 1
# Throughput against the number of workers or another parameter.

load "style.gp"

title = "Throughput".(name eq "throughput" ? "" : " by ".x_name).": ".suite
question = "Operations per second by ".x_name." (higher is better)"
bars = "Marker: median of the runs. ".bar \
	.(unsteady ? " A ring marks a rate that is not sustained: a run is suspect because of its backlog." : "") \
	.(untold eq "" ? "" : " The confidence intervals overlap for all values of: ".untold.".")
# Room for slanted tick labels, of which the longest has x_slanted characters.
slant_height = as_text ? 0 : 6 * x_slanted
panel_height = 520 + slant_height
legend = series > 1 ? legend_width : 30
height = head + foot + panels * panel_height

set xrange [x_low:x_high]
set yrange [y_low:y_high]
if (logarithmic) { set logscale y }
set key Left reverse samplen 1.5 width 1
# As text, marks beside each other take a character each.
apart(i, n) = as_text && n > 1 ? 0.6 * ((i + 0.5) / n - 0.5) : 0
ringed = !unsteady ? '' : 'name.".dat" index int(series) \
	using (column("x") + apart(column("series") - first, last - first + 1)) \
	:(column("series") >= first && column("series") <= last ? column("median") : NaN) \
	with points lc rgb quiet pt 6 ps marker(3.5) lw 2 notitle,'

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
		set bmargin at screen below(top + panel_height - 80 - slant_height)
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
		if (slant_height > 0) { set xtics rotate by 35 right font "".relative(15) }
		set xlabel x_label
		if (joined) {
			plot for [i = first:last] name.".dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
				@ringed \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		} else {
			plot for [i = first:last] name.".dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorbars lt i - first + 1 title barred(series_name[i]), \
				@ringed \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		}
		@framed
	}
	@finish
}
