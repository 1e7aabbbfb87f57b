#!/bin/sh
# dmonitor placeholder
# pip installs this script in place of a program that it cannot build. It runs the next program of that name.
# It uses only the shell's built-in commands, because PATH may have no others.

# Execute $1 unless it is missing or another placeholder. A wrapper script, such as a pyenv shim, may run this script again, so
# DMONITOR_WRAPPERS lists the scripts already tried, to prevent a loop.
run_if_real()
{
	program=$1
	shift
	[ -f "$program" ] && [ -x "$program" ] || return
	first='' second=''
	{ read -r first && read -r second; } 2>/dev/null <"$program"
	[ "$second" != "# dmonitor placeholder" ] || return
	case ${DMONITOR_WRAPPERS:-}: in *":$program:"*) return ;; esac
	case $first in
	'#!'*) export DMONITOR_WRAPPERS="${DMONITOR_WRAPPERS:-}:$program" ;;
	*) unset DMONITOR_WRAPPERS ;;
	esac
	[ ! -t 2 ] || printf '%s\n' >&2 "@NAME@: pip could not build this program; running $program"
	exec "$program" "$@"
}

remaining=$PATH:
while [ -n "$remaining" ]; do
	directory=${remaining%%:*} remaining=${remaining#*:}
	run_if_real "${directory:-.}/@NAME@" "$@"
done
printf '%s\n' >&2 "@NAME@: pip could not build this program, and PATH has no other. @OBSTACLE@"
exit 127
