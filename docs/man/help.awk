# help.awk: fill in a man page from its program's help. The synopsis, description and options replace the line @HELP@ in
# PAGE, and the exit status goes before the examples. The help of subcommands may follow that of the program.
#
#     PROGRAM --help | awk -f mdoc.awk -f help.awk - PAGE

# Convert text such as "--bind ENDPOINT" to mdoc macros.
function words(text,    word, count, i, macros)
{
	count = split(text, word, " ")
	for (i = 1; i <= count; i++) {
		macros = macros (word[i] ~ /^-/ ? " Fl " substr(word[i], 2) : " Ar " word[i])
		sub(/,$/, " ,", macros)
	}
	return macros
}

# Print the SYNOPSIS section from a line such as "usage: monitor_check RECORD [--history FILE]...".
function synopsis(usage)
{
	print ".Sh SYNOPSIS\n.Nm"
	sub(/^[Uu]sage: [^ ]+ */, "", usage)
	while (match(usage, /^(\[[^]]*\](\.\.\.)?|[^ ]+) */)) {
		word = substr(usage, 1, RLENGTH)
		usage = substr(usage, RLENGTH + 1)
		many = word ~ /\.\.\. *$/ ? " Ns ..." : ""
		if (sub(/^\[/, "", word) && sub(/\].*/, "", word))
			print ".Oo" words(word) " Oc" many
		else
			print "." substr(words(word), 2)
	}
}

# Print the EXIT STATUS section from text such as "Exit status: 0 success, 1 failure; 129, 130 or 143 interrupted."
function exit_status(text)
{
	print ".Sh EXIT STATUS\n.Bl -tag -width Ds -compact"
	sub(/^ *Exit status: /, "", text)
	sub(/\.$/, "", text)
	while (match(text, /^[0-9]+((,| or) [0-9]+)*/)) {
		print ".It " substr(text, 1, RLENGTH)
		text = substr(text, RLENGTH + 2)
		end = match(text, /[,;] [0-9]/) ? RSTART : length(text) + 1
		add_text(substr(text, 1, end - 1))
		paragraph()
		text = substr(text, end + 2)
	}
	print ".El"
}

function end_list()
{
	paragraph()
	if (listing)
		print ".El"
	listing = 0
}

# Start a list item from a line such as "  --bind ENDPOINT   text". Two spaces end the label.
function item(line,    label)
{
	paragraph()
	after_blank = 0
	sub(/^ +/, "", line)
	label = match(line, /  /) ? substr(line, 1, RSTART - 1) : line
	add_text(substr(line, length(label) + 1))
	if (!listing)
		print ".Bl -tag -width Ds"
	listing = 1
	if (label ~ /^-/)
		print ".It" words(label)
	else
		print ".It Cm " (label ~ / [^a-z]/ && sub(/ /, " Ar ", label) ? label : label)
}

# Print the help from line ${i} to the next usage line, or to the program's exit status. Returns the line at which it stopped.
function body(i, is_program,    has_options)
{
	for (; i <= lines && help[i] !~ /^Usage: / && !(is_program && help[i] ~ /^Exit status/); i++) {
		if (is_program && help[i] ~ /^  -/ && !has_options++) {
			end_list()
			print ".Sh OPTIONS"
		}
		if (help[i] ~ /^(  [^ ]|      --)/) {
			item(help[i])
		} else if (help[i] == "") {
			paragraph()
			after_blank = 1
		} else {
			if (listing && help[i] !~ /^ /) {
				end_list()
				after_blank = 1
			}
			add_text(help[i])
		}
	}
	end_list()
	after_blank = 0
	return i
}

# Print the usage lines and the description of the subcommand whose help starts at line ${i}.
function subcommand(i,    word, first)
{
	split(help[i], word, " ")
	print ".Ss " word[3]
	for (first = i; i == first || help[i] ~ /^ /; i++)
		print (i == first ? "" : ".br\n") ".Li " substr(help[i], length("Usage: ") + 1)
	after_blank = 1
	return body(i, 0)
}

function sections(    i)
{
	synopsis(help[1])
	print ".Sh DESCRIPTION"
	for (i = body(help[2] == "" ? 3 : 2, 1); i <= lines && help[i] !~ /^Usage: /; i++)
		statuses = statuses " " help[i]
	if (i <= lines)
		print ".Sh SUBCOMMANDS"
	while (i <= lines)
		i = subcommand(i)
}

# Examples may precede the usage line; the page has its own.
NR == FNR && !lines && !/^[Uu]sage/ { next }
NR == FNR { help[++lines] = $0; next }
$0 == "@HELP@" { sections(); next }
$0 == ".Sh EXAMPLES" && statuses != "" { exit_status(statuses); filled = 1 }
{ print }
END { exit !filled }
