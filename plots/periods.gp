# The consumers that each minute, hour or day of a log needs. The panels are drawn one below the other.

load "style.gp"

title = "Consumers by period"
question = "How many consumers does each period need to meet the limit?"
bars = "Estimates from an ideal FIFO queue; in a schedule, add consumers one period early and remove them one period late. "
bars = bars."Any dates use the time zone of the first row.".if_shown("missed", (on_paper ? " Black" : " Red").": the answer misses the limit.") \
	.if_shown("cross", " Cross: no number of consumers meets the limit.") \
	.if_shown("day_first", " The log's dates are assumed to have the day first.")
panel_height = 430
height = head + foot + panels * panel_height

bar(missed) = column("missed") == missed && strcol("consumers") ne "nan" ? column("consumers") : NaN
# A date with a time of day takes two lines.
folded(text) = strlen(text) < 16 ? text : as_text ? text[12:*] : text[12:*]."\n".text[1:10]
pass_colour = on_paper ? "#a0a0a0" : "#0072b2"
fail_colour = on_paper ? "#000000" : "#d55e00"

do for [format in formats] {
	@start
	set grid noxtics
	set style fill solid 1 noborder
	do for [panel = 1:panels] {
		top = head + (panel - 1) * panel_height
		set lmargin at screen along(110)
		set rmargin at screen along(1140)
		set tmargin at screen below(top + 80)
		set bmargin at screen below(top + panel_height - 70)
		set label 5 panel_name[panel] at screen along(50), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 100)
		set label 6 "consumers needed in each ".unit_name[panel] at screen along(50), screen below(top + 52) left font relative(16)
		set key at screen along(1140), screen below(top + 52) right center horizontal maxrows 1 samplen 2
		set xrange [0.4:periods[panel] + 0.6]
		set yrange [0:1.08 * high[panel]]
		set ytics step[panel]
		set xtics ()
		size = relative(16)
		set xtics font size
		set boxwidth (periods[panel] > 100 ? 1.0 : 0.8)
		plot "periods.dat" index panel - 1 using (column("labelled") > 0 ? column("x") : -1):(0):xtic(folded(strcol("period"))) with dots notitle, \
			"" index panel - 1 using (column("x")):(bar(0)) with boxes lc rgb pass_colour title if_shown("met", "limit met"), \
			"" index panel - 1 using (column("x")):(bar(1)) with boxes lc rgb fail_colour title if_shown("missed", "limit missed"), \
			"" index panel - 1 using (column("x")):(strcol("consumers") eq "nan" ? 1.04 * high[panel] : NaN) \
				with points lc rgb fail_colour pt 2 ps marker(1.5) notitle, \
			pool[panel] with lines lc rgb "#404040" lw 2 dt 2 title sprintf("answer: %d", int(pool[panel]))
		@framed
	}
	@finish
}
