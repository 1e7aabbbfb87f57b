#!/bin/sh
# test_launchers.sh BUILD: run the commands of docs/launching.md, with mpirun, ssh and GNU parallel. The hosts b and c are this
# machine. ssh reaches them through a pipe to a private sshd, which therefore opens no port.
set -u

build=$(realpath "$1")
. "$(dirname "$0")/../../../monitor/test/support/check.sh"
skipped=0

# block LANGUAGE HEADING: print the first code block in LANGUAGE below HEADING.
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

# Use temporary keys and configuration files, so that the user's SSH settings are neither read nor changed.
for key in host user; do ssh-keygen -q -t ed25519 -N '' -f "$folder/$key"; done
# Each host has its own TMPDIR, because Open MPI's daemons fail if two create the same directory at once.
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
# Keep Open MPI's own traffic on loopback. It runs as root only if both ALLOW variables are set.
export OMPI_MCA_oob_tcp_if_include=lo OMPI_MCA_btl=self OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1
# As root, sshd needs /run/sshd, which exists only if the system has started an sshd.
made=
[ "$(id -u)" != 0 ] || [ -d /run/sshd ] || { mkdir /run/sshd && made=/run/sshd; }

# typed HEADING SERVER: run the command below HEADING in docs/launching.md, with SERVER as its endpoint.
typed()
{
	block sh "$1" | sed "s|tcp://10.0.0.1:5555|$2|g" >"$folder/typed"
	[ -s "$folder/typed" ] && timeout 30 sh "$folder/typed"
}

# demo HEADING: run the demo with the workers that the command below HEADING starts.
demo()
{
	: >"$folder/coordinator"
	timeout 30 producer_consumer --gather --producers 2 --consumers 2 --produce-time 0 --consume-time 0 \
		>"$folder/coordinator" 2>&1 &
	pids=$!
	until grep -q "role consumer" "$folder/coordinator"; do kill -0 "$pids" || return 1; done
	typed "$1" "$(sed -n 's/.*--join \([^ ]*\) --role consumer/\1/p' "$folder/coordinator")"
	wait "$pids"
	status=$?
	pids=
	cat "$folder/coordinator"
	return $status
}

# one_fails HEADING: if rank 3 fails while the others wait, the command below HEADING must fail, and terminate them.
one_fails()
{
	rm -f "$folder/waiting"
	: >"$folder/waiting"
	mv "$folder/bin/worker" "$folder/worker"
	cat >"$folder/bin/worker" <<-END
		#!/bin/sh
		[ \$2 = 3 ] || exec flock --shared $folder/waiting sh -c 'echo >>$folder/waiting; exec sleep 60'
		until [ \$(wc -l <$folder/waiting) = 3 ]; do sleep 0.1; done
		exit 1
	END
	chmod +x "$folder/bin/worker"
	typed "$1" unused
	status=$?
	mv "$folder/worker" "$folder/bin/worker"
	[ $status = 1 ] && [ -s "$folder/waiting" ] && flock --timeout 20 "$folder/waiting" true
}

# all_pieces: check that the MPI example of docs/launching.md processes each piece of work exactly once.
all_pieces()
{
	: >"$folder/server"
	monitor_server --bind 'tcp://127.0.0.1:*' >"$folder/server" &
	pids=$!
	until grep -q listening "$folder/server"; do kill -0 "$pids" || return 1; done
	typed "A program of your own" "$(sed 's/listening //' "$folder/server")" >"$folder/output"
	kill "$pids"
	wait "$pids"
	pids=
	cat "$folder/output"
	seq 20 >"$folder/wanted"
	sed -n 's/^rank [0-3] does piece //p' "$folder/output" | sort -n | diff "$folder/wanted" -
}

if ! ssh b true >"$folder/log" 2>&1; then
	echo "skipped: mpirun, ssh and GNU parallel: no sshd lets this user in ($(tail -n 1 "$folder/log"))"
	skipped=7
else
	check "ssh starts the demo's workers" demo ssh
	check "ssh fails if a worker fails" one_fails ssh
	if mpirun --version 2>/dev/null | grep -q 'Open MPI'; then
		check "mpirun starts them" demo mpirun
		check "mpirun fails if a worker fails" one_fails mpirun
		check "mpirun starts a program of one's own" all_pieces
	else
		echo "skipped: mpirun (package openmpi-bin)"
		skipped=3
	fi
	if parallel --version 2>/dev/null | grep -q 'GNU parallel'; then
		check "GNU parallel starts them" demo "GNU parallel"
		check "GNU parallel fails if a worker fails" one_fails "GNU parallel"
	else
		echo "skipped: GNU parallel (package parallel)"
		skipped=$((skipped + 2))
	fi
fi
[ -z "$made" ] || rmdir "$made"

finish | sed "s/\$/, $skipped skipped/"
[ "$failed" -eq 0 ]
