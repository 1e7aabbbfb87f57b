# The chart "network": two measures against one parameter, side by side for each group of lines.

load "style.gp"

title = "Network"
question = "Throughput (higher is better) and latency (lower is better) by round-trip time"
bars = "Marker: median of the runs. ".bar \
	.(tick_name[1] eq "none" ? " none: a direct connection." : "").if_shown("closed", " Closed-loop latency: of an operation.") \
	.if_shown("open", " Open-loop latency: item latency or response time.").ring_note
# Room for slanted tick labels, of which the longest has x_slanted characters.
slant_height = as_text ? 0 : ceil(10 * sin(x_angle * pi / 180)) * x_slanted
legend = has_legend ? legend_below(per_panel) : 0
panel_height = 440 + slant_height + legend
array left_edge[2] = [105, 695]
height = head + foot + panels * panel_height

set logscale y
set xrange [x_low:x_high]
set xlabel x_label

do for [format in formats] {
	@start
	letters = fitting(18, longest, 48)
	set xtics () font "".relative(15)
	set for [i = 1:ticks] xtics add (literal(tick_name[i]) tick_at[i])
	if (slant_height > 0) { set xtics rotate by x_angle right }
	do for [panel = 1:panels] {
		first = (panel - 1) * per_panel + 1
		last = panel * per_panel < series ? panel * per_panel : series
		half = (first + last) / 2
		top = head + (panel - 1) * panel_height
		eval series_styles
		do for [side = 1:2] {
			y = "y".side
			set yrange [value(y."_low"):value(y."_high")]
			set ytics ()
			eval "set for [i = 1:".y."_ticks] ytics add (".y."_text[i] ".y."_tick[i])"
			set lmargin at screen along(left_edge[side])
			set rmargin at screen along(left_edge[side] + 480)
			set tmargin at screen below(top + 44)
			set bmargin at screen below(top + 355)
			# One legend applies to both panels. Each panel draws one of its two columns.
			set key at screen along(45 + (side - 1) * legend_column), screen below(top + panel_height - legend) \
				left top Left reverse samplen 1.8 font letters
			if (!has_legend) { unset key }
			set label 5 measure[side].log_scale(value(y."_unit")) \
				at screen along(left_edge[side] - 60), screen below(top + 16) left font relative(20)
			block(i) = 2 * (i - 1) + side - 1
			plot for [i = first:last] name.".dat" index block(i) \
					using (column("x")):(joined > 0 ? column("value") : NaN) with lines lt i - first + 1 notitle, \
				for [i = first:last] name.".dat" index block(i) \
					using (column("x")):(column("value")):(column("low")):(column("high")) with yerrorbars lt i - first + 1 notitle, \
				for [i = first:last] name.".dat" index block(i) \
					using (column("x")):(column("lower_bound") > 0 ? column("value") : NaN) \
					with points lt i - first + 1 pt 6 ps marker(3) notitle, \
				for [i = (side == 1 ? first : half + 1):(side == 1 ? half : last)] \
					NaN with linespoints lt i - first + 1 title (i > last ? "" : series_name[i])
			@framed
		}
	}
	@finish
}
