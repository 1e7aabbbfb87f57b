# The longest wait against the number of workers, with and without lending.

load "style.gp"

title = "Waiting time with lending"
question = "Longest wait for the monitor by number of workers and tenure (lower is better)"
bars = "Marker: median of the longest wait of each run. ".bar \
	." Lending is client-side lock caching; the tenure is its time slice under contention."
panel_height = 520
legend = legend_width
height = head + foot + panels * panel_height

set logscale xy
set xrange [x_low:x_high]
set yrange [y_low:y_high]
set xlabel "workers"
set key Left reverse samplen 1.5 width 1

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	set xtics ()
	set for [i = 1:x_ticks] xtics add (tick(x_tick[i]) x_tick[i])
	set ytics ()
	set for [i = 1:y_ticks] ytics add (y_text[i] y_tick[i])
	do for [panel = 1:panels] {
		first = (panel - 1) * per_panel + 1
		last = panel * per_panel < series ? panel * per_panel : series
		top = head + (panel - 1) * panel_height
		eval series_styles
		set lmargin at screen along(110)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 80)
		set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		set label 5 "longest wait".log_scale(y_unit) at screen along(50), screen below(top + 14) left font relative(18)
		plot for [i = first:last] "loans.dat" index i - 1 \
				using (column("workers")):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
			for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		@framed
	}
	@finish
}
