#!/bin/busybox sh
# shellcheck shell=dash
# The guest's only task: mount the disk of each lane, and run a server and a client on it until the power fails.
# The kernel's command line sets LANES (names separated by commas), FIRST (for the client) and WRITEBACK_CS.
set -eu

/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t devtmpfs dev /dev
for module in /modules/*; do
	insmod "$module" || true # some need a CPU feature that is not emulated
done
echo "$WRITEBACK_CS" >/proc/sys/vm/dirty_expire_centisecs
echo "$WRITEBACK_CS" >/proc/sys/vm/dirty_writeback_centisecs
export DMONITOR_NO_SPIN=1

# serve LANE: the part of LANE after the hyphen is a mode of --sync, or "control".
serve()
{
	local mode="${1#*-}" preload=
	if [ "$mode" = control ]; then
		mode=full preload=/no_sync.so
	fi
	LD_PRELOAD=$preload monitor_server --bind "ipc:///$1.socket" --journal "/$1/journal" --sync "$mode" --max-sessions 10 || true
	echo "@$1 refused 0 0 ."
}

set -- /dev/vd?
for lane in $(echo "$LANES" | tr , ' '); do
	mkdir "/$lane"
	mount -t "${lane%-*}" "$1" "/$lane"
	shift
	serve "$lane" &
	client "$lane" "ipc:///$lane.socket" "$FIRST" &
done
wait
