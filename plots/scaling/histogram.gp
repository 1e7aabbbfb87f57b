# To redraw the histogram chart from histogram.dat, run: gnuplot histogram.gp
# The values taken from the results come first, followed by the script.
name = 'histogram'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'scaling'
suite_characters = ''
has_producers = 1
runs = '5 runs per point (parameter combination). Includes 30 suspect (possibly distorted) runs.'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit d13fe619; 2026-12-24'
rows = 10
polled = 0
x_unit = 'ms'
x_low = 0.01960784314
x_high = 51
x_ticks = 3
y_high = 14119.5
longest = 0
left_out = ''
array x_tick[3]
array row_name[10]
array row_colour[10]
array note[20]
array poll[20]
array poll_lines[20]
x_tick[1] = 0.1
x_tick[2] = 1
x_tick[3] = 10
row_name[1] = 'pairs, tcp, 1x1: 500 items, capacity 10'
row_colour[1] = 1
note[1] = 'put: n = 2500, max 1.03 ms'
poll[1] = -1e-06
poll_lines[1] = 0
note[2] = 'get: n = 2500, max 1.01 ms'
poll[2] = -1e-06
poll_lines[2] = 0
row_name[2] = 'pairs, ipc, 1x1: 500 items, capacity 10'
row_colour[2] = 2
note[3] = 'put: n = 2500, max 420 us'
poll[3] = -1e-06
poll_lines[3] = 0
note[4] = 'get: n = 2500, max 607 us'
poll[4] = -1e-06
poll_lines[4] = 0
row_name[3] = 'pairs, tcp, 2x2: 500 items, capacity 10'
row_colour[3] = 1
note[5] = 'put: n = 5000, max 1.5 ms'
poll[5] = -1e-06
poll_lines[5] = 0
note[6] = 'get: n = 5000, max 1.46 ms'
poll[6] = -1e-06
poll_lines[6] = 0
row_name[4] = 'pairs, ipc, 2x2: 500 items, capacity 10'
row_colour[4] = 2
note[7] = 'put: n = 5000, max 1.32 ms'
poll[7] = -1e-06
poll_lines[7] = 0
note[8] = 'get: n = 5000, max 1.33 ms'
poll[8] = -1e-06
poll_lines[8] = 0
row_name[5] = 'pairs, tcp, 4x4: 500 items, capacity 10'
row_colour[5] = 1
note[9] = 'put: n = 10000, max 1.48 ms'
poll[9] = -1e-06
poll_lines[9] = 0
note[10] = 'get: n = 10000, max 1.53 ms'
poll[10] = -1e-06
poll_lines[10] = 0
row_name[6] = 'pairs, ipc, 4x4: 500 items, capacity 10'
row_colour[6] = 2
note[11] = 'put: n = 10000, max 1.23 ms'
poll[11] = -1e-06
poll_lines[11] = 0
note[12] = 'get: n = 10000, max 1.39 ms'
poll[12] = -1e-06
poll_lines[12] = 0
row_name[7] = 'pairs, tcp, 8x8: 500 items, capacity 10'
row_colour[7] = 1
note[13] = 'put: n = 20000, max 35.8 ms'
poll[13] = -1e-06
poll_lines[13] = 0
note[14] = 'get: n = 20000, max 35.9 ms'
poll[14] = -1e-06
poll_lines[14] = 0
row_name[8] = 'pairs, ipc, 8x8: 500 items, capacity 10'
row_colour[8] = 2
note[15] = 'put: n = 20000, max 2.7 ms'
poll[15] = -1e-06
poll_lines[15] = 0
note[16] = 'get: n = 20000, max 2.68 ms'
poll[16] = -1e-06
poll_lines[16] = 0
row_name[9] = 'pairs, tcp, 16x16: 500 items, capacity 10'
row_colour[9] = 1
note[17] = 'put: n = 40000, max 6.64 ms'
poll[17] = -1e-06
poll_lines[17] = 0
note[18] = 'get: n = 40000, max 6.62 ms'
poll[18] = -1e-06
poll_lines[18] = 0
row_name[10] = 'pairs, ipc, 16x16: 500 items, capacity 10'
row_colour[10] = 2
note[19] = 'put: n = 40000, max 13.1 ms'
poll[19] = -1e-06
poll_lines[19] = 0
note[20] = 'get: n = 40000, max 13.1 ms'
poll[20] = -1e-06
poll_lines[20] = 0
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
