# To redraw the engines chart from engines.dat, run: gnuplot engines.gp
# The values taken from the results come first, followed by the script.
name = 'engines'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'queue'
suite_characters = ''
has_producers = 1
runs = '20 runs per point (parameter combination). Includes 300 suspect (possibly distorted) runs.'
bar = 'Error bar: 95 % confidence interval of the median.'
machine = 'AMD EPYC, 2 CPUs; commit 3e235458; 2026-12-27'
name_width = 10
rows = 4
series_max = 6
series_most = 6
lines = 10
panels = 12
longest = 26
left_out = ''
array row_name[4]
array row_lines[4]
array lines_before[4]
array line_name[10]
array row_series[4]
array series_name[20]
array panel_row[12]
array panel_place[12]
array panel_title[12]
array panel_ticks[12]
array linear[12]
array x_low[12]
array x_high[12]
row_name[1] = 'loopback'
row_lines[1] = 2
lines_before[1] = 0
line_name[1] = 'monitor'
line_name[2] = 'redis'
row_series[1] = 6
series_name[1] = 'variables, 1x1'
series_name[2] = 'server, 1x1'
series_name[3] = 'variables, 8x8'
series_name[4] = 'server, 8x8'
series_name[5] = 'server, relaxed, 1x1'
series_name[6] = 'server, relaxed, 8x8'
panel_row[1] = 1
panel_place[1] = 1
panel_title[1] = 'throughput [operations/s]'
panel_ticks[1] = '%.0s%c'
linear[1] = 0
x_low[1] = 10000
x_high[1] = 100000
panel_row[2] = 1
panel_place[2] = 2
panel_title[2] = 'CPU time per operation'
panel_ticks[2] = '%.0s%cs'
linear[2] = 0
x_low[2] = 1e-05
x_high[2] = 0.0001
panel_row[3] = 1
panel_place[3] = 3
panel_title[3] = 'messages per operation'
panel_ticks[3] = '%g'
linear[3] = 0
x_low[3] = 1
x_high[3] = 10
row_name[2] = 'network'
row_lines[2] = 2
lines_before[2] = 2
line_name[3] = 'monitor'
line_name[4] = 'redis'
row_series[2] = 6
series_name[7] = 'rtt 1 ms, variables'
series_name[8] = 'rtt 1 ms, server'
series_name[9] = 'rtt 20 ms, variables'
series_name[10] = 'rtt 20 ms, server'
series_name[11] = 'rtt 1 ms, server, relaxed'
series_name[12] = 'rtt 20 ms, server, relaxed'
panel_row[4] = 2
panel_place[4] = 1
panel_title[4] = 'throughput [operations/s]'
panel_ticks[4] = '%.0s%c'
linear[4] = 0
x_low[4] = 10
x_high[4] = 100000
panel_row[5] = 2
panel_place[5] = 2
panel_title[5] = 'CPU time per operation'
panel_ticks[5] = '%.0s%cs'
linear[5] = 0
x_low[5] = 1e-05
x_high[5] = 0.001
panel_row[6] = 2
panel_place[6] = 3
panel_title[6] = 'messages per operation'
panel_ticks[6] = '%g'
linear[6] = 0
x_low[6] = 1
x_high[6] = 10
row_name[3] = 'batches'
row_lines[3] = 2
lines_before[3] = 4
line_name[5] = 'monitor'
line_name[6] = 'redis'
row_series[3] = 2
series_name[13] = 'default settings'
series_name[14] = 'relaxed'
panel_row[7] = 3
panel_place[7] = 1
panel_title[7] = 'throughput [operations/s]'
panel_ticks[7] = '%.0s%c'
linear[7] = 0
x_low[7] = 1000000
x_high[7] = 10000000
panel_row[8] = 3
panel_place[8] = 2
panel_title[8] = 'CPU time per operation'
panel_ticks[8] = '%.0s%cs'
linear[8] = 0
x_low[8] = 1e-07
x_high[8] = 1e-06
panel_row[9] = 3
panel_place[9] = 3
panel_title[9] = 'messages per operation'
panel_ticks[9] = '%g'
linear[9] = 0
x_low[9] = 0.01
x_high[9] = 0.1
row_name[4] = 'acknowledgements'
row_lines[4] = 4
lines_before[4] = 6
line_name[7] = 'monitor'
line_name[8] = 'redis'
line_name[9] = 'beanstalkd'
line_name[10] = 'nats'
row_series[4] = 2
series_name[19] = 'default settings'
series_name[20] = 'relaxed'
panel_row[10] = 4
panel_place[10] = 1
panel_title[10] = 'throughput [operations/s]'
panel_ticks[10] = '%.0s%c'
linear[10] = 0
x_low[10] = 10000
x_high[10] = 100000
panel_row[11] = 4
panel_place[11] = 2
panel_title[11] = 'CPU time per operation'
panel_ticks[11] = '%.0s%cs'
linear[11] = 0
x_low[11] = 1e-05
x_high[11] = 0.0001
panel_row[12] = 4
panel_place[12] = 3
panel_title[12] = 'messages per operation'
panel_ticks[12] = '%g'
linear[12] = 0
x_low[12] = 1
x_high[12] = 10
# The same workload on several systems: a row of panels per scenario, and a line per system.

