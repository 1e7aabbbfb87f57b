# To redraw the histogram chart from histogram.dat, run: gnuplot histogram.gp
# The values taken from the results come first, followed by the script.
name = 'histogram'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'torture'
suite_characters = ''
has_producers = 1
runs = '1 run per point (parameter combination).'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit 126fb046; 2026-11-23'
rows = 12
polled = 0
x_unit = 'ms'
x_low = 0.1960784314
x_high = 10200
x_ticks = 5
y_high = 7336.5
longest = 0
left_out = ''
array x_tick[5]
array row_name[12]
array row_colour[12]
array note[24]
array poll[24]
array poll_lines[24]
x_tick[1] = 1
x_tick[2] = 10
x_tick[3] = 100
x_tick[4] = 1000
x_tick[5] = 10000
row_name[1] = 'by-kind, control: 3x5, capacity 4'
row_colour[1] = 1
note[1] = 'put: n = 44189, max 13.7 ms'
poll[1] = -1e-06
poll_lines[1] = 0
note[2] = 'get: n = 44189, max 11.6 ms'
poll[2] = -1e-06
poll_lines[2] = 0
row_name[2] = 'by-kind, kill: 3x5, capacity 4'
row_colour[2] = 2
note[3] = 'put: n = 7209, max 166 ms'
poll[3] = -1e-06
poll_lines[3] = 0
note[4] = 'get: n = 7208, max 836 ms'
poll[4] = -1e-06
poll_lines[4] = 0
row_name[3] = 'by-kind, pause: 3x5, capacity 4'
row_colour[3] = 3
note[5] = 'put: n = 5634, max 1.6 s'
poll[5] = -1e-06
poll_lines[5] = 0
note[6] = 'get: n = 5634, max 1.21 s'
poll[6] = -1e-06
poll_lines[6] = 0
row_name[4] = 'by-kind, freeze: 3x5, capacity 4'
row_colour[4] = 4
note[7] = 'put: n = 27517, max 1 s'
poll[7] = -1e-06
poll_lines[7] = 0
note[8] = 'get: n = 27517, max 5.6 s'
poll[8] = -1e-06
poll_lines[8] = 0
row_name[5] = 'by-kind, cut: 3x5, capacity 4'
row_colour[5] = 5
note[9] = 'put: n = 22453, max 16.7 ms'
poll[9] = -1e-06
poll_lines[9] = 0
note[10] = 'get: n = 22453, max 7.46 s'
poll[10] = -1e-06
poll_lines[10] = 0
row_name[6] = 'by-kind, refuse: 3x5, capacity 4'
row_colour[6] = 6
note[11] = 'put: n = 26145, max 100 ms'
poll[11] = -1e-06
poll_lines[11] = 0
note[12] = 'get: n = 26145, max 1.36 s'
poll[12] = -1e-06
poll_lines[12] = 0
row_name[7] = 'by-kind, silence: 3x5, capacity 4'
row_colour[7] = 1
note[13] = 'put: n = 3656, max 953 ms'
poll[13] = -1e-06
poll_lines[13] = 0
note[14] = 'get: n = 3656, max 953 ms'
poll[14] = -1e-06
poll_lines[14] = 0
row_name[8] = 'by-kind, blackout: 3x5, capacity 4'
row_colour[8] = 2
note[15] = 'put: n = 16992, max 1 s'
poll[15] = -1e-06
poll_lines[15] = 0
note[16] = 'get: n = 16992, max 4.46 s'
poll[16] = -1e-06
poll_lines[16] = 0
row_name[9] = 'by-kind, drop: 3x5, capacity 4'
row_colour[9] = 3
note[17] = 'put: n = 5670, max 855 ms'
poll[17] = -1e-06
poll_lines[17] = 0
note[18] = 'get: n = 5670, max 4.19 s'
poll[18] = -1e-06
poll_lines[18] = 0
row_name[10] = 'by-kind, duplicate: 3x5, capacity 4'
row_colour[10] = 4
note[19] = 'put: n = 33519, max 25.8 ms'
poll[19] = -1e-06
poll_lines[19] = 0
note[20] = 'get: n = 33519, max 25.7 ms'
poll[20] = -1e-06
poll_lines[20] = 0
row_name[11] = 'by-kind, delay: 3x5, capacity 4'
row_colour[11] = 5
note[21] = 'put: n = 5928, max 47.8 ms'
poll[21] = -1e-06
poll_lines[21] = 0
note[22] = 'get: n = 5928, max 2.45 s'
poll[22] = -1e-06
poll_lines[22] = 0
row_name[12] = 'by-kind, stall: 3x5, capacity 4'
row_colour[12] = 6
note[23] = 'put: n = 229, max 3.66 s'
poll[23] = -1e-06
poll_lines[23] = 0
note[24] = 'get: n = 229, max 2.97 s'
poll[24] = -1e-06
poll_lines[24] = 0
# Latency histograms: one row per point, with a panel for each operation, such as put and get.

load "style.gp"

title = "Latency histograms: ".suite
question = "Number of operations by latency; all panels use the same logarithmic scales"
bars = "Each panel pools the operations of all runs of one point; n is their number.".workers_note \
	.(polled ? " Dashed lines: the first multiples of the poll interval." : "")
panel_height = 300
height = head + foot + rows * panel_height

set logscale xy
set xrange [x_low:x_high]
set yrange [0.7:y_high]
set xlabel "latency [".x_unit.", log scale]" offset 0, 0.4
set style fill solid 1.0 noborder
unset key
array left_edge[2] = [115, 685]

do for [format in formats] {
	@start
	small = relative(15)
	set xtics () font small
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
	set ytics 1, (y_high > 1e5 ? 100 : 10) font small format "%.0s%c"
	do for [row = 1:rows] {
		top = head + (row - 1) * panel_height
		do for [side = 1:(note[2 * row] eq "" ? 1 : 2)] {
			set lmargin at screen along(left_edge[side])
			set rmargin at screen along(left_edge[side] + 485)
			set tmargin at screen below(top + 62)
			set bmargin at screen below(top + panel_height - 90)
			panel = 2 * row - 2 + side
			set label 5 side == 1 ? row_name[row] : "" at screen along(24), screen below(top + 16) left font relative(20)
			set label 7 "operations" at screen along(left_edge[side] - 20), screen below(top + 46) left font relative(16)
			set label 6 note[panel] at graph 1.0, screen below(top + 46) right font relative(16)
			unset arrow
			do for [i = 1:poll_lines[panel]] {
				if (i * poll[panel] > x_low) {
					set arrow i from i * poll[panel], graph 0 to i * poll[panel], graph 1 nohead back lw 1 dt (6, 4) lc rgb quiet
				}
			}
			plot "histogram.dat" index panel - 1 \
				using (column("low")):(column("count")):(column("low")):(column("high")):(0.7):(column("count")) \
				with boxxyerror lc rgb word(colours, row_colour[row])
			@framed
		}
	}
	@finish
}
