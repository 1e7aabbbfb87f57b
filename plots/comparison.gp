# Changes between two sets of results with their confidence intervals, largest first: a forest plot.

load "style.gp"

title = "Comparison"
question = "Change of each metric from ".old_name." to ".new_name.(shows("regressed") ? ": regressions first, then by size" : ", largest first")
bars = "Marker: ".(by_key ne "" ? "estimate of the ratio" : "estimate of the change").". Error bar: its ".(sequential ? "sequential" : "95 %")." confidence interval." \
	.(beyond ? by_key ne "" ? " Arrow: the interval has no upper bound." : sprintf(" Arrow: the interval extends beyond %g %%.", beyond) : "") \
	.(threshold > 0 ? sprintf(" Grey band: changes below the threshold of %g %%.", threshold) : "")." ".both \
	.(without ? sprintf(" Rows that could not be compared: %d.", without) : "")
settings = common
row_height = rows > 24 ? 820 / rows : 34
panel_height = 150 + row_height * rows
height = head + foot + panel_height
if (as_text) { height = 2.1 * width / columns * (rows + 10.5) } # a line for each row

set xrange [-x_high:x_high]
set yrange [rows + (as_text ? 1 : 0.5):(as_text ? 0 : 0.5)]
set xlabel "change from the baseline [%]".(as_text ? "" : "; a lower rate or a higher time is worse")
set xtics x_step format "%+g"
set xtics add ("0" 0)
set border 1
array colour[4] = [6, 5, 4, 1]
array mark[4] = [9, 11, 7, 6]
array verdict[4] = ["regressed", "improved", passed, "inconclusive"]
band_low = -threshold
band_high = threshold
if (by_key ne "") { # x is the decimal logarithm of the ratio
	question = "Each metric relative to the reference value of ".by_key.", largest change first"
	set xlabel "ratio to the reference value (logarithmic)"
	set xrange [x_low:x_high]
	set xtics ("1x" 0)
	decades = x_high - x_low
	set for [i = -6:9] xtics add (sprintf("%gx", 10.0 ** (i * ceil(decades / 5))) i * ceil(decades / 5))
	if (decades < 2) {
		set for [tic in "0.02 0.05 0.2 0.5 2 5 20 50"] xtics add (tic."x" log10(tic + 0))
	}
	band_low = threshold < 100 ? log10(1 - threshold / 100.0) : x_low
	band_high = log10(1 + threshold / 100.0)
	verdict[1] = "cost"
	verdict[2] = "gain"
}

do for [format in formats] {
	@start
	letters = fitting(rows > 32 ? 15 : 18, longest, (by_key ne "" ? 42 : 52) * (rows > 32 ? 1.2 : 1))
	set lmargin at screen along(as_text || longest > 42 ? 500 : 59 + 10.5 * longest)
	set rmargin at screen along(as_text ? 915 : 960)
	if (as_text) {
		set tmargin 1
		set bmargin 7
	} else {
		set tmargin at screen below(head + 20)
		set bmargin at screen below(head + 20 + row_height * rows)
	}
	set ytics () scale 0 font letters
	set for [i = 1:rows] ytics add (literal(row_name[i]) i)
	set for [i = 1:rows] label 100 + i row_note[i] at screen along(as_text ? 945 : 975), first i left font relative(15)
	set object 1 rectangle from band_low, graph 0 to band_high, graph 1 fc rgb "#e8e8e8" fs solid 1.0 noborder behind
	set arrow 1 from 0, graph 0 to 0, graph 1 nohead lw 1.5 lc rgb quiet back
	set key at screen along(24), screen (as_text ? 2.0 / (rows + 10) : below(head + panel_height - 42)) left top Left reverse vertical maxrows 1 samplen 1
	plot for [i = 1:4] "comparison.dat" index i - 1 using (column("low")):(column("row")):(column("high") - column("low")):(0) \
			with vectors nohead lt colour[i] lc rgb (i == 4 ? quiet : word(colours, colour[i])) notitle, \
		"" index 4 using (column("from")):(column("row")):(column("length")):(0) with vectors size screen 0.008, 25 filled lw 2 lc rgb quiet notitle, \
		for [k = 2:3] "" index 3 using (k <= rings(format) ? column("change") : NaN):(column("row")) \
			with points lc rgb quiet pt mark[4] ps marker(ring(1.5, k)) notitle, \
		for [i = 1:4] "" index i - 1 using (column("change")):(column("row")) \
			with points lt colour[i] lc rgb (i == 4 ? quiet : word(colours, colour[i])) pt mark[i] title if_shown(verdict[i], verdict[i])
	@framed
	@finish
}
