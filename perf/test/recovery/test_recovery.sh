#!/bin/sh
# test_recovery.sh BUILD: dmonitor keeps its guarantees in each crash recovery workload. The
# recovery time itself is not tested.
set -u

harness=$1/performance_test
# shellcheck source=../../../monitor/test/support/check.sh
. "$(dirname "$0")/../../../monitor/test/support/check.sh"

scenario()
{
	printf '%s\n' '[suite]' 'repetitions = 1' '[defaults]' 'kills = 1' '[scenario a]' "$@" >"$folder/a.ini"
}

# passes RUNS SETTING...: exactly RUNS runs are supported, succeed, and meet their expectations.
passes()
{
	runs=$1
	shift
	scenario "$@"
	"$harness" run --no-plots -o "$folder/out" "$folder/a.ini" >"$folder/answer"
	cat "$folder/answer"
	grep -q "^PASS  $runs of $runs run" "$folder/answer"
}

# Print an entry of /dev/shm that the harness's processes have mapped, or fail.
segment()
{
	grep -lsF "$folder/a.ini" /proc/[0-9]*/cmdline | sed 's/cmdline$/maps/' | xargs -r cat 2>/dev/null |
		grep -m1 -o '/dev/shm/[^/ ]*'
}

# Send SIGTERM during an attempt with pthreads.
cleans_up()
{
	scenario 'engine = local' 'workload = killed_signalled' 'kills = 1000'
	"$harness" run --no-plots -o "$folder/out" "$folder/a.ini" &
	pids=$!
	until entry=$(segment) && [ -e "$entry" ]; do kill -0 "$pids" && sleep 0.05 || return 1; done
	kill "$pids"
	wait "$pids"
	[ $? -eq 143 ] && [ ! -e "$entry" ]
}

kills='workload = killed_holder, killed_queued, killed_waiter, killed_listener, killed_signalled'
recovers='expect = faults_kill >= 1, kills_stuck <= 0, signals_lost <= 0'

check "the survivor continues, and no signal is lost" passes 10 "$kills" 'transport = tcp, ipc' 'exit = confirmed' "$recovers"
# The harness fails such a run if the lease is cut short, or if the late exit is not refused.
check "a stopped holder keeps its lease, and no more" passes 2 'workload = stopped_holder' 'transport = tcp, ipc' \
	'exit = confirmed' 'lease = 1 s' 'expect = faults_freeze >= 1, kills_stuck <= 0'
check "a robust mutex recovers" passes 2 'engine = local' 'workload = killed_holder, killed_queued' "$recovers"
check "a pthread waiter takes its signal along" passes 1 'engine = local' 'workload = killed_signalled' 'expect = signals_lost >= 1'
check "a lock without conditions has no waiter to kill" passes 2 'engine = sysv' "$kills"
check "an interrupted run removes its shared memory" cleans_up
pids=
finish
