# To redraw the engines chart from engines.dat, run: gnuplot engines.gp
# The values taken from the results come first, followed by the script.
name = 'engines'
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
name_width = 11
rows = 12
series_max = 6
series_most = 4
lines = 68
panels = 42
longest = 12
left_out = ''
array row_name[12]
array row_lines[12]
array lines_before[12]
array line_name[68]
array row_series[12]
array series_name[67]
array panel_row[42]
array panel_place[42]
array panel_title[42]
array panel_ticks[42]
array linear[42]
array x_low[42]
array x_high[42]
row_name[1] = 'lock'
row_lines[1] = 9
lines_before[1] = 0
line_name[1] = 'redis'
line_name[2] = 'redis-lease'
line_name[3] = 'monitor'
line_name[4] = 'postgresql'
line_name[5] = 'valkey'
line_name[6] = 'syncmanager'
line_name[7] = 'etcd-lock'
line_name[8] = 'zookeeper'
line_name[9] = 'etcd-grpc'
row_series[1] = 4
series_name[1] = '1 process'
series_name[2] = '2 processes'
series_name[3] = '8 processes'
series_name[4] = '32 processes'
panel_row[1] = 1
panel_place[1] = 1
panel_title[1] = 'throughput [operations/s]'
panel_ticks[1] = '%.0s%c'
linear[1] = 0
x_low[1] = 10
x_high[1] = 100000
panel_row[2] = 1
panel_place[2] = 2
panel_title[2] = 'p99 latency of enter'
panel_ticks[2] = '%.0s%cs'
linear[2] = 0
x_low[2] = 0.0001
x_high[2] = 1
panel_row[3] = 1
panel_place[3] = 3
panel_title[3] = 'CPU time per operation'
panel_ticks[3] = '%.0s%cs'
linear[3] = 0
x_low[3] = 1e-05
x_high[3] = 0.01
panel_row[4] = 1
panel_place[4] = 4
panel_title[4] = 'messages per operation'
panel_ticks[4] = '%g'
linear[4] = 0
x_low[4] = 1
x_high[4] = 100
row_name[2] = 'lock-async'
row_lines[2] = 4
lines_before[2] = 9
line_name[10] = 'redis'
line_name[11] = 'monitor'
line_name[12] = 'redis-lease'
line_name[13] = 'valkey'
row_series[2] = 4
series_name[7] = '1 process'
series_name[8] = '2 processes'
series_name[9] = '8 processes'
series_name[10] = '32 processes'
panel_row[5] = 2
panel_place[5] = 1
panel_title[5] = 'throughput [operations/s]'
panel_ticks[5] = '%.0s%c'
linear[5] = 0
x_low[5] = 1000
x_high[5] = 100000
panel_row[6] = 2
panel_place[6] = 2
panel_title[6] = 'p99 latency of enter'
panel_ticks[6] = '%.0s%cs'
linear[6] = 0
x_low[6] = 0.0001
x_high[6] = 0.01
panel_row[7] = 2
panel_place[7] = 3
panel_title[7] = 'CPU time per operation'
panel_ticks[7] = '%.0s%cs'
linear[7] = 0
x_low[7] = 1e-05
x_high[7] = 0.001
panel_row[8] = 2
panel_place[8] = 4
panel_title[8] = 'messages per operation'
panel_ticks[8] = '%g'
linear[8] = 0
x_low[8] = 1
x_high[8] = 10
row_name[3] = 'lock-lent'
row_lines[3] = 2
lines_before[3] = 13
line_name[14] = 'monitor'
line_name[15] = 'redis'
row_series[3] = 4
series_name[13] = '1 process'
series_name[14] = '2 processes'
series_name[15] = '8 processes'
series_name[16] = '32 processes'
panel_row[9] = 3
panel_place[9] = 1
panel_title[9] = 'throughput [operations/s]'
panel_ticks[9] = '%.0s%c'
linear[9] = 0
x_low[9] = 10000
x_high[9] = 10000000
panel_row[10] = 3
panel_place[10] = 2
panel_title[10] = 'p99 latency of enter'
panel_ticks[10] = '%.0s%cs'
linear[10] = 0
x_low[10] = 1e-08
x_high[10] = 0.01
panel_row[11] = 3
panel_place[11] = 3
panel_title[11] = 'CPU time per operation'
panel_ticks[11] = '%.0s%cs'
linear[11] = 0
x_low[11] = 1e-07
x_high[11] = 0.001
panel_row[12] = 3
panel_place[12] = 4
panel_title[12] = 'messages per operation'
panel_ticks[12] = '%g'
linear[12] = 0
x_low[12] = 1e-06
x_high[12] = 10
row_name[4] = 'lock-one-machine'
row_lines[4] = 3
lines_before[4] = 15
line_name[16] = 'local'
line_name[17] = 'sysv'
line_name[18] = 'monitor'
row_series[4] = 4
series_name[19] = '1 process'
series_name[20] = '2 processes'
series_name[21] = '8 processes'
series_name[22] = '32 processes'
panel_row[13] = 4
panel_place[13] = 1
panel_title[13] = 'throughput [operations/s]'
panel_ticks[13] = '%.0s%c'
linear[13] = 0
x_low[13] = 10000
x_high[13] = 10000000
panel_row[14] = 4
panel_place[14] = 2
panel_title[14] = 'p99 latency of enter'
panel_ticks[14] = '%.0s%cs'
linear[14] = 0
x_low[14] = 1e-08
x_high[14] = 0.01
panel_row[15] = 4
panel_place[15] = 3
panel_title[15] = 'CPU time per operation'
panel_ticks[15] = '%.0s%cs'
linear[15] = 0
x_low[15] = 1e-05
x_high[15] = 0.001
panel_row[16] = 4
panel_place[16] = 4
panel_title[16] = 'messages per operation'
panel_ticks[16] = '%g'
linear[16] = 0
x_low[16] = 1
x_high[16] = 10
row_name[5] = 'buffer'
row_lines[5] = 8
lines_before[5] = 18
line_name[19] = 'redis'
line_name[20] = 'valkey'
line_name[21] = 'nats'
line_name[22] = 'syncmanager'
line_name[23] = 'monitor'
line_name[24] = 'postgresql'
line_name[25] = 'etcd-grpc'
line_name[26] = 'zookeeper'
row_series[5] = 4
series_name[25] = '1x1'
series_name[26] = '2x2'
series_name[27] = '4x4'
series_name[28] = '8x8'
panel_row[17] = 5
panel_place[17] = 1
panel_title[17] = 'throughput [operations/s]'
panel_ticks[17] = '%.0s%c'
linear[17] = 0
x_low[17] = 100
x_high[17] = 100000
panel_row[18] = 5
panel_place[18] = 2
panel_title[18] = 'p99 latency'
panel_ticks[18] = '%.0s%cs'
linear[18] = 0
x_low[18] = 0.0001
x_high[18] = 1
panel_row[19] = 5
panel_place[19] = 3
panel_title[19] = 'CPU time per operation'
panel_ticks[19] = '%.0s%cs'
linear[19] = 0
x_low[19] = 1e-05
x_high[19] = 0.01
panel_row[20] = 5
panel_place[20] = 4
panel_title[20] = 'messages per operation'
panel_ticks[20] = '%g'
linear[20] = 0
x_low[20] = 1
x_high[20] = 100
row_name[6] = 'buffer-lent'
row_lines[6] = 2
lines_before[6] = 26
line_name[27] = 'monitor'
line_name[28] = 'redis'
row_series[6] = 4
series_name[31] = '1x1'
series_name[32] = '2x2'
series_name[33] = '4x4'
series_name[34] = '8x8'
panel_row[21] = 6
panel_place[21] = 1
panel_title[21] = 'throughput [operations/s]'
panel_ticks[21] = '%.0s%c'
linear[21] = 0
x_low[21] = 10000
x_high[21] = 1000000
panel_row[22] = 6
panel_place[22] = 2
panel_title[22] = 'p99 latency'
panel_ticks[22] = '%.0s%cs'
linear[22] = 0
x_low[22] = 0.0001
x_high[22] = 0.01
panel_row[23] = 6
panel_place[23] = 3
panel_title[23] = 'CPU time per operation'
panel_ticks[23] = '%.0s%cs'
linear[23] = 0
x_low[23] = 1e-06
x_high[23] = 0.0001
panel_row[24] = 6
panel_place[24] = 4
panel_title[24] = 'messages per operation'
panel_ticks[24] = '%g'
linear[24] = 0
x_low[24] = 0.1
x_high[24] = 10
row_name[7] = 'buffer-one-machine'
row_lines[7] = 3
lines_before[7] = 28
line_name[29] = 'local'
line_name[30] = 'sysv'
line_name[31] = 'monitor'
row_series[7] = 4
series_name[37] = '1x1'
series_name[38] = '2x2'
series_name[39] = '4x4'
series_name[40] = '8x8'
panel_row[25] = 7
panel_place[25] = 1
panel_title[25] = 'throughput [operations/s]'
panel_ticks[25] = '%.0s%c'
linear[25] = 0
x_low[25] = 10000
x_high[25] = 10000000
panel_row[26] = 7
panel_place[26] = 2
panel_title[26] = 'p99 latency'
panel_ticks[26] = '%.0s%cs'
linear[26] = 0
x_low[26] = 1e-05
x_high[26] = 0.01
panel_row[27] = 7
panel_place[27] = 3
panel_title[27] = 'CPU time per operation'
panel_ticks[27] = '%.0s%cs'
linear[27] = 0
x_low[27] = 1e-05
x_high[27] = 0.001
panel_row[28] = 7
panel_place[28] = 4
panel_title[28] = 'messages per operation'
panel_ticks[28] = '%g'
linear[28] = 0
x_low[28] = 1
x_high[28] = 10
row_name[8] = 'wake-up'
row_lines[8] = 6
lines_before[8] = 31
line_name[32] = 'local'
line_name[33] = 'redis'
line_name[34] = 'monitor'
line_name[35] = 'redis-lease'
line_name[36] = 'valkey'
line_name[37] = 'syncmanager'
row_series[8] = 1
series_name[43] = ''
panel_row[29] = 8
panel_place[29] = 1
panel_title[29] = 'throughput [operations/s]'
panel_ticks[29] = '%.0s%c'
linear[29] = 0
x_low[29] = 1000
x_high[29] = 1000000
panel_row[30] = 8
panel_place[30] = 2
panel_title[30] = 'p99 latency'
panel_ticks[30] = '%.0s%cs'
linear[30] = 0
x_low[30] = 1e-05
x_high[30] = 0.001
panel_row[31] = 8
panel_place[31] = 3
panel_title[31] = 'CPU time per operation'
panel_ticks[31] = '%.0s%cs'
linear[31] = 0
x_low[31] = 1e-05
x_high[31] = 0.001
panel_row[32] = 8
panel_place[32] = 4
panel_title[32] = 'messages per operation'
panel_ticks[32] = '%g'
linear[32] = 0
x_low[32] = 1
x_high[32] = 100
row_name[9] = 'lock-relaxed'
row_lines[9] = 3
lines_before[9] = 37
line_name[38] = 'postgresql'
line_name[39] = 'etcd-grpc'
line_name[40] = 'zookeeper'
row_series[9] = 1
series_name[49] = ''
panel_row[33] = 9
panel_place[33] = 1
panel_title[33] = 'throughput [operations/s]'
panel_ticks[33] = '%.0s%c'
linear[33] = 0
x_low[33] = 100
x_high[33] = 100000
panel_row[34] = 9
panel_place[34] = 2
panel_title[34] = 'p99 latency of enter'
panel_ticks[34] = '%.0s%cs'
linear[34] = 0
x_low[34] = 0.001
x_high[34] = 0.1
panel_row[35] = 9
panel_place[35] = 3
panel_title[35] = 'CPU time per operation'
panel_ticks[35] = '%.0s%cs'
linear[35] = 0
x_low[35] = 0.0001
x_high[35] = 0.01
panel_row[36] = 9
panel_place[36] = 4
panel_title[36] = 'messages per operation'
panel_ticks[36] = '%g'
linear[36] = 0
x_low[36] = 1
x_high[36] = 100
row_name[10] = 'killed-holder'
row_lines[10] = 11
lines_before[10] = 40
line_name[41] = 'local'
line_name[42] = 'sysv'
line_name[43] = 'postgresql'
line_name[44] = 'monitor'
line_name[45] = 'zookeeper'
line_name[46] = 'redis-lease'
line_name[47] = 'valkey'
line_name[48] = 'etcd-grpc'
line_name[49] = 'etcd-lock'
line_name[50] = 'redis'
line_name[51] = 'syncmanager'
row_series[10] = 1
series_name[55] = ''
panel_row[37] = 10
panel_place[37] = 1
panel_title[37] = 'recovery time'
panel_ticks[37] = '%.0s%cs'
linear[37] = 0
x_low[37] = 1e-05
x_high[37] = 10
panel_row[38] = 10
panel_place[38] = 2
panel_title[38] = 'no recovery [% of faults]'
panel_ticks[38] = '%g'
linear[38] = 1
x_low[38] = 0
x_high[38] = 105
row_name[11] = 'stopped-holder'
row_lines[11] = 11
lines_before[11] = 51
line_name[52] = 'monitor'
line_name[53] = 'zookeeper'
line_name[54] = 'valkey'
line_name[55] = 'redis-lease'
line_name[56] = 'etcd-grpc'
line_name[57] = 'etcd-lock'
line_name[58] = 'redis'
line_name[59] = 'postgresql'
line_name[60] = 'syncmanager'
line_name[61] = 'sysv'
line_name[62] = 'local'
row_series[11] = 1
series_name[61] = ''
panel_row[39] = 11
panel_place[39] = 1
panel_title[39] = 'recovery time'
panel_ticks[39] = '%.0s%cs'
linear[39] = 0
x_low[39] = 1
x_high[39] = 10
panel_row[40] = 11
panel_place[40] = 2
panel_title[40] = 'no recovery [% of faults]'
panel_ticks[40] = '%g'
linear[40] = 1
x_low[40] = 0
x_high[40] = 105
row_name[12] = 'killed-waiter'
row_lines[12] = 6
lines_before[12] = 62
line_name[63] = 'monitor'
line_name[64] = 'redis'
line_name[65] = 'redis-lease'
line_name[66] = 'valkey'
line_name[67] = 'syncmanager'
line_name[68] = 'local'
row_series[12] = 1
series_name[67] = ''
panel_row[41] = 12
panel_place[41] = 1
panel_title[41] = 'recovery time'
panel_ticks[41] = '%.0s%cs'
linear[41] = 0
x_low[41] = 0.01
x_high[41] = 0.1
panel_row[42] = 12
panel_place[42] = 2
panel_title[42] = 'signals lost [%]'
panel_ticks[42] = '%g'
linear[42] = 1
x_low[42] = 0
x_high[42] = 105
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
