# To redraw the polling chart from polling.dat, run: gnuplot polling.gp
# The values taken from the results come first, followed by the script.
name = 'polling'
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
x_unit = 'ms'
x_low = 7.142857143
x_high = 140
x_ticks = 2
y_unit = 'ms'
y_low = 0.9803921569
y_high = 20400
y_ticks = 5
operation = 'enter'
series = 6
longest = 15
left_out = 'only the first 12 of 14 polling points are shown'
array x_tick[2]
array y_tick[5]
array series_name[6]
array p50_push[6]
array p99_push[6]
array messages_push[6]
x_tick[1] = 10
x_tick[2] = 100
y_tick[1] = 1
y_tick[2] = 10
y_tick[3] = 100
y_tick[4] = 1000
y_tick[5] = 10000
series_name[1] = '1000 processes'
p50_push[1] = 1.144184
p99_push[1] = 1.144184
messages_push[1] = 3
series_name[2] = '2000 processes'
p50_push[2] = 1.144184
p99_push[2] = 2.342911
messages_push[2] = 3
series_name[3] = '5000 processes'
p50_push[3] = 1.144184
p99_push[3] = 9.895935
messages_push[3] = 3
series_name[4] = '10000 processes'
p50_push[4] = 1.144184
p99_push[4] = 11.730943
messages_push[4] = 3
series_name[5] = '20000 processes'
p50_push[5] = 1.144184
p99_push[5] = 17.170431
messages_push[5] = 3
series_name[6] = '30000 processes'
p50_push[6] = 1.155071
p99_push[6] = 22.675455
messages_push[6] = 3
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
