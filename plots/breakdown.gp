# The components of the mean time per operation. Each bar is 100 % of one point's mean, which stands beside it.

load "style.gp"

title = "Latency breakdown"
question = "Components of the mean time per ".operation
bars = "Each bar divides the mean time of one point.".(part_name[4] eq "" ? "" : " Hold: as configured.") \
	.(part_name[1] eq "" ? "" : " Start delay: time from the scheduled start to the actual start.")
parts = 6
fills = on_paper ? "#303030 #c8c8c8 #808080 #000000 #e0e0e0 #a0a0a0" : "#e69f00 #9ecae1 #d55e00 #009e73 #56b4e9 #0072b2"
row_height = rows > 16 ? 27 : 36
panel_height = 110 + row_height * rows
height = head + foot + panel_height
percent(name) = 100 * column(name) / row_total[int(column("row"))]

set xrange [0:100]
set yrange [rows + 0.5:0.5]
set format x "%g %%"
set border 1
unset grid
set style fill solid 1.0 noborder

do for [format in formats] {
	@start
	set lmargin at screen along(60 + 10.4 * (longest > 46 ? 46 : longest))
	set rmargin at screen along(1060)
	set tmargin at screen below(head + 10)
	set bmargin at screen below(head + 10 + row_height * rows)
	set ytics () scale 0 font "".fitting(18, longest, 46)
	set for [i = 1:rows] ytics add (literal(row_name[i]) i)
	set for [i = 1:rows] label 100 + i row_text[i] at graph 1, first i left offset 1, 0
	set key at screen along(24), screen below(head + panel_height - 44) left top Left reverse vertical maxrows 1 samplen 1 font "".relative(15)
	plot for [i = 1:parts] name.".dat" index i - 1 \
		using (percent("from")):(column("row")):(percent("from")):(percent("to")):(column("row") - 0.35):(column("row") + 0.35) \
		with boxxyerror lc rgb word(fills, i) title part_name[i]
	@framed
	@finish
}
