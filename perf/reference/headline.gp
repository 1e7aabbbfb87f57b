# The RTT chart. publish.py sets the variable machine and writes producers-consumers.dat, which has one block per
# line of the chart, and in it the median, the minimum and the maximum for loopback and for 1, 5 and 20 ms.
set terminal pngcairo size 1200,700 noenhanced font "DejaVu Sans,15" background rgb "white"
set output "producers-consumers.png"

ours = "#0072b2"; theirs = "#e69f00"; buffer = "#606060"
set label "Producer/consumer throughput by round-trip time" at screen 0.02, 0.955 font ",21"
set label "Puts and gets per second; higher is better" at screen 0.02, 0.9 font ",15"
set label "8 producers, 8 consumers, capacity 10, 64 B items, every call confirmed. Medians; the bars span all runs." \
	at screen 0.02, 0.06 font ",11" tc rgb "#606060"
set label machine at screen 0.02, 0.025 font ",11" tc rgb "#606060"

set lmargin at screen 0.11
set rmargin at screen 0.97
set tmargin at screen 0.85
set bmargin at screen 0.2
set border 3 lw 1.5 lc rgb "#404040"
set tics nomirror out scale 0.6, 0
set grid ytics lt 1 lw 1 lc rgb "#d8d8d8"
set logscale y
set format y "%.0s%c"
set ylabel "operations/s (log scale)"
set xlabel "round-trip time between the workers and the server"
set xtics ("loopback" 0, "1 ms" 1, "5 ms" 2, "20 ms" 3)
set xrange [-0.2:3.2]
set key top right reverse Left spacing 1.3 opaque
set bars 0.8
set pointintervalbox 0.01

# Redis has a wide line behind the queue's, so that both remain visible where they coincide.
plot "producers-consumers.dat" index 1 using 0:1:2:3 with yerrorbars lc rgb theirs lw 2 ps 0 notitle, \
	"" index 1 using 0:1 with linespoints lc rgb theirs lw 9 pt 5 ps 2.6 title "Redis list", \
	"" index 0 using 0:1:2:3 with yerrorbars lc rgb ours lw 2 ps 0 notitle, \
	"" index 0 using 0:1 with linespoints lc rgb ours lw 3 pt 7 ps 1.7 title "dmonitor queue", \
	"" index 2 using 0:1:2:3 with yerrorbars lc rgb buffer lw 2 ps 0 notitle, \
	"" index 2 using 0:1 with linespoints lc rgb buffer lw 3 dt 2 pt 9 ps 2 title "dmonitor buffer in variables"
