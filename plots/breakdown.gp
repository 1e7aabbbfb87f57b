# The components of the mean time per operation.

load "style.gp"

title = "Latency breakdown"
question = "Components of the mean time per operation or item"
bars = "Each bar stacks the mean times of one point.".(part_name[4] eq "" ? "" : " Hold: as configured.") \
	.(part_name[1] eq "" ? "" : " Start delay: time from the scheduled start to the actual start.")
row_height = 36
panel_height = 150 + row_height * rows
height = head + foot + panel_height

set xrange [0:x_high]
set yrange [rows + 0.5:0.5]
set xlabel "mean time [".x_unit."]"
set border 1
set style fill solid 1.0 noborder

do for [format in formats] {
	@start
	letters = fitting(18, longest, 50)
	set lmargin at screen along(530)
	set rmargin at screen along(1110)
	set tmargin at screen below(head + 20)
	set bmargin at screen below(head + 20 + row_height * rows)
	set ytics () scale 0 font letters
	set for [i = 1:rows] ytics add (literal(row_name[i]) i)
	set key at screen along(24), screen below(head + panel_height - 34) left top Left reverse vertical maxrows 1 samplen 1 font "".relative(15)
	plot for [i = 1:parts] "breakdown.dat" index i - 1 \
		using (column("from")):(column("row")):(column("from")):(column("to")):(column("row") - 0.35):(column("row") + 0.35) \
		with boxxyerror lt i % 6 + 1 title part_name[i], \
		"breakdown.dat" index int(parts) - 1 using (column("to")):(column("row")) \
		:(row_mark[int(column("row"))].(column("to") < 0.001 ? "<0.001" : sprintf(column("to") < 999.5 ? "%.3g" : "%.0f", column("to")))) \
		with labels left offset 0.5, 0 font relative(15) tc rgb quiet notitle
	@framed
	@finish
}
