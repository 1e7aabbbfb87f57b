#!/bin/sh
# check.sh FOLDER: let Spin look at every state of monitor.pml, in some sizes, and of the other models; and show that the
# models are sharp: each mutant must be caught, and each thing that should happen must be found to happen. The
# checkers are built in FOLDER. One line for each; ends with "N passed, N failed".
set -u

models=$(cd "$(dirname "$0")" && pwd)
model=$models/monitor.pml
mkdir -p "$1" && cd "$1" || exit 1
# Storing whole state vectors halves the search time, for a quarter more memory.
safety="-DSAFETY -DNOCOMP -DSFH"
# tcc compiles a checker in 0.1 s. gcc -O1 needs 10 s, and halves the search time, so it gets only the longest searches.
quick=$(command -v tcc || echo gcc)
# Checking array bounds without a call saves a fifth of the search time.
inline_bounds='s/\(define Index(x, y)\)\t\(Boundcheck.*\)/\1 ((unsigned)(x) < (y) ? (x) : \2)/'
passed=0
failed=0

# checker FLAGS COMPILER: build ./pan.
checker()
{
	rm -f pan pan.* ./*.trail
	: >report
	# shellcheck disable=SC2086
	spin -a $1 "$model" >build.log 2>&1 && sed -i "$inline_bounds" pan.c &&
		$2 -w -DMEMLIM=6000 -o pan pan.c >>build.log 2>&1 && return
	cat build.log
	return 1
}

judge()
{
	if [ "$1" -eq 0 ]; then
		passed=$((passed + 1)) verdict=ok
	else
		failed=$((failed + 1)) verdict=FAILED
	fi
}

# A figure of Spin's report.
figure()
{
	sed -n "s/$1.*/\\1/p" report | head -n 1
}

# complete WHAT FLAGS COMPILER RUN-FLAGS: all states, and no error in any. A search that was cut short, by
# its depth or by memory, has not seen all.
complete()
{
	checker "$2" "$3" && GLIBC_TUNABLES=glibc.malloc.hugetlb=1 ./pan -m1000000 $4 >report 2>&1
	grep -q 'errors: 0$' report && ! grep -qE 'max search depth|out of memory|reached -DMEMLIM|truncated' report
	judge $?
	printf '%-6s %-46s %10s states, depth %3s, %5s s, %4s MB, errors: %s\n' $verdict "$1" \
		"$(figure '^ *\([0-9]*\) states, stored')" "$(figure '.*depth reached \([0-9]*\)')" \
		"$(figure '.*elapsed time \([0-9]*\)')" "$(figure '^ *\([0-9]*\)[0-9.]*.total actual')" \
		"$(figure '.*errors: \([0-9]*\)')"
	[ $verdict = ok ] || cat report
}

# found NAME: with this defined, an assertion fails somewhere, or somebody waits for ever.
found()
{
	checker "-DREQUESTS=2 -DFAULTS=2 -D$1" "$quick -DSAFETY" && ./pan -m1000000 >report 2>&1
	grep -qE 'assertion violated|invalid end state \(at' report
	judge $?
	printf '%-6s %-46s in %s steps\n' $verdict "$1" "$(figure '.*(at depth \([0-9]*\)')"
	[ $verdict = ok ] || tail -n 20 report
}

# Each mutant of the model, and each rare case, is found.
sharp()
{
	for name in $(grep -oE '\b(MUTANT|REACH)_[A-Z_]+' "$model" | grep -vE '_$' | sort -u); do
		found "$name"
	done
}

complete "2 clients, 2 faults, no endless run" "-DCLIENTS=2" "$quick -DNP -DSFH" "-l"
complete "3 clients, 1 fault, no endless run" "-DFAULTS=1" "gcc -O1 -DNP -DSFH" "-l"
complete "2 clients, 3 requests, tokens counted" "-DCLIENTS=2 -DREQUESTS=3 -DTOKENS_ARE_COUNTED" "$quick $safety" ""
complete "3 clients, no fault, 3 requests" "-DFAULTS=0 -DREQUESTS=3" "$quick $safety" ""
complete "3 clients, 2 conditions, 1 death, 2 faults" "" "gcc -O1 $safety" "-w25"
complete "lease rule: 3 clients, 1 death, 1 fault" "-DLEASE_RULE -DFAULTS=1" "$quick $safety" ""
complete "lease rule: 2 clients, no endless run" "-DLEASE_RULE -DCLIENTS=2" "$quick -DNP -DSFH" "-l"
sharp
model=$models/lending.pml
complete "loans of 2 monitors to 2 clients, 1 cut" "-DUSES=3" "$quick $safety" ""
sharp
model=$models/loan.pml
complete "a loan's word, 6 uses" "-DUSES=6" "$quick $safety" ""
sharp
model=$models/ring.pml
complete "a ring's token, with a seizure" "" "$quick $safety" ""
complete "a ring's token, with an expired lease" "-DEXPIRES" "$quick $safety" ""
sharp
model=$models/turns.pml
complete "turns of 4 clients, capacity 1" "-DCAPACITY=1" "$quick $safety" ""
complete "turns of 4 clients, capacity 2" "" "$quick $safety" ""
sharp
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
