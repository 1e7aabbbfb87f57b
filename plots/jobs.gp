# Jobs lost and repeated: a row per configuration and a column per kind of fault.

load "style.gp"

title = "Job safety"
question = "Jobs lost / jobs repeated, and the number of faults that were injected"
bars = "Sums over the successful runs. ".caveats
row_height = as_text ? 3 * 2.1 * width / columns : 62
name_room = kinds > 10 ? 24 : kinds > 6 ? 30 : 44
left = 44 + 10.0 * (longest < name_room ? longest : name_room)
cell_width = (1176.0 - left) / kinds
cell_width = cell_width > 300 ? 300 : cell_width
# The parts of a combined fault, such as kill+pause, are written one above the other.
part(text, n) = n == 0 ? text[1:strstrt(text."+", "+")] : strstrt(text, "+") ? part(text[strstrt(text, "+") + 1:*], n - 1) : ""
parts(text) = strstrt(text, "+") ? 1 + parts(text[strstrt(text, "+") + 1:*]) : 1
kind_lines = 1
do for [i = 1:kinds] { if (strlen(kind[i]) > cell_width / 8 && parts(kind[i]) > kind_lines) { kind_lines = parts(kind[i]) } }
kind_line = as_text ? 2.1 * width / columns : 18
kind_text(i, n) = kind_lines > 1 ? part(kind[i], n) : kind[i]
head = head + kind_line * (kind_lines - 1)
height = head + foot + 64 + row_height * rows

# A long name breaks after a comma or, failing that, at the margin.
comma(text, at) = at < 1 || text[at:at + 1] eq ", " ? at : comma(text, at - 1)
half = longest / 2 + 8 > name_room ? longest / 2 + 8 : name_room
break_at(text) = strlen(text) <= half ? 0 : comma(text, half) < strlen(text) - half ? half : comma(text, half)
upper(text) = break_at(text) ? text[1:break_at(text)] : text
lower(text) = !break_at(text) ? "" : text[break_at(text) + 1 + (text[break_at(text) + 1:break_at(text) + 1] eq " "):*]

array meaning[4] = ["lost or stuck", "only repeated", "neither", "no evidence"]
shades = on_paper ? "#909090 #c8c8c8 #ffffff #f0f0f0" : "#ee9a63 #f9e3a8 #bfe1f6 #ececec"
# Choose a cell's colour. Zero losses are evidence only if faults were injected and the fate of all jobs is known.
shade(lost, repeated, faults, unknown) = lost > 0 ? 1 : unknown > 0 ? 4 : repeated > 0 ? 2 : lost == 0 && repeated == 0 && faults > 0 ? 3 : 4
counted(count, noun) = sprintf("%.0f %s%s", count, noun, count == 1 ? "" : "s")
basis(faults, failed) = faults < 0 ? "" : counted(faults, "fault").(failed > 0 ? ", ".counted(failed, "run")." failed" : "")
doubt(unknown) = unknown > 0 ? ", ".counted(unknown, "job")." unknown" : ""

set style fill solid 1.0 border rgb on_paper ? "#606060" : "#ffffff"
unset grid
unset border
unset tics
set xrange [0.5:kinds + 0.5]
set yrange [rows + 0.5:0.5]

do for [format in formats] {
	@start
	set lmargin at screen along(left)
	set rmargin at screen along(left + kinds * cell_width)
	set tmargin at screen below(head + 36)
	set bmargin at screen below(head + 36 + row_height * rows)
	# Names are labels, because gnuplot would interpret a % in the text of a tick.
	large = fitting(20, 9, cell_width / 11)
	small = fitting(14, 10, cell_width / 8)
	letters = fitting(17, longest < half ? longest : half, name_room)
	medium = relative(16)
	set for [i = 1:rows] label 1000 + i upper(row_name[i]) at screen along(24), first i - (break_at(row_name[i]) ? 0.18 : 0) left font letters
	set for [i = 1:rows] label 2000 + i lower(row_name[i]) at screen along(24), first i + 0.18 left font letters
	set for [i = 1:kinds] for [n = 0:kind_lines - 1] label 3000 + kind_lines * i + n kind_text(i, n) \
		at first i, screen below(head + 16 - kind_line * (kind_lines > 1 ? parts(kind[i]) - 1 - n : 0)) center \
		font fitting(kind_lines > 1 ? 14 : 18, strlen(kind_text(i, n)), cell_width / (kind_lines > 1 ? 8.5 : 11))
	set key at screen along(24), screen below(height - foot - 16) left top Left reverse vertical maxrows 1 samplen 1 font medium
	if (as_text) { unset key }
	plot for [i = 1:(as_text ? 0 : 4)] keyentry with boxes fc rgb word(shades, i) title meaning[i], \
		for [i = 1:(as_text ? 0 : 1)] "jobs.dat" using (column("x")):(column("y")):(0.5):(0.5): \
			(int("0x".word(shades, shade(column("stuck") > 0 ? 1 : column("lost"), column("repeated"), column("faults"), column("unknown")))[2:7])) \
			with boxxyerror fc rgb variable notitle, \
		"jobs.dat" using (column("x")):(column("y") - ((column("lost") < 0 && column("stuck") == 0) || as_text ? 0 : 0.16)):(stringcolumn("outcome")) \
			with labels font large notitle, \
		"" using (column("x")):(column("y") + (as_text ? 0.34 : 0.24)):(column("stuck") > 0 ? counted(column("stuck"), "consumer")." stuck" : \
			basis(column("faults"), column("runs_failed")).doubt(column("unknown"))) \
			with labels font small notitle
	@framed
	@finish
}
