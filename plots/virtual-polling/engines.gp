# To redraw the engines chart from engines.dat, run: gnuplot engines.gp
# The values taken from the results come first, followed by the script.
name = 'engines'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'virtual-polling (simulated)'
suite_characters = ''
has_producers = 0
runs = 'Simulated in virtual time. 1 run per point (parameter combination). Includes 4 suspect (possibly distorted) runs.'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit 494a7674; 2026-12-28'
name_width = 12
rows = 1
series_max = 6
series_most = 6
lines = 2
panels = 2
longest = 15
left_out = 'only the first 6 series of a scenario are shown'
array row_name[1]
array row_lines[1]
array lines_before[1]
array line_name[2]
array row_series[1]
array series_name[6]
array panel_row[2]
array panel_place[2]
array panel_title[2]
array panel_ticks[2]
array linear[2]
array x_low[2]
array x_high[2]
row_name[1] = 'locks'
row_lines[1] = 2
lines_before[1] = 0
line_name[1] = 'monitor'
line_name[2] = 'monitor-poll'
row_series[1] = 6
series_name[1] = '1000 processes'
series_name[2] = '2000 processes'
series_name[3] = '5000 processes'
series_name[4] = '10000 processes'
series_name[5] = '20000 processes'
series_name[6] = '30000 processes'
panel_row[1] = 1
panel_place[1] = 1
panel_title[1] = 'throughput [operations/s]'
panel_ticks[1] = '%.0s%c'
linear[1] = 0
x_low[1] = 100
x_high[1] = 100000
panel_row[2] = 1
panel_place[2] = 2
panel_title[2] = 'messages per operation'
panel_ticks[2] = '%g'
linear[2] = 0
x_low[2] = 1
x_high[2] = 10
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
