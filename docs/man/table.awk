# table.awk: one of the option tables of docs/operating.md, from the server's help.
#
#     monitor_server --help | awk -v table=options|request-limits|connection-limits -f table.awk

# Markdown for a sentence of the help: code spans, and thousands separators.
function markdown(text,    word, count, i, result, rest)
{
	count = split(text, word, " ")
	for (i = 1; i <= count; i++) {
		rest = match(word[i], /[.,;:]$/) ? substr(word[i], RSTART) : ""
		sub(/[.,;:]$/, "", word[i])
		if (word[i] ~ /^'.*'$/)
			gsub(/'/, "`", word[i])
		else if (word[i] ~ /^(--|\/)|_|:\/\/|\.[a-z]/)
			word[i] = "`" word[i] "`"
		else if (word[i] ~ /^[0-9][0-9][0-9][0-9][0-9]+$/)
			while (match(word[i], /[0-9][0-9][0-9][0-9](,|$)/))
				word[i] = substr(word[i], 1, RSTART) "," substr(word[i], RSTART + 1)
		result = result (i > 1 ? " " : "") word[i] rest
	}
	return result
}

# Print one option. Its text may end with "(MIN to MAX; default: VALUE)", or with either part of that.
function print_row(    initial, range)
{
	if (match(text, / \(([0-9]+ to [0-9]+|default: )[^()]*\)$/)) {
		range = substr(text, RSTART + 2, RLENGTH - 3)
		text = substr(text, 1, RSTART - 1)
		if (match(range, /(; )?default: /)) {
			initial = substr(range, RSTART + RLENGTH)
			range = substr(range, 1, RSTART - 1)
		}
	}
	text = markdown(text)
	gsub(/\|/, "\\|", text)
	if (label != "" && current == table)
		printf "| `%s` | %s | %s | %s. |\n", label, markdown(initial), markdown(range), toupper(substr(text, 1, 1)) substr(text, 2)
	label = text = ""
}

BEGIN { current = "options"; print "| Option | Default | Range | Description |\n| --- | --- | --- | --- |" }
/^   / { text = text " " $0; gsub(/  +/, " ", text); next }
{ print_row() }
/^  --/ { label = $1 ($0 ~ /^  [^ ]+ [^ ]/ ? " " $2 : ""); text = substr($0, length(label) + 3) }
/^A request that would exceed/ { current = "request-limits" }
/^The server closes a connection/ { current = "connection-limits" }