load "style.gp"

title = "Systems compared: ".suite
question = "Performance of each system on the same workload, best system first"
bars = "Marker: median of the runs. ".bar." Overlapping error bars do not establish a difference." \
	." Each panel has a separate scale, which is logarithmic except for percentages."
text_line = as_text ? 2.1 * width / columns : 0 # in pixels
line_height = as_text ? 2 * text_line : 25
# A legend stands beside its row's name, or where its own names are long, below that in columns.
legend_below = as_text || longest > 14
legend_columns = as_text && 3 * (longest + 5) > columns ? (2 * (longest + 5) > columns ? 1 : 2) : 3
legend_line = as_text ? text_line : 24
legend_height = legend_below ? legend_line * (series_most > legend_columns ? int((series_most - 1) / legend_columns) + 1 : 1) : 0
row_height = 112 + legend_height
height = head + foot + rows * row_height + lines * line_height
left_edge = as_text ? (name_width + 4) * width / columns : 40 + 9.5 * name_width
panel_width = (width - left_edge - 20) / 4.0
legend_step = legend_below ? (width - 24) / legend_columns : 130
legend_left(row, i) = legend_below ? 24 + legend_step * ((i - 1) % legend_columns) : width - legend_step * (row_series[row] - i + 1)
legend_top(i) = legend_below ? 46 + legend_line * ((i - 1) / legend_columns) : 20
name_room(row) = (width - 24 - (legend_below ? 0 : legend_step * row_series[row])) / 12

set grid xtics noytics
unset key
do for [format in formats] {
	@start
	small = relative(15)
	set xtics font small
	set ytics font small
	block = 0
	do for [panel = 1:panels] {
		row = panel_row[panel]
		top = head + (row - 1) * row_height + lines_before[row] * line_height
		left = left_edge + (panel_place[panel] - 1) * panel_width
		set lmargin at screen along(left)
		set rmargin at screen along(left + panel_width - 60)
		set tmargin at screen below(top + legend_height + 66)
		set bmargin at screen below(top + legend_height + 66 + line_height * row_lines[row])
		set yrange [row_lines[row] + 0.5:0.5]
		set ytics ()
		if (panel_place[panel] == 1) {
			set for [i = 1:row_lines[row]] ytics add (line_name[lines_before[row] + i] i)
			set label 5 row_name[row] at screen along(24), screen below(top + 20) left font fitting(20, strlen(row_name[row]), name_room(row))
			if (row_series[row] > 1) {
				set for [i = 1:row_series[row]] label 20 + i series_name[series_max * (row - 1) + i] \
					at screen along(legend_left(row, i)), screen below(top + legend_top(i)) \
					left font fitting(15, longest, legend_below ? 42 : 14) point lt i ps marker(1) offset 1, 0
			}
		} else {
			set for [i = 1:row_lines[row]] ytics add ("" i)
		}
		set label 6 panel_title[panel] at screen along(left), screen below(top + legend_height + 50) left font relative(15)
		set xtics format panel_ticks[panel]
		if (linear[panel]) {
			unset logscale x
			set xtics 0, 50, 100
		} else {
			set logscale x
			set xtics autofreq 10 ** ceil(log10(x_high[panel] / x_low[panel]) / 4.0)
		}
		set xrange [x_low[panel]:x_high[panel]]
		plot for [i = 1:row_series[row]] "engines.dat" index block + i - 1 \
			using (column("median")):(column("y")):(column("low")):(column("high")) \
			with xerrorbars lt i ps marker(1) lw 1.8 notitle
		block = block + row_series[row]
		@framed
		unset label 5
		do for [i = 21:20 + series_max] { unset label i }
	}
	@finish
}
