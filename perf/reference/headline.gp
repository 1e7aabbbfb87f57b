# The RTT chart. publish.py sets the variable machine and writes producers-consumers.dat, which has one block per
# line of the chart, and in it the median, the minimum and the maximum for loopback and for 1, 5 and 20 ms.
set terminal pngcairo size 1200,700 noenhanced font "DejaVu Sans,13.5" background rgb "white"
set output "producers-consumers.png"
data = "producers-consumers.dat"

array name[3] = ["dmonitor queue", "Redis list", "dmonitor buffer in variables"]
array ink[3] = ["#0072b2", "#e69f00", "#009e73"]
array last[3]
do for [i = 1:3] {
	stats data index i - 1 every ::3 using 1 nooutput
	last[i] = STATS_max
}

quiet = "#666666"
set label sprintf("With a round trip of 20 ms, the queue is %.0f times as fast as the buffer", 1.0 * last[1] / last[3]) \
	at screen 0.02, 0.95 font "DejaVu Sans:Bold,16.5"
set label "Operations per second (log scale) by round-trip time; 8 producers, 8 consumers, capacity = 10" \
	at screen 0.02, 0.895 tc rgb quiet
set label "Each item of 64 B is two operations, a put and a get. Every call is confirmed. Median of the runs. Error bar: their range." \
	at screen 0.02, 0.06 font ",11" tc rgb quiet
set label "Source: ".machine at screen 0.02, 0.025 font ",11" tc rgb quiet
set for [i = 1:3] label sprintf("%s: %.3g", name[i], last[i]) at 3.1, last[i] offset 0, real(word("0.6 -0.6 0", i)) \
	font "DejaVu Sans:Bold,12" tc rgb ink[i]

set lmargin at screen 0.1
set rmargin at screen 0.71
set tmargin at screen 0.84
set bmargin at screen 0.2
set border 1 lc rgb "#999999"
set tics nomirror out scale 0.6, 0 tc rgb "#333333"
set grid ytics lt 1 lw 1 lc rgb "#e6e6e6"
set logscale y
set ytics scale 0 ("10" 10, "100" 100, "1,000" 1e3, "10,000" 1e4, "100,000" 1e5, "1,000,000" 1e6)
set xlabel "round-trip time between the workers and the server"
set xtics ("loopback" 0, "1 ms" 1, "5 ms" 2, "20 ms" 3)
set xrange [-0.15:3.1]
unset key
set bars 0.8

# Redis has a wide line behind the queue's, so that both remain visible where they coincide.
plot for [i = 3:1:-1] data index i - 1 using 0:1:2:3 with yerrorbars lc rgb ink[i] lw 1.5 ps 0, \
	data index 1 using 0:1 with linespoints lc rgb ink[2] lw 7 pt 5 ps 2.2, \
	data index 0 using 0:1 with linespoints lc rgb ink[1] lw 2.5 pt 7 ps 1.5, \
	data index 2 using 0:1 with linespoints lc rgb ink[3] lw 2.5 pt 9 ps 1.8
