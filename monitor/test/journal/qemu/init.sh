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

# serve LANE: the part of LANE after the hyphen is a mode of --sync, "default" for the default journal, or "control".
serve()
{
	local options="--journal /$1/journal --sync ${1#*-}" preload=
	case $1 in
	*-control) options="--journal /$1/journal" preload=/no_sync.so ;;
	*-default) options= ;;
	esac
	# shellcheck disable=SC2086 # word splitting is intended
	XDG_STATE_HOME=/$1/state LD_PRELOAD=$preload monitor_server --bind "ipc:///$1.socket" $options --max-sessions 10 || true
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
