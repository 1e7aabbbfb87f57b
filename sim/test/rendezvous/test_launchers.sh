#!/bin/sh
# test_launchers.sh BUILD: what docs/launching.md says is typed, with mpirun, ssh and GNU parallel. The hosts b and c are
# this machine. ssh reaches them through a pipe to an sshd of the test's own, which therefore listens nowhere.
set -u

build=$(realpath "$1")
. "$(dirname "$0")/../../../monitor/test/support/check.sh"
skipped=0

# The first block of ${1} below the heading ${2}.
block()
{
	awk -v kind="\`\`\`$1" -v heading="## $2" '$0 == heading { here = 1; next } here && $0 == kind { on = 1; next }
		on && $0 == "```" { exit } on' docs/launching.md
}

mkdir "${folder:?}/bin" || exit 1
block sh "A worker that takes its role from its rank" >"$folder/bin/worker"
block c "A program of your own" >"$folder/pieces.c"
check "the page's program compiles without a warning" cc -Wall -Wextra -Werror -Imonitor -o "$folder/bin/pieces" \
	"$folder/pieces.c" -L"$build" -ldmonitor -Wl,-rpath,"$build"

# No setting of this user's is read, and nothing is written where they are.
for key in host user; do ssh-keygen -q -t ed25519 -N '' -f "$folder/$key"; done
# Each host has a TMPDIR of its own: Open MPI's daemons fail if two make the same folder at once.
for host in b c; do
	mkdir "$folder/$host"
	cat >"$folder/$host/sshd_config" <<-END
		HostKey $folder/host
		AuthorizedKeysFile $folder/user.pub
		PidFile none
		StrictModes no
		UsePAM no
		PermitUserRC no
		SetEnv HOME=$folder TMPDIR=$folder/$host PATH=$folder/bin:$build:$PATH
	END
done
cat >"$folder/ssh_config" <<-END
	ProxyCommand $(PATH=$PATH:/usr/sbin command -v sshd) -i -f $folder/%h/sshd_config -E $folder/sshd.log
	IdentityFile $folder/user
	IdentityAgent none
	BatchMode yes
	StrictHostKeyChecking no
	UserKnownHostsFile /dev/null
	GlobalKnownHostsFile /dev/null
	LogLevel ERROR
END
printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$folder/ssh_config" >"$folder/bin/ssh"
chmod +x "$folder/bin/worker" "$folder/bin/ssh"
export PATH="$folder/bin:$build:$PATH" PARALLEL_HOME="$folder"
# Open MPI's own messages stay on this machine, too. It wants to be asked twice by root.
export OMPI_MCA_oob_tcp_if_include=lo OMPI_MCA_btl=self OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1
# Root's sshd wants this folder, which is there where the system has started one.
made=
[ "$(id -u)" != 0 ] || [ -d /run/sshd ] || { mkdir /run/sshd && made=/run/sshd; }

# typed HEADING SERVER: the page's command, for that server.
typed()
{
	block sh "$1" | sed "s|tcp://10.0.0.1:5555|$2|g" >"$folder/typed"
	[ -s "$folder/typed" ] && timeout 30 sh "$folder/typed"
}

# demo HEADING: the demo with the workers that the page's command starts.
demo()
{
	: >"$folder/organiser"
	timeout 30 producer_consumer --gather --producers 2 --consumers 2 --produce-time 0 --consume-time 0 \
		>"$folder/organiser" 2>&1 &
	pids=$!
	until grep -q "role consumer" "$folder/organiser"; do kill -0 "$pids" || return 1; done
	typed "$1" "$(sed -n 's/.*--join \([^ ]*\) --role consumer/\1/p' "$folder/organiser")"
	wait "$pids"
	status=$?
	pids=
	cat "$folder/organiser"
	return $status
}

# all_pieces: each is done once, by whichever rank.
all_pieces()
{
	: >"$folder/server"
	monitor_server --bind 'tcp://127.0.0.1:*' >"$folder/server" &
	pids=$!
	until grep -q listening "$folder/server"; do kill -0 "$pids" || return 1; done
	typed "A program of your own" "$(sed 's/listening //' "$folder/server")" >"$folder/said"
	kill "$pids"
	wait "$pids"
	pids=
	cat "$folder/said"
	seq 20 >"$folder/wanted"
	sed -n 's/^rank [0-3] does piece //p' "$folder/said" | sort -n | diff "$folder/wanted" -
}

if ! ssh b true >"$folder/log" 2>&1; then
	echo "skipped: mpirun, ssh and GNU parallel: no sshd lets this user in ($(tail -n 1 "$folder/log"))"
	skipped=4
else
	check "ssh starts the demo's workers" demo ssh
	if mpirun --version 2>/dev/null | grep -q 'Open MPI'; then
		check "mpirun starts them" demo mpirun
		check "mpirun starts a program of one's own" all_pieces
	else
		echo "skipped: mpirun (package openmpi-bin)"
		skipped=2
	fi
	if parallel --version 2>/dev/null | grep -q 'GNU parallel'; then
		check "GNU parallel starts them" demo "GNU parallel"
	else
		echo "skipped: GNU parallel (package parallel)"
		skipped=$((skipped + 1))
	fi
fi
[ -z "$made" ] || rmdir "$made"

finish | sed "s/\$/, $skipped skipped/"
[ "$failed" -eq 0 ]
