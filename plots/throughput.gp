# Throughput against the number of workers or another parameter.

load "style.gp"

title = "Throughput".(name eq "throughput" ? "" : " by ".x_name)
question = "Operations per ".(y_unit eq "operations/h" ? "hour" : "second")." by ".x_name \
	.(open_loop ? " (in an open loop, the scenario sets the offered load)" : " (higher is better)")
bars = "Marker: median of the runs. ".bar.roles_note \
	.(unsteady ? " Ring: the backlog was not steady, so only delivered items count, each as a put and a get." : "")
# Room for slanted tick labels, of which the longest has x_slanted characters.
slant_height = as_text ? 0 : ceil(10 * sin(x_angle * pi / 180)) * x_slanted
panel_height = 490 + slant_height
legend = has_legend ? legend_width : 30
height = head + foot + panels * panel_height

set xrange [x_low:x_high]
set yrange [y_low:y_high]
if (logarithmic) { set logscale y }
set key Left reverse samplen 1.5 width 1
# As text, marks beside each other take a character each.
apart(i, n) = as_text && n > 1 ? 0.6 * ((i + 0.5) / n - 0.5) : 0
ringed = !unsteady ? '' : 'name.".dat" index int(series) \
	using (column("x") + apart(column("series") - first, last - first + 1)) \
	:(column("series") >= first && column("series") <= last ? column("median") : NaN) \
	with points lc rgb quiet pt 6 ps marker(3.5) lw 2 notitle,'

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	do for [panel = 1:panels] {
		first = (panel - 1) * per_panel + 1
		last = panel * per_panel < series ? panel * per_panel : series
		top = head + (panel - 1) * panel_height
		eval series_styles
		set lmargin at screen along(110)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 80 - slant_height)
		if (has_legend) {
			set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		} else {
			unset key
		}
		if (logarithmic) {
			set ytics ()
			set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])
		}
		set label 5 "throughput [".y_unit.(logarithmic ? ", log scale]" : "]") at screen along(50), screen below(top + 14) left font relative(18)
		set xtics ()
		set for [i = 1:ticks] xtics add (literal(tick_name[i]) tick_at[i])
		if (slant_height > 0) { set xtics rotate by x_angle right font "".relative(15) }
		set xlabel x_label
		if (joined) {
			plot for [i = first:last] name.".dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
				@ringed \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		} else {
			plot for [i = first:last] name.".dat" index i - 1 \
				using (column("x") + apart(i - first, last - first + 1)):(column("median")):(column("low")):(column("high")) \
				with yerrorbars lt i - first + 1 title barred(series_name[i]), \
				@ringed \
				for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		}
		@framed
	}
	@finish
}
