#!/bin/sh
# test_server.sh BUILD: the program monitor_server: its command line, its endpoints, its end.
set -u

server=$1/monitor_server
. "$(dirname "$0")/../support/check.sh"

# says STATUS TEXT ARGUMENTS...: the server exits so, and says something with TEXT in it.
says()
{
	status=$1 text=$2
	shift 2
	timeout 20 "$server" "$@" >"$folder/out" 2>&1
	got=$?
	cat "$folder/out"
	[ $got -eq "$status" ] && grep -qF -e "$text" "$folder/out"
}

# start ARGUMENTS...: start a server, and wait until it listens.
start()
{
	: >"$folder/listening"
	"$server" "$@" >"$folder/listening" &
	pid=$!
	pids="$pids $pid"
	until grep -q listening "$folder/listening"; do kill -0 $pid || return 1; done
}

# ends SIGNAL: the server started last ends by it with status 0.
ends()
{
	kill -"$1" $pid
	wait $pid
}

check "--help suffices and exits 0" says 0 "--lease-ms N" --help
check "--version" says 0 "protocol 2" --version
check "an unknown option" says 2 "--help" --nonsense
check "an option without its value" says 2 "--help" --bind
check "a number that is none" says 2 "--lease-ms must be an integer from 200 to 3600000, not \"5s\"" --lease-ms 5s
check "a tenure that is none, but not none" says 2 "must be an integer from 0 to 1000000 or \"none\"" --tenure-us never
check "a number out of range" says 2 "must be an integer from 200" --lease-ms 199
check "--standby needs a journal" says 2 "--standby needs the active server's --journal" --standby
for option in --sync=process --outage-ms=5 --restart-grace-ms=100; do
	check "$option in memory draws a warning" says 1 "warning: ${option%=*} has no effect" "$option" --in-memory --bind nonsense
	check "$option also among other such options" says 1 "warning: ${option%=*} has no effect" \
		--in-memory --sync=process --outage-ms=5 --restart-grace-ms=100 --bind nonsense
done
for option in --journal --record --state; do
	check "an empty $option" says 2 "$option must be the name of a file" $option ''
done
check "an empty --metrics" says 1 "warning: --metrics has no effect with an empty file name" --metrics '' --bind nonsense
check "a repeated --journal" says 1 "warning: only the last --journal has an effect" \
	--journal "$folder/first" --journal "$folder/last" --bind nonsense
check "an operand" says 2 "unexpected argument \"x\"" x
check "an endpoint that is none" says 1 "cannot listen on nonsense: invalid endpoint" --bind nonsense
check "a port that is none" says 1 "the port must be a number from 0 to 65535" --bind tcp://localhost:99999
echo precious >"$folder/file"
check "a file in the place of a socket" says 1 "exists and is not a socket" --bind "ipc://$folder/file"
check "is kept" grep -q precious "$folder/file"

# raises: with a low soft limit the server raises it to what it needs.
raises()
{
	ulimit -S -n 256 && start --max-connections 500 --bind 'tcp://127.0.0.1:*' &&
		[ "$(awk '/^Max open files/ { print $4 }' /proc/$pid/limits)" -ge 756 ]
}
check "the soft limit is raised" raises
check "and no harm is done" ends TERM
check "each limit is told by --help" sh -c "for o in sessions monitors conditions clients places ids connections refused unread-kib; do
	'$server' --help | grep -q -- \"--max-\$o N\" || exit 1; done"

# documented: the manual's tables match the help, and have a row for each option in it.
documented()
{
	root=$(dirname "$0")/../../..
	"$server" --help >"$folder/help"
	for table in options request-limits connection-limits; do
		sed -n "/^<!-- $table -->/,/^<!-- end of $table -->/{/^<!--/!p}" "$root/docs/operating.md" >"$folder/$table.md"
		awk -v table=$table -f "$root/docs/man/table.awk" "$folder/help" | diff "$folder/$table.md" - || return 1
	done
	[ "$(cat "$folder"/*.md | grep -c '^| .--[a-z]')" -eq "$(grep -c '^  --' "$folder/help")" ]
}
check "the option tables in docs/operating.md are current (make docs)" documented

check "two endpoints, and a port of the system's choice" start --bind 'tcp://127.0.0.1:*' --bind "ipc://$folder/socket"
check "each is told with its port" grep -qE '^listening tcp://127.0.0.1:[0-9]+$' "$folder/listening"
endpoint=$(sed -n 's/^listening \(tcp.*\)/\1/p' "$folder/listening")
check "a port that is taken" says 1 "Address already in use" --bind "$endpoint"
check "an ipc path that is taken stays its owner's" says 1 "Address already in use" --bind "ipc://$folder/socket"
check "so it does when named from where one is" says 1 "Address already in use" \
	--bind "ipc://$(realpath --relative-to=. "$folder/socket")"
check "SIGTERM ends it" ends TERM
check "a socket file left over is no obstacle" start --bind "ipc://$folder/socket"
check "SIGINT ends it" ends INT

finish
