# The throughput (in an open loop, the latency) of each run in execution order, as a percentage of its point's median.

load "style.gp"

title = "Variation between runs"
question = "The ".quantity." of each run in execution order"
bars = "Dot: one run.".(suspects ? " Hollow dot: a suspect run." : "") \
	.(each ne "" ? sprintf(" Solid line: median of each group of %s consecutive runs.", each) : "")
has_legend = series > 1 && !as_text # text has no colours
legend = has_legend ? legend_width : 30
height = head + foot + 480

dot_colour(i) = coloured ? word(colours, series_colour[i]) : "#404040"

set xrange [x_low:x_high]
set yrange [y_low:y_high]
set xlabel "run number"
set key Left reverse samplen 0.6 width 1

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	set label 5 quantity." [% of the median of the same point]" at screen along(50), screen below(head + 14) left font relative(18)
	set lmargin at screen along(110)
	set rmargin at screen along(width - legend)
	set tmargin at screen below(head + 40)
	set bmargin at screen below(head + 400)
	if (has_legend) {
		set key at screen along(width - legend + 10), screen below(head + 40) left top font letters
	} else {
		unset key
	}
	plot 100 with lines lw 1.5 dt (12, 7) lc rgb quiet notitle, \
		for [i = 1:series] "repetitions.dat" index 2 * (i - 1) using (column("order")):(column("percent")) \
			with points lc rgb dot_colour(i) pt 7 ps marker(0.9) title (coloured ? series_name[i] : ""), \
		for [i = 1:series] for [k = 1:rings(format)] "repetitions.dat" index 2 * (i - 1) + 1 using (column("order")):(column("percent")) \
			with points lc rgb dot_colour(i) pt 6 ps marker(ring(1.2, k)) lw 1.5 notitle, \
		"repetitions.dat" index 2 * series using (column("order")):(column("percent")) \
			with lines lw 3 dt 1 lc rgb "#808080" notitle
	@framed
	@finish
}
