# Throughput and latency against the round-trip time. Each scenario has two panels, one above the other.

load "style.gp"

title = "Network: ".suite
question = "Throughput (higher is better) and latency (lower is better) by round-trip time"
bars = "Marker: median of the runs. ".bar \
	." none: a direct connection; 0: through the proxy without a delay. Latency is the mean duration of a put, get or enter."
panel_height = 400
legend = legend_width
height = head + foot + 2 * panels * panel_height
array measure[2] = ["throughput [operations/s, log scale]", "mean latency [ms, log scale]"]

set logscale y
set xrange [x_low:x_high]
set xlabel "round-trip time [ms, log scale]"
set key Left reverse samplen 1.5 width 1

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	set xtics ()
	set for [i = 1:x_ticks] xtics add (x_name[i] x_tick[i])
	do for [panel = 1:2 * panels] {
		row = (panel + 1) / 2
		part = 2 - panel % 2
		first = int(row_first[row])
		last = int(row_last[row])
		top = head + (panel - 1) * panel_height
		set ytics ()
		if (part == 1) {
			set yrange [rate_low:rate_high]
			set for [i = 1:rate_ticks] ytics add (tick(rate_tick[i]) rate_tick[i])
		} else {
			set yrange [latency_low:latency_high]
			set for [i = 1:latency_ticks] ytics add (tick(latency_tick[i]) latency_tick[i])
		}
		set lmargin at screen along(130)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 90)
		set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		set label 5 row_name[row].": ".measure[part] at screen along(50), screen below(top + 14) left font relative(18)
		plot for [i = first:last] "network.dat" index 2 * (i - 1) + part - 1 \
				using (column("place")):(column("median")):(column("low")):(column("high")) \
				with yerrorlines lt i - first + 1 title barred(series_name[i]), \
			for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		@framed
	}
	@finish
}
