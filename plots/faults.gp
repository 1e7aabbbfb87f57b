# Recovery time for each kind of injected fault.

load "style.gp"

title = "Recovery time"
question = "Time from a fault until another worker completes an operation (lower is better)"
bars = "Small marker: one fault. Large marker: median. Colour: the state of the affected worker. Overlapping faults are excluded."
row_height = 66
left = longest < 18 ? 215 : longest < 38 ? 25 + 10.6 * longest : 428
panel_height = 150 + row_height * rows
height = head + foot + panel_height

set logscale x
set xrange [time_low:time_high]
set yrange [rows + 0.5:0.5]
set xlabel "recovery time".log_scale(time_unit)
# The labels of two lines that are close together point away from each other.
close = lease > 0 && resume > 0 && abs(log(1.0 * lease / resume)) < 0.3 * log(1.0 * time_high / time_low)
resume_side = !close ? "center" : resume <= lease ? "right" : "left"
if (resume > 0 && log(1.0 * time_high / resume) < 0.2 * log(1.0 * time_high / time_low)) { resume_side = "right" }
lease_side = !close ? "center" : resume <= lease ? "left" : "right"
lease_line = close && resume > lease && resume_side eq "right" ? -1 : 0

do for [format in formats] {
	@start
	letters = fitting(18, longest, (left - 25) / 10.6)
	set lmargin at screen along(left)
	set rmargin at screen along(950)
	set tmargin at screen below(head + 20)
	set bmargin at screen below(head + 20 + row_height * rows)
	set xtics ()
	set for [i = 1:time_ticks] xtics add (time_text[i] time_tick[i])
	set ytics () font letters
	set for [i = 1:rows] ytics add (literal(row_name[i]) i)
	set grid xtics noytics
	set for [i = 1:rows] label 100 + i row_note[i] at screen along(965), first i left font relative(15)
	set label 8 "faults: median, max" at screen along(965), screen below(head + 6) left font relative(15) tc rgb quiet
	set for [i = 1:rows - 1] arrow 100 + i from graph 0, first i + 0.5 to graph 1, first i + 0.5 nohead lc rgb "#d8d8d8"
	if (resume >= time_low && resume <= time_high) {
		set arrow 1 from first resume, graph 0 to first resume, graph 1 nohead lw 1.5 dt (12, 7) lc rgb quiet
		set label 6 "reconnect grace period" at first resume, screen below(head + 6) @resume_side font relative(15) tc rgb quiet
	}
	if (lease >= time_low && lease <= time_high) {
		set arrow 2 from first lease, graph 0 to first lease, graph 1 nohead lw 1.5 dt (12, 7) lc rgb quiet
		set label 7 "lease" at first lease, screen below(head + 6) @lease_side offset 0, lease_line font relative(15) tc rgb quiet
	}
	set key at screen along(24), screen below(head + panel_height - 36) left top Left reverse vertical maxrows 1 samplen 1 font "".relative(15)
	plot for [i = 1:places] "faults.dat" index 2 * (i - 1) using (column("time")):(column("lane")) \
			with points lt place_style[i] + 2 pt 7 ps marker(0.45) notitle, \
		for [i = 1:places] "faults.dat" index 2 * (i - 1) + 1 using (column("time")):(column("lane")) \
			with points lt place_style[i] + 2 ps marker(1.6) title place_name[i]
	@framed
	@finish
}
