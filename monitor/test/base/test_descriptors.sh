#!/bin/sh
# test_descriptors.sh BUILD: the programs where there are few file descriptors, where standard
# output or error is closed, full, or read by nobody, and where SIGCHLD is ignored.
# shellcheck disable=SC3045 # both dash and bash know hard and soft limits
set -u

build=$1
. "$(dirname "$0")/../support/check.sh"
any='tcp://127.0.0.1:*'
printf '[suite]\nrepetitions = 1\n[scenario few]\nitems = 20\n' >"$folder/few.ini"

# within SOFT HARD COMMAND...: the command, where a process may have so many descriptors.
within()
{
	soft=$1 hard=$2
	shift 2
	(ulimit -Sn "$soft" && ulimit -Hn "$hard" && "$@")
}

# serves TEXT ARGUMENTS...: a server starts, says something with TEXT in it, and ends as it is asked to.
serves()
{
	text=$1
	shift
	: >"$folder/said"
	"$build/monitor_server" --bind "$any" "$@" >"$folder/said" 2>&1 &
	server=$!
	until grep -q '^listening' "$folder/said"; do kill -0 $server || break; done
	cat "$folder/said"
	kill $server && wait $server && grep -qF -e "$text" "$folder/said"
}

# refuses TEXT ARGUMENTS...: it does not start, and says TEXT.
refuses()
{
	text=$1
	shift
	timeout 20 "$build/monitor_server" --bind "$any" "$@" >"$folder/said" 2>&1
	status=$?
	cat "$folder/said"
	[ $status -eq 1 ] && grep -qF -e "$text" "$folder/said"
}

if [ "$(ulimit -Hn)" != unlimited ] && [ "$(ulimit -Hn)" -lt 4096 ]; then
	echo "skipped: limits of file descriptors: this process may not have 4096 itself"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

check "fewer clients, and it says so" within 1024 4096 serves \
	"serving at most 3072 clients instead of 10000 because the process is limited to 4096 file descriptors (ulimit -n, LimitNOFILE=)"
for limit in 1024 256 64; do
	check "it serves with $limit descriptors" within $limit $limit serves "the process is limited to $limit file"
done
check "with so few it does not start" within 32 32 refuses "too low for even one client; raise the limit (ulimit -n"
check "a number that was asked for is kept" within 64 64 serves listening --max-sessions 21
check "or refused, with one that can be had" within 64 64 refuses \
	"22 connections need 65 file descriptors, but the process limit is 64; raise the limit (ulimit -n, LimitNOFILE=), or lower --max-sessions to 21" \
	--max-sessions 22
check "so are connections" within 1000 1000 refuses "or lower --max-connections to 744" --max-connections 745
check "the greatest that is named can be had" within 1000 1000 serves listening --max-connections 744

# quiet COMMAND...: it succeeds, and nothing is said of descriptors, which suffice.
quiet()
{
	timeout 60 "$@" >"$folder/said" 2>&1
	status=$?
	cat "$folder/said"
	[ $status -eq 0 ] && ! grep -q descriptors "$folder/said"
}

for limits in "1024 4096" "48 64"; do
	# shellcheck disable=SC2086 # two numbers
	{
		check "the demo runs within $limits" within $limits quiet \
			"$build/producer_consumer" --items 2 --produce-time 0 --consume-time 0
		check "so does the harness" within $limits quiet "$build/performance_test" run --no-plots \
			--progress never -o "$folder/results" "$folder/few.ini"
	}
done
check "the soft limit is no obstacle for many workers" within 32 256 quiet "$build/producer_consumer" \
	--producers 30 --consumers 30 --items 1 --produce-time 0 --consume-time 0

# too_many: the demo says what to do.
too_many()
{
	timeout 60 "$build/producer_consumer" --producers 30 --consumers 30 >"$folder/said" 2>&1
	status=$?
	cat "$folder/said"
	[ $status -eq 1 ] && grep -q "raise the limit (ulimit -n) or use fewer workers" "$folder/said"
}
check "too many workers are refused" within 64 64 too_many

client()
{
	timeout 20 "$build/producer_consumer" --server "$1" --items 2 --produce-time 0 --consume-time 0
}

# unheard HOW: a server that nobody can hear saying where it listens serves all the same, and says on
# standard error what is wrong.
unheard()
{
	endpoint="ipc://$folder/deaf"
	: >"$folder/said"
	case $1 in
	closed) "$build/monitor_server" --bind "$endpoint" >&- 2>"$folder/said" & ;;
	full) "$build/monitor_server" --bind "$endpoint" >/dev/full 2>"$folder/said" & ;;
	unread)
		mkfifo "$folder/pipe"
		{
			until [ -e "$folder/gone" ]; do :; done
			exec "$build/monitor_server" --bind "$endpoint"
		} >"$folder/pipe" 2>"$folder/said" &
		: <"$folder/pipe"
		: >"$folder/gone"
		;;
	esac
	server=$!
	until grep -q "^listening $endpoint" "$folder/said"; do kill -0 $server || break; done
	cat "$folder/said"
	client "$endpoint"
	served=$?
	kill $server && wait $server && [ $served -eq 0 ] &&
		grep -q "stdout: .*; continuing to serve" "$folder/said"
}
check "standard output closed" unheard closed
check "standard output full" unheard full
check "who read standard output has gone" unheard unread

# Nothing that is opened later may become one of the standard three.
closed()
{
	"$build/monitor_server" --bind "ipc://$folder/closed" <&- >&- 2>&- &
	server=$!
	until [ -S "$folder/closed" ]; do kill -0 $server || return 1; done
	ls -l "/proc/$server/fd"
	client "ipc://$folder/closed"
	served=$?
	for number in 0 1 2; do
		[ "$(readlink "/proc/$server/fd/$number")" = /dev/null ] || served=1
	done
	kill $server && wait $server && [ $served -eq 0 ]
}
check "the standard three closed" closed
check "the harness without standard input and error" sh -c \
	"timeout 20 '$build/performance_test' run --no-plots --progress never -o '$folder/closed-results' '$folder/few.ini' <&- 2>&-"

# childless COMMAND...: who has started it ignores that children end, and so does it unless it sees to that.
childless()
{
	timeout 60 sh -c 'trap "" CHLD; exec "$@"' childless "$@"
}
check "the demo where SIGCHLD is ignored" childless \
	"$build/producer_consumer" --items 2 --produce-time 0 --consume-time 0
check "the harness, too" childless "$build/performance_test" run --no-plots --progress never \
	-o "$folder/childless-results" "$folder/few.ini"
check "and a classic" childless "$build/classics/countdown_latch"

# full PROGRAM...: what could not be printed is no success.
full()
{
	timeout 20 "$@" >/dev/full 2>"$folder/said"
	status=$?
	cat "$folder/said"
	[ $status -ne 0 ] && grep -q "stdout: No space left on device" "$folder/said"
}
for program in monitor_server monitor_check dmonitor; do
	check "$program --help on a full disk" full "$build/$program" --help
	check "$program --version on a full disk" full "$build/$program" --version
done

finish
