# To redraw the storage chart from storage.dat, run: gnuplot storage.gp
# The values taken from the results come first, followed by the script.
name = 'storage'
formats = 'svg png'
on_paper = 0
bare = 0
columns = 0
suite = 'storage'
suite_characters = ''
has_producers = 1
runs = '15 runs per point (parameter combination).'
bar = 'Error bar: 95 % confidence interval of the median.'
machine = 'AMD EPYC, 2 CPUs; commit e7629b1e; 2026-11-24'
cost_unit = 'µs'
cost_high = 139.71615
ratio_low = 0.8488690241
ratio_high = 1.706031872
panels = 2
longest = 0
left_out = ''
array x_low[2]
array x_high[2]
array x_label[2]
array fixed[2]
array ticks[2]
array tick_at_1[5]
array tick_name_1[5]
array tick_at_2[6]
array tick_name_2[6]
x_low[1] = 0.5754399373
x_high[1] = 17378.00829
x_label[1] = 'buffer capacity [items, log scale]'
fixed[1] = '8 B'
ticks[1] = 5
tick_at_1[1] = 1
tick_name_1[1] = '1'
tick_at_1[2] = 10
tick_name_1[2] = '10'
tick_at_1[3] = 100
tick_name_1[3] = '100'
tick_at_1[4] = 1000
tick_name_1[4] = '1000'
tick_at_1[5] = 10000
tick_name_1[5] = '10000'
x_low[2] = 5.063026376
x_high[2] = 25888.07371
x_label[2] = 'payload size [bytes, log scale]'
fixed[2] = 'capacity 10'
ticks[2] = 6
tick_at_2[1] = 8
tick_name_2[1] = '8'
tick_at_2[2] = 64
tick_name_2[2] = '64'
tick_at_2[3] = 512
tick_name_2[3] = '512'
tick_at_2[4] = 2048
tick_name_2[4] = '2K'
tick_at_2[5] = 8192
tick_name_2[5] = '8K'
tick_at_2[6] = 16384
tick_name_2[6] = '16K'
# CPU time per operation with items in shared memory and in monitor variables, against capacity and
# payload size. The lower panels show the ratio of the two.

load "style.gp"

title = "Shared memory compared with monitor variables: ".suite
question = "CPU time per operation by buffer capacity and payload size (lower is better)"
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
			"" index 3 * (panel - 1) + 2 using (column("x")):(column("ratio")):(sprintf("%.2f", column("text"))) \
				with labels offset 0, 1 font relative(15) notitle
	}
	@finish
}
