# The chart "breakdown": how the average worker of each role spends its time. Each role has a panel.

load "style.gp"

title = "Where the time goes"
question = "Share of each worker's time, in per cent"
bars = (bar eq "" ? "" : "Mean of the runs. ").(share_name[3] eq "" ? "" : "Calls include any wait that the run cannot tell apart.") \
	.if_shown("pairs", workers_note)

parts = 6
fills = on_paper ? "#000000 #505050 #b8b8b8 #808080 #dddddd #f4f4f4" : "#0072b2 #009e73 #9ecae1 #d55e00 #d6d6d6 #f3efe2"
inks = "#ffffff #ffffff #000000 #ffffff #000000 #000000"
data = name.".dat"
block(role, part) = int(first_block + parts * (role - 1) + part - 1)

text_line = as_text ? 2.1 * width / columns : 0
row_height = as_text ? text_line : narrow || bar_count > 12 ? 27 : bar_count > 6 ? 38 : 56
heading_height = as_text ? text_line : 30
# The distance of the middle of each bar from the top of the panels.
array bar_at[bar_count]
rows_height = 0
names = 0
do for [i = 1:bar_count] {
	rows_height = rows_height + row_height + (bar_heading[i] eq "" ? 0 : heading_height)
	bar_at[i] = rows_height - row_height / 2.0
	names = strlen(bar_name[i]) > names ? strlen(bar_name[i]) : names
}
letter = as_text ? 1.0 * width / columns : narrow ? 8.6 : 10.4
names_max = narrow ? 20 : 30
edge = narrow ? 8 : 30
left = edge + (names == 0 ? 0 : 12 + letter * (names > names_max ? names_max : names))
gap = narrow ? 14 : 40
panel_width = (width - edge - left + gap) / roles - gap
top = head + (as_text ? 2 * text_line : 36)

# The entries of the legend, in as many lines as they need.
array entry_x[parts]
array entry_line[parts]
next_x = edge
legend_lines = 1
do for [i = 1:parts] {
	entry_width = share_name[i] eq "" ? 0 : (as_text ? 5 * letter : 50) + (as_text ? letter : 8.8) * strlen(share_name[i])
	if (next_x + entry_width > width + 10) { next_x = edge; legend_lines = legend_lines + 1 }
	entry_x[i] = next_x
	entry_line[i] = legend_lines
	next_x = next_x + entry_width
}
entry_height = as_text ? text_line : 28
entry_y(i) = top + rows_height + 4 + entry_height * entry_line[i]
height = top + rows_height + 26 + entry_height * legend_lines + foot
# As text, each part is filled with a letter.
letters = "W H c M . _"
heading(text) = word("Producers Consumers Processes", text eq "producers" ? 1 : text eq "consumers" ? 2 : 3)
share = '(column("to_percent") - column("from_percent"))'
middle = 'bar_at[int(column("row"))]'

set xrange [0:100]
set yrange [rows_height:0]
unset border
unset tics
unset grid
unset key
set style fill solid 1 border lc rgb "white"

do for [format in formats] {
	@start
	do for [i = 1:bar_count] {
		set label 100 + i bar_name[i] at screen along(left - 12), screen below(top + bar_at[i]) right \
			font fitting(narrow ? 15 : 18, strlen(bar_name[i]), names_max)
		set label 200 + i bar_heading[i] at screen along(left), screen below(top + bar_at[i] - (row_height + heading_height) / 2.0 + 2) left \
			font fitting(16, strlen(bar_heading[i]), (width - left) / 9.5)
	}
	do for [i = 1:parts] {
		if (share_name[i] ne "") {
			set label 300 + i join(as_text ? word(letters, i) : "", " ", share_name[i]) \
				at screen along(entry_x[i] + (as_text ? 0 : 26)), screen below(entry_y(i)) left font relative(16)
			if (!as_text) {
				set object i rectangle from screen along(entry_x[i]), screen below(entry_y(i) - 9) \
					to screen along(entry_x[i] + 18), screen below(entry_y(i) + 9) fc rgb word(fills, i) fs solid 1 noborder noclip
			}
		}
	}
	do for [role = 1:roles] {
		panel_left = left + (role - 1) * (panel_width + gap)
		set lmargin at screen along(panel_left)
		set rmargin at screen along(panel_left + panel_width)
		set tmargin at screen below(top)
		set bmargin at screen below(top + rows_height)
		set label 6 heading(role_name[role]) at screen along(panel_left), screen below(top - 18) left font bold(18)
		if (as_text) {
			plot for [i = 1:parts] for [at = 1:99] data index block(role, i) \
				using (at):(@middle):(column("from_percent") <= at && at < column("to_percent") ? word(letters, i) : "") with labels
		} else {
			plot for [i = 1:parts] data index block(role, i) \
					using (@share < 0.2 ? NaN : 0):(@middle):(column("from_percent")):(column("to_percent")) \
					:(@middle - 0.42 * row_height):(@middle + 0.42 * row_height) with boxxyerror lw 1 lc rgb word(fills, i), \
				for [i = 1:parts] data index block(role, i) using (column("from_percent") + @share / 2):(@middle) \
					:(@share * panel_width >= 2400 ? sprintf("%.0f", @share) : "") with labels font relative(15) tc rgb word(inks, i)
		}
		unset label
		unset object
	}
	@finish
}
