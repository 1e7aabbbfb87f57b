# Throughput (in an open loop, p50 latency) and p99 latency over two parameters: a row of two panels per grid.

load "style.gp"

title = "Heat map"
question = "Results for each combination of two parameters (darker is worse)"
has(text) = (sum [i = 1:2 * grids] strstrt(metric[i], text)) > 0
bars = (has("throughput") ? "Throughput: median of the runs. " : "") \
	.(has("latency") ? if_shown("slowest", "Closed-loop latency: of the slowest kind of call. ").pooling_note." " : "") \
	."Colours are per panel.".if_shown("empty", " Empty: no successful run, or too little data.").if_shown("workers", workers_note).roles_note
cell_height = 40
# Panels with many columns are drawn one below the other.
sides(g) = metric[2 * g] eq "" ? 1 : 2
stacked(g) = sides(g) == 2 && (x_count[g] > 6 || x_count[g] * x_longest[g] + y_longest[g] > 50)
panel_height(g) = 110 + cell_height * y_count[g]
grid_top(g) = g == 1 ? head : grid_top(g - 1) + 40 + (1 + stacked(g - 1)) * panel_height(g - 1)
height = grid_top(grids + 1) + foot

set palette defined (0 "#fff7ec", 25 "#fdd49e", 50 "#fc8d59", 75 "#d7301f", 100 "#7f0000")
if (on_paper) { set palette defined (0 "#f4f4f4", 100 "#202020") }
set cbrange [0:100]
set style fill solid 1.0 border rgb "#ffffff"
unset key
unset grid
set border 0
set tics scale 0
unset colorbox

do for [format in formats] {
	@start
	do for [g = 1:grids] {
		left = 40 + 10 * (y_longest[g] > strlen(y_title[g]) ? y_longest[g] : strlen(y_title[g]))
		panel_width = (sides(g) == 1 || stacked(g) ? 1170.0 : 585.0) - left
		room = panel_width / x_count[g] / 10.2 # characters in a cell
		do for [side = 1:sides(g)] {
			panel = 2 * (g - 1) + side
			left_edge = left + (stacked(g) ? 0 : 585 * (side - 1))
			top = grid_top(g) + stacked(g) * (side - 1) * panel_height(g)
			set lmargin at screen along(left_edge)
			set rmargin at screen along(left_edge + panel_width)
			set tmargin at screen below(top + 75)
			set bmargin at screen below(top + 75 + cell_height * y_count[g])
			set label 5 side == 1 ? grid_name[g] : "" at screen along(24), screen below(top + 18) left font relative(20)
			set label 6 metric[panel] at graph 0.5, screen below(top + 52) center font relative(18)
			set label 7 y_title[g] at screen along(left_edge - 12), screen below(top + 60) right font relative(16) tc rgb quiet
			set xrange [0.5:x_count[g] + 0.5]
			set yrange [0.5:y_count[g] + 0.5]
			set xtics () norotate font "".fitting(16, x_longest[g], room)
			set xlabel x_title[g] offset 0, 0.5 font relative(16) tc rgb quiet
			set ytics () font "".relative(16)
			set for [i = 1:x_count[g]] xtics add (literal(x_name[side_max * (g - 1) + i]) i)
			set for [i = 1:y_count[g]] ytics add (literal(y_name[side_max * (g - 1) + i]) i)
			plot "heatmap.dat" index panel - 1 using (column("x")):(column("y")):(column("x") - 0.5):(column("x") + 0.5):(column("y") - 0.5):(column("y") + 0.5):(column("bad")) \
					with boxxyerror fc palette, \
				"" index panel - 1 using (column("x")):(column("y")):(column("dark") > 0 ? "" : stringcolumn("text")) \
					with labels font fitting(16, 7.5, room) tc rgb "#000000", \
				"" index panel - 1 using (column("x")):(column("y")):(column("dark") > 0 ? stringcolumn("text") : "") \
					with labels font fitting(16, 7.5, room) tc rgb "#ffffff"
			@framed
		}
	}
	@finish
}
