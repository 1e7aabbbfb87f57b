# To redraw the polling chart from polling.dat, run: gnuplot polling.gp
# The values taken from the results come first, followed by the script.
name = 'polling'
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
x_unit = 'ms'
x_low = 0.7142857143
x_high = 1.4
x_ticks = 1
y_unit = 'µs'
y_low = 49.01960784
y_high = 5100
y_ticks = 7
operation = 'put'
series = 4
longest = 16
left_out = ''
array x_tick[1]
array y_tick[7]
array series_name[4]
array p50_push[4]
array p99_push[4]
array messages_push[4]
x_tick[1] = 1
y_tick[1] = 50
y_tick[2] = 100
y_tick[3] = 200
y_tick[4] = 500
y_tick[5] = 1000
y_tick[6] = 2000
y_tick[7] = 5000
series_name[1] = '1x1, capacity 10'
p50_push[1] = 147.455
p99_push[1] = 294.911
messages_push[1] = 4.002408955
series_name[2] = '2x2, capacity 10'
p50_push[2] = 303.103
p99_push[2] = 493.567
messages_push[2] = 4.00233332
series_name[3] = '4x4, capacity 10'
p50_push[3] = 643.071
p99_push[3] = 1023.999
messages_push[3] = 4.00522532
series_name[4] = '8x8, capacity 10'
p50_push[4] = 1327.103
p99_push[4] = 1961.983
messages_push[4] = 4.0082186
# Polling compared with push: latency and messages per operation against the poll interval.

load "style.gp"

title = "Polling compared with push: ".suite
question = "Latency and messages per operation by poll interval (lower is better)"
bars = "Filled marker: median of the runs (left: of their p50 latency). ".bar \
	." Hollow marker: p99 latency, if there are enough operations. Dashed line: push mode (thin: its p99)."
panel_height = 460 + 26 * series
height = head + foot + panel_height

set logscale x
set xrange [x_low:x_high]
set xlabel "poll interval [".x_unit."]"
array left_edge[2] = [105, 685]

do for [format in formats] {
	@start
	letters = fitting(18, longest, 41)
	set tmargin at screen below(head + 40)
	set bmargin at screen below(head + 350)
	set xtics ()
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
	do for [side = 1:2] {
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + 490)
		set key at screen along(left_edge[side] - 60), screen below(head + 445) \
			left top Left reverse samplen 2 font letters
		if (side == 1) {
			set label 5 operation." latency [".y_unit.", log scale]" at screen along(left_edge[side] - 60), screen below(head + 18) left font relative(20)
			set logscale y
			set ytics ()
			set for [i = 1:y_ticks] ytics add (tick(y_tick[i]) y_tick[i])
			set yrange [y_low:y_high]
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) \
					using (column("interval")):(column("median")):(column("low")):(column("high")) \
					with yerrorlines lt i title barred("polling, ".series_name[i]), \
				for [i = 1:series] NaN with points lt i title unbarred("polling, ".series_name[i]), \
				for [i = 1:series] for [k = 1:rings(format)] "polling.dat" index 3 * (i - 1) + 1 using (column("interval")):(column("p99")) \
					with linespoints lt i lw 1 pt int(word(marks, i)) - 1 ps marker(ring(1.5, k)) notitle, \
				for [i = 1:series] p50_push[i] with lines lt i dt (12, 7) notitle, \
				for [i = 1:series] p99_push[i] with lines lt i lw 1 dt (12, 7) notitle
		} else {
			set label 5 "messages per operation" at screen along(left_edge[side] - 60), screen below(head + 18) left font relative(20)
			unset logscale y
			set ytics autofreq
			set yrange [0:*]
			plot for [i = 1:series] "polling.dat" index 3 * (i - 1) + 2 \
					using (column("interval")):(column("median")):(column("low")):(column("high")) \
					with yerrorlines lt i notitle, \
				for [i = 1:series] messages_push[i] with lines lt i dt (12, 7) title "push, ".series_name[i]
		}
		@framed
	}
	@finish
}
