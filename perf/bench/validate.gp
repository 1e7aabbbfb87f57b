# Draws validation.png from validation.csv, which validate.py writes. Each metric has a column of two panels.
set terminal pngcairo size 1500,900 font "DejaVu Sans,13" noenhanced
set output "validation.png"
set datafile separator comma

array metric[3] = ["throughput", "latency", "wait"]
array heading[3] = ["Throughput [operations/s]", "Median latency [ms]", "Mean wait [ms]"]
array tolerance[3] = [10, 15, 5]
groups(m) = m < 3 ? "'1 ms' '5 ms' '20 ms' loopback 'in a loan'" : "M/M/1 M/D/1 M/M/4"
x_of(m, g) = strcol(1) eq metric[m] && strcol(2) eq word(groups(m), g) ? column(4) : NaN

set for [i = 1:5] linetype i lc rgb word("#0072b2 #e69f00 #009e73 #606060 #d55e00", i) \
	pt int(word("7 5 9 6 4", i)) ps 1.2 lw 1.5
set border 3
set tics nomirror out scale 0.6,0
set grid lt 1 lw 1 lc rgb "#e0e0e0"
set lmargin 11
set multiplot layout 2,3 columnsfirst title "Simulated runs against real runs and queueing theory" font "DejaVu Sans:Bold,18"
do for [m = 1:3] {
	unset logscale
	set xrange [*:*]
	set yrange [*:*]
	set format "%g"
	if (m < 3) {
		set logscale xy
		set xtics 100
	} else {
		set xrange [0:4.5]
		set xtics 1
	}
	if (m == 1) { set format "%.0s%c" }
	set title heading[m]
	set xlabel m < 3 ? "measured" : "theory"
	set ylabel "predicted"
	set key top left reverse Left
	plot for [g = 1:words(groups(m))] "validation.csv" skip 1 using (x_of(m, g)):5 lt g title word(groups(m), g), \
		x lc rgb "#404040" lw 1 notitle

	unset logscale y
	unset key
	set format y "%+g"
	set yrange [* < -2 * tolerance[m]:2 * tolerance[m] < *]
	set title sprintf("Dashed: the tolerance of %d %%", tolerance[m])
	set ylabel "error of the prediction [%]"
	plot for [g = 1:words(groups(m))] "validation.csv" skip 1 using (x_of(m, g)):(100 * $6) lt g, \
		for [sign = -1:1:2] sign * tolerance[m] lc rgb "#404040" lw 1 dt 2
}
unset multiplot
