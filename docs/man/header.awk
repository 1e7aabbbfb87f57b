# header.awk: generate a man page from a C header's declarations and comments. The first comment says
# what the page is about; each further one explains the types, functions and macros that follow without a blank line, or
# starts a subsection. Names that end with _ are private, and are omitted.
#
#     awk -v page=NAME -v date=DATE -v also="PAGE.SECTION..." -f mdoc.awk -f header.awk HEADER [FILE]...
#
# The example is the first C program in the FILEs, which are Markdown, that includes the header.

function trim(text)
{
	gsub(/^[ \t\n]+|[ \t\n]+$/, "", text)
	return text
}

# Close the open lists down to ${depth}. The outer list has labels such as "Errors", and the inner one the error codes.
function end_lists(depth)
{
	paragraph()
	for (; listed > depth; listed--)
		print ".El"
}

function item(depth, head, width)
{
	end_lists(depth)
	if (!listed && begun)
		print ".Pp"
	if (listed < depth)
		print ".Bl -tag -width " width " -compact"
	listed = depth
	after_blank = 0
	print ".It " plain(head)
}

# Format a comment. Two or more spaces separate a label from its description, which continues on lines indented to ${column}. A
# description, or an indented block without a label, may contain another such list.
function layout(text,    line, count, i, indent, column, inner, from)
{
	count = split(text, line, "\n")
	for (i = 1; i <= count; i++) {
		if (line[i] == "") {
			paragraph()
			after_blank = 1
			continue
		}
		match(line[i], /^ */)
		indent = RLENGTH
		if (indent == 0 && match(line[i], /^[A-Z][a-z]+  +/)) {
			indent = column = RLENGTH
			inner = 2
			item(1, trim(substr(line[i], 1, column)), "Blocks")
		} else if (!column && indent > 0) {
			column = indent
			inner = 1
		} else if (column && indent < column) {
			end_lists(0)
			after_blank = 1
			column = 0
		}
		line[i] = substr(line[i], indent + 1)
		if (column && indent == column) {
			from = match(line[i], /[^ ]  +[^ ]/) ? RSTART + RLENGTH - 1 : 1
			if (from > 1)
				item(inner, trim(substr(line[i], 1, from - 1)), "ECONNABORTED")
			else if (listed == inner)
				end_lists(inner - 1)
			line[i] = substr(line[i], from)
		}
		add_text(line[i])
	}
	end_lists(0)
	after_blank = 0
}

# Store the functions that ${code} declares in kind[], name[] and arguments[], and return their number.
function functions(code,    part, count, i, found)
{
	gsub(/\/\*[^*]*\*\/|__attribute__[^;]*/, "", code)
	gsub(/[ \t\n]+/, " ", code)
	count = split(code, part, ";")
	for (i = 1; i <= count; i++) {
		if (!sub(/^.*DMONITOR_API /, "", part[i]) || !match(part[i], /[A-Za-z0-9_]+\(/))
			continue
		if (substr(part[i], RSTART + RLENGTH - 2, 1) == "_")
			continue
		kind[++found] = trim(substr(part[i], 1, RSTART - 1))
		name[found] = substr(part[i], RSTART, RLENGTH - 1)
		arguments[found] = substr(part[i], RSTART + RLENGTH)
		sub(/\) *$/, "", arguments[found])
	}
	if (!found && match(code, /#define [A-Z0-9_]*[A-Z0-9]\([^)]*\)/)) {
		part[1] = substr(code, RSTART + 8, RLENGTH - 9)
		kind[++found] = ""
		name[found] = substr(part[1], 1, index(part[1], "(") - 1)
		arguments[found] = substr(part[1], index(part[1], "(") + 1)
	}
	return found
}

function synopsis(    i, j, k, found, count, argument)
{
	print ".Sh SYNOPSIS\n.In " header
	for (i = 2; i <= items; i++) {
		found = comment[i] == "" ? 0 : functions(code[i])
		for (j = 1; j <= found; j++) {
			print (kind[j] == "" ? "" : ".Ft " kind[j] "\n") ".Fo " name[j]
			count = split(arguments[j], argument, /, */)
			for (k = 1; k <= count; k++)
				print ".Fa \"" argument[k] "\""
			print ".Fc"
		}
	}
}

# List the members of an enum or struct, or several typedefs, each with its preceding or trailing comment.
function members(code, separator,    at, before, text, part, count, i, pending)
{
	sub(/}[^}]*$/, "", code)
	while (code != "") {
		at = index(code, "/*")
		before = at ? substr(code, 1, at - 1) : code
		code = at ? substr(code, at) : ""
		count = split(before, part, separator)
		for (i = 1; i <= count; i++) {
			if (trim(part[i]) !~ /[A-Za-z]/)
				continue
			sub(/^[ \n]*typedef .* /, "", part[i])
			item(1, trim(part[i]), "Blocks")
			add_text(pending)
			pending = ""
		}
		at = index(code, "*/")
		text = substr(code, 3, at - 3)
		code = at ? substr(code, at + 2) : ""
		gsub(/[ \t]*\n[ \t]*\*?[ \t]*/, " ", text)
		if (before ~ /[^ \t\n][^\n]*$/)
			add_text(trim(text))
		else
			pending = trim(text)
	}
	end_lists(0)
}

