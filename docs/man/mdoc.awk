# mdoc.awk: formats text as mdoc, for help.awk and header.awk.
#
# These scripts use awk so that the man pages add no build dependency.

# Escape the characters that roff would interpret, and set argument names, written as ${name}, in italics.
function plain(text)
{
	gsub(/\\/, "\\e", text)
	gsub(/`/, "\\(ga", text)
	gsub(/'/, "\\(aq", text)
	gsub(/\^/, "\\(ha", text)
	gsub(/~/, "\\(ti", text)
	gsub(/--/, "\\-\\-", text)
	while (match(text, /\$\{[a-z_]+\}/))
		text = substr(text, 1, RSTART - 1) "\\fI" substr(text, RSTART + 2, RLENGTH - 3) "\\fP" \
			substr(text, RSTART + RLENGTH)
	return text
}

# Append a line to the current paragraph, which paragraph() prints. Callers set ${after_blank} to request a paragraph break before
# it; ${begun} records that text has been printed.
function add_text(line)
{
	sub(/^ +/, "", line)
	buffered = buffered (buffered == "" ? "" : " ") line
}

# Print the buffered paragraph with one sentence per line, for even spacing. \% keeps names from being hyphenated.
function paragraph(    word, count, i, text)
{
	if (buffered == "")
		return
	count = split(plain(buffered), word, " ")
	for (i = 1; i <= count; i++)
		text = text (word[i] ~ /_|[A-Z][A-Z]|^[.]/ ? "\\%" : "") word[i] \
			(i == count || word[i] ~ /[A-Za-z0-9)"][.]$/ ? "\n" : " ")
	printf "%s%s", after_blank ? ".Pp\n" : "", text
	buffered = ""
	after_blank = 0
	begun = 1
}
