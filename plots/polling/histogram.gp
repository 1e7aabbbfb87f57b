# To redraw the histogram chart from histogram.dat, run: gnuplot histogram.gp
# The values taken from the results come first, followed by the script.
name = 'histogram'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'polling'
suite_characters = ''
has_producers = 1
runs = '3 runs per point (parameter combination). Includes 14 suspect (possibly distorted) runs.'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit d13fe619; 2026-12-24'
rows = 12
polled = 0
x_unit = 'ms'
x_low = 0.04901960784
x_high = 2040
x_ticks = 5
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
polled = 1
y_high = 112.5
longest = 0
left_out = ''
array x_tick[5]
array row_name[12]
array row_colour[12]
array note[24]
array poll[24]
array poll_lines[24]
x_tick[1] = 0.1
x_tick[2] = 1
x_tick[3] = 10
x_tick[4] = 100
x_tick[5] = 1000
row_name[1] = 'poll, every 1 ms, 1x1: 20 items, capacity 10'
row_colour[1] = 1
note[1] = 'put: n = 60, max 2.52 ms'
poll[1] = 1
poll_lines[1] = 8
note[2] = 'get: n = 60, max 2.49 ms'
poll[2] = 1
poll_lines[2] = 8
row_name[2] = 'poll, every 10 ms, 1x1: 20 items, capacity 10'
row_colour[2] = 2
note[3] = 'put: n = 60, max 20.8 ms'
poll[3] = 10
poll_lines[3] = 8
note[4] = 'get: n = 60, max 20.7 ms'
poll[4] = 10
poll_lines[4] = 8
row_name[3] = 'poll, every 100 ms, 1x1: 20 items, capacity 10'
row_colour[3] = 3
note[5] = 'put: n = 60, max 201 ms'
poll[5] = 100
poll_lines[5] = 8
note[6] = 'get: n = 60, max 201 ms'
poll[6] = 100
poll_lines[6] = 8
row_name[4] = 'poll, every 1 ms, 2x2: 20 items, capacity 10'
row_colour[4] = 1
note[7] = 'put: n = 120, max 4.88 ms'
poll[7] = 1
poll_lines[7] = 8
note[8] = 'get: n = 120, max 6.47 ms'
poll[8] = 1
poll_lines[8] = 8
row_name[5] = 'poll, every 10 ms, 2x2: 20 items, capacity 10'
row_colour[5] = 2
note[9] = 'put: n = 120, max 41.8 ms'
poll[9] = 10
poll_lines[9] = 8
note[10] = 'get: n = 120, max 62.4 ms'
poll[10] = 10
poll_lines[10] = 8
row_name[6] = 'poll, every 100 ms, 2x2: 20 items, capacity 10'
row_colour[6] = 3
note[11] = 'put: n = 120, max 402 ms'
poll[11] = 100
poll_lines[11] = 8
note[12] = 'get: n = 120, max 502 ms'
poll[12] = 100
poll_lines[12] = 8
row_name[7] = 'poll, every 1 ms, 4x4: 20 items, capacity 10'
row_colour[7] = 1
note[13] = 'put: n = 240, max 9.71 ms'
poll[13] = 1
poll_lines[13] = 8
note[14] = 'get: n = 240, max 10.9 ms'
poll[14] = 1
poll_lines[14] = 8
row_name[8] = 'poll, every 10 ms, 4x4: 20 items, capacity 10'
row_colour[8] = 2
note[15] = 'put: n = 240, max 83.4 ms'
poll[15] = 10
poll_lines[15] = 8
note[16] = 'get: n = 240, max 113 ms'
poll[16] = 10
poll_lines[16] = 8
row_name[9] = 'poll, every 100 ms, 4x4: 20 items, capacity 10'
row_colour[9] = 3
note[17] = 'put: n = 240, max 805 ms'
poll[17] = 100
poll_lines[17] = 8
note[18] = 'get: n = 240, max 1.21 s'
poll[18] = 100
poll_lines[18] = 8
row_name[10] = 'push, 1x1: 20 items, capacity 10'
row_colour[10] = 4
note[19] = 'put: n = 60, max 567 us'
poll[19] = -1e-06
poll_lines[19] = 0
note[20] = 'get: n = 60, max 761 us'
poll[20] = -1e-06
poll_lines[20] = 0
row_name[11] = 'push, 2x2: 20 items, capacity 10'
row_colour[11] = 4
note[21] = 'put: n = 120, max 913 us'
poll[21] = -1e-06
poll_lines[21] = 0
note[22] = 'get: n = 120, max 1.22 ms'
poll[22] = -1e-06
poll_lines[22] = 0
row_name[12] = 'push, 4x4: 20 items, capacity 10'
row_colour[12] = 4
note[23] = 'put: n = 240, max 1.53 ms'
poll[23] = -1e-06
poll_lines[23] = 0
note[24] = 'get: n = 240, max 2.51 ms'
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