function describe(comment, code,    found, i, heading, names)
{
	if (code == "" && match(comment, /^[^:.]*: /)) { # a comment such as "The semaphore: ..." starts a subsection
		begun = 0
		print ".Ss " substr(comment, 1, RLENGTH - 2)
		comment = substr(comment, RLENGTH + 1)
		layout(toupper(substr(comment, 1, 1)) substr(comment, 2))
		return
	}
	found = comment == "" ? 0 : functions(code)
	for (i = 1; i <= found; i++) {
		names = arguments[i]
		gsub(/[^,]*[ *]/, " ", names) # remove the argument types
		heading = heading (i > 1 ? ", " : "") name[i] "(" trim(names) ")"
	}
	if (found) {
		begun = 0
		print ".Ss " heading
		while (match(comment, /^[a-z_]+\([^)]*\)[,:][ \n]*/)) # this prototype repeats the heading
			comment = substr(comment, RLENGTH + 1)
		layout(comment)
	} else if (code ~ /^typedef/) {
		members(code, ";")
	} else if (code ~ /^enum [{]/) { # constants, which need no heading
		members(substr(code, 7), ",")
	} else if (code ~ /^(enum|struct)/) {
		heading = trim(substr(code, 1, index(code, "{") - 1))
		begun = 0
		print ".Ss " heading
		layout(comment)
		members(substr(code, index(code, "{") + 1), heading ~ /^enum/ ? "," : ";")
	}
}

# Read the header: collect each unindented comment and the code below it.
FNR == NR {
	if (FNR == 1) {
		header = FILENAME
		sub(/.*\//, "", header)
	}
	if (!inside && /^\/\*/) {
		inside = 1
		items++
		sub(/^\/\*+ ?/, "")
	}
	if (inside) {
		inside = !sub(/ *\*\/$/, "")
		sub(/^ \* ?/, "")
		if (comment[items] $0 != "")
			comment[items] = comment[items] $0 "\n"
	} else if ($0 == "") {
		items += code[items] != ""
	} else {
		code[items] = code[items] $0 "\n"
	}
	next
}

/^```c$/ { reading = example == ""; program = ""; next }
/^```$/ && reading { reading = 0; if (index(program, "#include <" header ">")) example = program }
reading { gsub(/\t/, "    "); program = program $0 "\n" }

END {
	about = comment[1]
	sub(/^[^ ]*: /, "", about)
	rest = substr(about, index(about, "\n\n") + 2)
	about = substr(about, 1, index(about, "\n\n") - 1)
	sub(/[.]$/, "", about)
	print ".Dd " date "\n.Dt " toupper(page) " 3\n.Os"
	print ".Sh NAME\n.Nm " page "\n.Nd " plain(about)
	synopsis()
	print ".Sh DESCRIPTION"
	layout(rest)
	for (i = 2; i <= items; i++)
		describe(comment[i], code[i])
	if (example != "")
		print ".Sh EXAMPLES\n.Bd -literal\n" plain(example) ".Ed"
	print ".Sh SEE ALSO"
	count = split(also, others, " ")
	for (i = 1; i <= count; i++)
		if (others[i] != page ".3")
			links = links (links == "" ? "" : " ,\n") ".Xr " substr(others[i], 1, length(others[i]) - 2) \
				" " substr(others[i], length(others[i]))
	print links
}
