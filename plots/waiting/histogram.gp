# To redraw the histogram chart from histogram.dat, run: gnuplot histogram.gp
# The values taken from the results come first, followed by the script.
name = 'histogram'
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
rows = 6
polled = 0
x_unit = 'ms'
x_low = 0.01960784314
x_high = 510
x_ticks = 4
y_high = 2325
longest = 0
left_out = ''
array x_tick[4]
array row_name[6]
array row_colour[6]
array note[12]
array poll[12]
array poll_lines[12]
x_tick[1] = 0.1
x_tick[2] = 1
x_tick[3] = 10
x_tick[4] = 100
row_name[1] = 'take-turns, 1x1: 500 items, capacity 1'
row_colour[1] = 1
note[1] = 'put: n = 2500, max 1.44 ms'
poll[1] = -1e-06
poll_lines[1] = 0
note[2] = 'get: n = 2500, max 1.4 ms'
poll[2] = -1e-06
poll_lines[2] = 0
row_name[2] = 'take-turns, 4x4: 500 items, capacity 1'
row_colour[2] = 1
note[3] = 'put: n = 10000, max 346 ms'
poll[3] = -1e-06
poll_lines[3] = 0
note[4] = 'get: n = 10000, max 347 ms'
poll[4] = -1e-06
poll_lines[4] = 0
row_name[3] = 'one-feeds-seven, capacity 1: 1x7, 1400 items'
row_colour[3] = 2
note[5] = 'put: n = 7000, max 3.97 ms'
poll[5] = -1e-06
poll_lines[5] = 0
note[6] = 'get: n = 7000, max 5.54 ms'
poll[6] = -1e-06
poll_lines[6] = 0
row_name[4] = 'one-feeds-seven, capacity 10: 1x7, 1400 items'
row_colour[4] = 3
note[7] = 'put: n = 7000, max 1.37 ms'
poll[7] = -1e-06
poll_lines[7] = 0
note[8] = 'get: n = 7000, max 3.76 ms'
poll[8] = -1e-06
poll_lines[8] = 0
row_name[5] = 'seven-feed-one, capacity 1: 7x1, 200 items'
row_colour[5] = 4
note[9] = 'put: n = 7000, max 3.53 ms'
poll[9] = -1e-06
poll_lines[9] = 0
note[10] = 'get: n = 7000, max 1.35 ms'
poll[10] = -1e-06
poll_lines[10] = 0
row_name[6] = 'seven-feed-one, capacity 10: 7x1, 200 items'
row_colour[6] = 5
note[11] = 'put: n = 7000, max 9.75 ms'
poll[11] = -1e-06
poll_lines[11] = 0
note[12] = 'get: n = 7000, max 5.55 ms'
poll[12] = -1e-06
poll_lines[12] = 0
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
