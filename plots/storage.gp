# CPU time per operation with items in shared memory and in monitor variables, against capacity and
# payload size. The lower panels show the ratio of the two.

load "style.gp"

title = "Shared memory compared with monitor variables"
x_name(panel) = x_label[panel][1:strstrt(x_label[panel], " [") - 1]
question = "CPU time per operation by ".x_name(1).(panels > 1 ? " and ".x_name(2) : "")." (lower is better)"
bars = "CPU time is that of the server and all workers. Marker: median of the runs. ".bar
height = head + foot + 715
cost_top = head + 60
cost_bottom = head + 350
ratio_top = head + 440
ratio_bottom = head + 630
array left_edge[2] = [105, 685]
panel_width = panels > 1 ? 490 : 1070

set logscale x

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		left = left_edge[panel]
		set lmargin at screen along(left)
		set rmargin at screen along(left + panel_width)
		set xrange [x_low[panel]:x_high[panel]]
		set xtics ()
		if (panel == 1) {
			set for [i = 1:ticks[panel]] xtics add (tick_name_1[i] tick_at_1[i])
		} else {
			set for [i = 1:ticks[panel]] xtics add (tick_name_2[i] tick_at_2[i])
		}
		unset xlabel
		unset label 7
		set tmargin at screen below(cost_top)
		set bmargin at screen below(cost_bottom)
		set yrange [0:cost_high]
		set ytics autofreq
		set label 5 "CPU time [".cost_unit."/operation], ".fixed[panel] at screen along(left - 60), screen below(cost_top - 22) left font relative(20)
		set key at screen along(left + 10), screen below(cost_top + 8) left top Left reverse samplen 2
		plot "storage.dat" index 3 * (panel - 1) \
				using (column("x")):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt 1 title barred("shared memory"), \
				NaN with points lt 1 title unbarred("shared memory"), \
			"" index 3 * (panel - 1) + 1 \
				using (column("x")):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt 2 title barred("variables"), \
				NaN with points lt 2 title unbarred("variables")
		@framed
		unset key
		set tmargin at screen below(ratio_top)
		set bmargin at screen below(ratio_bottom)
		set yrange [ratio_low:ratio_high]
		set label 5 "ratio: variables / shared memory" at screen along(left - 60), screen below(ratio_top - 22) left font relative(20)
		set label 7 "above 1: shared memory is cheaper" at screen along(left + panel_width), screen below(ratio_bottom - 16) right font relative(15) tc rgb quiet
		set xlabel x_label[panel]
		plot 1 with lines lw 2 dt (12, 7) lc rgb quiet notitle, \
			"storage.dat" index 3 * (panel - 1) + 2 using (column("x")):(column("ratio")) with linespoints lt 2 notitle, \
			"" index 3 * (panel - 1) + 2 using (column("x")):(column("ratio") < 1 ? 1 : column("ratio")):(sprintf("%.2f", column("text"))) \
				with labels offset 0, 1 font relative(15) notitle
	}
	@finish
}
