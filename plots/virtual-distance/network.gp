# To redraw the network chart from network.dat, run: gnuplot network.gp
# The values taken from the results come first, followed by the script.
name = 'network'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'virtual-distance (simulated)'
suite_characters = ''
has_producers = 1
runs = 'Simulated in virtual time. 1 run per point (parameter combination).'
bar = 'Error bar: minimum to maximum.'
machine = 'AMD EPYC, 2 CPUs; commit 02311c82; 2026-12-28'
x_label = 'rtt [log scale]'
x_name = 'rtt'
ticks = 7
x_slanted = 0
x_low = -0.5
x_high = 6.5
joined = 1
y1_low = 4.901960784
y1_high = 102000
y1_ticks = 5
y2_low = 0.1960784314
y2_high = 2040
y2_ticks = 4
measures = 2
groups = 1
longest = 9
left_out = ''
array tick_at[7]
array tick_name[7]
array y1_tick[5]
array measure[2]
array y2_tick[4]
array group_name[1]
array group_first[1]
array series_name[3]
array group_last[1]
tick_at[1] = 0
tick_name[1] = '100 us'
tick_at[2] = 0.9542425094
tick_name[2] = '300 us'
tick_at[3] = 2
tick_name[3] = '1 ms'
tick_at[4] = 2.954242509
tick_name[4] = '3 ms'
tick_at[5] = 4
tick_name[5] = '10 ms'
tick_at[6] = 4.954242509
tick_name[6] = '30 ms'
tick_at[7] = 6
tick_name[7] = '100 ms'
y1_tick[1] = 10
y1_tick[2] = 100
y1_tick[3] = 1000
y1_tick[4] = 10000
y1_tick[5] = 100000
measure[1] = 'throughput [operations/s, log scale]'
y2_tick[1] = 1
y2_tick[2] = 10
y2_tick[3] = 100
y2_tick[4] = 1000
measure[2] = 'mean latency [ms, log scale]'
group_name[1] = ''
group_first[1] = 1
series_name[1] = 'lock'
series_name[2] = 'lent-lock'
series_name[3] = 'queue'
group_last[1] = 3
# The charts "network" and "items": several measures against one parameter. Each group of lines has a panel for each measure.

load "style.gp"

if (name eq "network") {
	title = "Network: ".suite
	question = "Throughput (higher is better) and latency (lower is better) by round-trip time"
	bars = "Marker: median of the runs. ".bar \
		." none: a direct connection. Latency is the mean duration of a put, get or enter."
} else {
	title = "Item latency".(name eq "items" ? "" : " by ".x_name).": ".suite
	question = "Time from the intended start of a put until its get returns (lower is better)"
	bars = "All runs of a point are pooled; a p99 needs 1,000 items." \
		." A ring marks a lower bound: some items were not delivered in time."
}
# Room for slanted tick labels, of which the longest has x_slanted characters.
slant_height = as_text ? 0 : 6 * x_slanted
panel_height = 420 + slant_height
legend = group_last[groups] > 1 ? legend_width : 30
panels = groups * measures
height = head + foot + panels * panel_height

set logscale y
set xrange [x_low:x_high]
set xlabel x_label
set key Left reverse samplen 1.5 width 1

do for [format in formats] {
	@start
	letters = fitting(18, longest, 46)
	set xtics ()
	set for [i = 1:ticks] xtics add (tick_name[i] tick_at[i])
	if (slant_height > 0) { set xtics rotate by 35 right font "".relative(15) }
	do for [panel = 1:panels] {
		group = (panel - 1) / int(measures) + 1
		part = (panel - 1) % int(measures) + 1
		first = int(group_first[group])
		last = int(group_last[group])
		top = head + (panel - 1) * panel_height
		y = "y".part
		set yrange [value(y."_low"):value(y."_high")]
		set ytics ()
		eval "set for [i = 1:".y."_ticks] ytics add (tick(".y."_tick[i]) ".y."_tick[i])"
		set lmargin at screen along(130)
		set rmargin at screen along(width - legend)
		set tmargin at screen below(top + 40)
		set bmargin at screen below(top + panel_height - 90 - slant_height)
		if (group_last[groups] > 1) {
			set key at screen along(width - legend + 10), screen below(top + 40) left top font letters
		} else {
			unset key
		}
		set label 5 group_name[group].(group_name[group] eq "" ? "" : ": ").measure[part] \
			at screen along(50), screen below(top + 14) left font relative(18)
		block(i) = int(measures) * (i - 1) + part - 1
		plot for [i = first:last] name.".dat" index block(i) \
				using (column("x")):(joined > 0 ? column("value") : NaN) with lines lt i - first + 1 notitle, \
			for [i = first:last] name.".dat" index block(i) \
				using (column("x")):(column("value")):(column("low")):(column("high")) \
				with yerrorbars lt i - first + 1 title barred(series_name[i]), \
			for [i = first:last] name.".dat" index block(i) \
				using (column("x")):(column("lower_bound") > 0 ? column("value") : NaN) \
				with points lt i - first + 1 pt 6 ps marker(3) notitle, \
			for [i = first:last] NaN with points lt i - first + 1 title unbarred(series_name[i])
		@framed
	}
	@finish
}
