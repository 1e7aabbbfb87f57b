# The probes of each capacity search against its limit. The panels are drawn one below the other.

load "style.gp"

title = "Capacity search"
question = "Values that ".if_shown("limit", "meet the limit and ")."sustain the load"
bars = "Marker: ".(shows("figure") ? "the figure" : "the worst run")." of a probe".if_shown("triangle", "; a triangle is a lower bound").". A probe fails if it is overloaded or misses any limit." \
	.if_shown("close", " The answer is a close call: its confidence interval contains the limit.")
# The title has the answer of a single search.
heading = panels > 1 || as_text ? 34 : 0
key_line = as_text ? 34 : narrow ? 26 : 0
panel_height = as_text || panels <= 2 ? 450 : panels == 3 ? 310 : 250
plot_height = panel_height - heading - key_line - 42 - (as_text ? 90 : 72)
height = head + foot + panels * panel_height

# A probe without a value is drawn at the bottom of the panel.
measured(dummy) = strcol("value") eq "nan" ? bottom : column("value")
where(outcome, bound) = strcol("outcome") eq outcome && column("lower_bound") == bound ? measured(0) : NaN
# A label is on the side of its marker that faces away from the limit.
label(side) = !as_text && (limited && measured(0) < limit[panel] && measured(0) > bottom ? -1 : 1) == side ? strcol("label") : ""
pass_colour = on_paper ? "#000000" : "#0072b2"
fail_colour = on_paper ? "#606060" : "#d55e00"

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		top = head + (panel - 1) * panel_height
		set lmargin at screen along(narrow ? 84 : 130)
		set rmargin at screen along(width - (narrow ? 16 : 40))
		set tmargin at screen below(top + heading + key_line + 42)
		set bmargin at screen below(top + heading + key_line + 42 + plot_height)
		set label 5 (heading ? panel_name[panel] : "") at screen along(frame_left), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 100)
		limited = limit_name[panel] ne ""
		logarithmic = low[panel] > 0
		set label 6 (limited ? limit_name[panel] : y_name[panel]).(logarithmic ? log_scale(unit_name[panel]) : in_unit(unit_name[panel])) \
			at screen along(frame_left), screen below(top + heading + 16) left font relative(16)
		set key at screen along(width - (narrow ? 16 : 40)), screen below(top + heading + key_line + 16) right center horizontal maxrows 1 samplen 2
		set xrange [0.4:probes[panel] + 0.6]
		set xlabel x_name[panel]." [probes in ascending order, not to scale]"
		set xtics ()
		size = fitting(17, probes[panel], narrow ? 5.5 : 10)
		set xtics font size
		unset logscale y
		set ytics autofreq
		if (logarithmic) {
			margin = (1.0 * high[panel] / low[panel]) ** (40.0 / plot_height) * 1.2
			first = floor(log10(low[panel] / margin / unit[panel]))
			last = ceil(log10(high[panel] * margin / unit[panel]))
			bottom = low[panel] / margin
			set yrange [bottom:high[panel] * margin]
			set logscale y
			set ytics ()
			set for [power = first:last:int(ceil(18.0 * (last - first) / plot_height))] for [step in (last - first > plot_height / 80 ? "1" : "1 2 5")] ytics add \
				(tick(step * 10.0 ** power) step * 10.0 ** power * unit[panel])
		} else {
			bottom = low[panel]
			margin = high[panel] > bottom ? 0.15 * (high[panel] - bottom) : 1.0
			set yrange [bottom - margin / 2:high[panel] + margin]
			if (unit[panel] > 1) { set ytics ("0" 0, sprintf("%.3g", 1.0 * high[panel] / unit[panel]) high[panel]) }
		}
		plot for [i = 1:limited] limit[panel] with lines lc rgb "#404040" lw 2 dt 2 title "limit", \
			for [side in "1 -1"] "search.dat" index panel - 1 using (column("x")):(measured(0)):(label(side)):xtic(strcol("candidate")) \
				with labels offset 0, side * 0.9 font fitting(15, probes[panel], narrow ? 7 : 12) notitle, \
			"" index panel - 1 using (column("x")):(where("pass", 0)) with points lc rgb pass_colour pt (as_text ? 15 : 7) ps marker(2) title if_shown("pass", "passes"), \
			"" index panel - 1 using (column("x")):(where("pass", 1)) with points lc rgb pass_colour pt (as_text ? 15 : 9) ps marker(2.4) notitle, \
			"" index panel - 1 using (column("x")):(where("fail", 0)) with points lc rgb fail_colour pt (as_text ? 24 : 5) ps marker(1.8) title if_shown("fail", "fails"), \
			"" index panel - 1 using (column("x")):(where("fail", 1)) with points lc rgb fail_colour pt (as_text ? 24 : 9) ps marker(2.4) notitle, \
			"" index panel - 1 using (column("x")):(strcol("outcome") eq "pass" || strcol("outcome") eq "fail" ? NaN : measured(0)) \
				with points lc rgb quiet pt 6 ps marker(2) title if_shown("undecided", "undecided")
		@framed
	}
	@finish
}
