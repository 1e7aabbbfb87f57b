# The operation count and the longest wait of each worker. Two points are drawn side by side.

load "style.gp"

title = "Fairness"
question = (shows("bars") ? "Operations completed and longest" : "Longest")." wait per worker"
bars = "Each point's run with the longest wait.".if_shown("index", " Jain's index is 1 for equal counts (n/a: fixed or random shares).") \
	.(has_producers ? " A consumer's wait includes any idle time." : "") \
	.(operations_shared ? "" : " The operation counts use different scales.")
panel_height = 445
panel_rows = (panels + 1) / 2
panel_width = panels > 1 ? 480 : 1060
height = head + foot + panel_rows * panel_height
array left_edge[2] = [110, 690]

unset xtics

do for [format in formats] {
	@start
	do for [panel = 1:panels] {
		side = panel % 2 == 1 ? 1 : 2
		top = head + ((panel - 1) / 2) * panel_height
		set lmargin at screen along(left_edge[side])
		set rmargin at screen along(left_edge[side] + panel_width)
		set xrange [0.3:workers[panel] + 0.7]
		# White borders would cover narrow bars.
		if (workers[panel] > 64) {
			set style fill solid 1 border
		} else {
			set style fill solid 0.8 border rgb "#ffffff"
		}
		set boxwidth 0.9 * per_bar[panel]

		set tmargin at screen below(top + 75)
		set bmargin at screen below(top + 225)
		set label 5 panel_name[panel] at screen along(left_edge[side] - 60), screen below(top + 18) left font fitting(20, strlen(panel_name[panel]), 50)
		set label 6 "operations" at screen along(left_edge[side] - 60), screen below(top + 50) left font relative(16)
		set label 7 note[panel] at screen along(left_edge[side] + panel_width), screen below(top + 50) right font fitting(15, strlen(note[panel]), 54)
		unset logscale y
		set yrange [0:operations_high[panel]]
		set ytics nomirror 0, operations_step[panel] format "%.7g"
		unset xlabel
		unset key
		if (!has_bars[panel]) { unset ytics }
		set label 8 has_bars[panel] ? "" : "random times decide the counts" at graph 0.5, graph 0.5 center font relative(16) tc rgb quiet
		plot for [role = 1:roles] "fairness.dat" index roles * (panel - 1) + role - 1 \
			using (column("place")):(column("operations")) with boxes lt role == 1 ? 5 : role == 2 ? 2 : role notitle
		@framed

		set tmargin at screen below(top + 270)
		set bmargin at screen below(top + 395)
		unset label 5
		unset label 7
		unset label 8
		set label 6 "longest wait".log_scale(wait_unit) at screen along(left_edge[side] - 60), screen below(top + 250) left font relative(16)
		set logscale y
		set yrange [wait_low:wait_high]
		set ytics () nomirror
		set for [i = 1:wait_ticks] ytics add (wait_text[i] wait_tick[i])
		set xlabel panel_roles[panel].(per_bar[panel] > 1 ? sprintf(" (%d per mark)", per_bar[panel]) : "") offset 0, 0.2
		plot for [role = 1:roles] "fairness.dat" index roles * (panel - 1) + role - 1 \
			using (column("place")):(column("wait")) with points lt role == 1 ? 5 : role == 2 ? 2 : role pt 7 notitle
	}
	@finish
}
