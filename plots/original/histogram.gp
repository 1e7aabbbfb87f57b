# To redraw the histogram chart from histogram.dat, run: gnuplot histogram.gp
# The values taken from the results come first, followed by the script.
name = 'histogram'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'original'
suite_characters = ''
has_producers = 1
runs = '20 runs per point (parameter combination). Includes 40 suspect (possibly distorted) runs.'
bar = 'Error bar: 95 % confidence interval of the median.'
machine = 'AMD EPYC, 2 CPUs; commit d13fe619; 2026-12-24'
rows = 6
polled = 0
x_unit = 'µs'
x_low = 19.60784314
x_high = 10200
x_ticks = 9
y_high = 4447.5
longest = 0
left_out = ''
array x_tick[9]
array row_name[6]
array row_colour[6]
array note[12]
array poll[12]
array poll_lines[12]
x_tick[1] = 20
x_tick[2] = 50
x_tick[3] = 100
x_tick[4] = 200
x_tick[5] = 500
x_tick[6] = 1000
x_tick[7] = 2000
x_tick[8] = 5000
x_tick[9] = 10000
row_name[1] = '1x1: 100 items, capacity 10'
row_colour[1] = 1
note[1] = 'put: n = 2000, max 917 us'
poll[1] = -0.001
poll_lines[1] = 0
note[2] = 'get: n = 2000, max 966 us'
poll[2] = -0.001
poll_lines[2] = 0
row_name[2] = '2x2: 100 items, capacity 10'
row_colour[2] = 2
note[3] = 'put: n = 4000, max 1.45 ms'
poll[3] = -0.001
poll_lines[3] = 0
note[4] = 'get: n = 4000, max 1.53 ms'
poll[4] = -0.001
poll_lines[4] = 0
row_name[3] = '4x4: 100 items, capacity 10'
row_colour[3] = 3
note[5] = 'put: n = 8000, max 4.43 ms'
poll[5] = -0.001
poll_lines[5] = 0
note[6] = 'get: n = 8000, max 4.43 ms'
poll[6] = -0.001
poll_lines[6] = 0
row_name[4] = 'more-items: 2x2, 500 items, capacity 10'
row_colour[4] = 4
note[7] = 'put: n = 20000, max 1.57 ms'
poll[7] = -0.001
poll_lines[7] = 0
note[8] = 'get: n = 20000, max 1.56 ms'
poll[8] = -0.001
poll_lines[8] = 0
row_name[5] = 'small-buffer: 2x2, 100 items, capacity 5'
row_colour[5] = 5
note[9] = 'put: n = 4000, max 3.01 ms'
poll[9] = -0.001
poll_lines[9] = 0
note[10] = 'get: n = 4000, max 3.22 ms'
poll[10] = -0.001
poll_lines[10] = 0
row_name[6] = '8x8: 50 items, capacity 20'
row_colour[6] = 6
note[11] = 'put: n = 8000, max 2.54 ms'
poll[11] = -0.001
poll_lines[11] = 0
note[12] = 'get: n = 8000, max 4.01 ms'
poll[12] = -0.001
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
