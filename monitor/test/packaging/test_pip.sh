#!/bin/sh
# test_pip.sh BUILD: `pip install git+URL` builds and installs the package for Python, without a network; programs use it
# once the source is gone.
set -u

build=$1
. "$(dirname "$0")/../support/check.sh"
export MAKEFLAGS='' PIP_NO_INDEX=1 PIP_DISABLE_PIP_VERSION_CHECK=1 # what pip would look up it may not

if ! /usr/bin/python3 -c 'import ensurepip' 2>/dev/null; then
	echo "skipped: pip, which needs python3-venv"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

# A repository of the files as they are, changed or not.
mkdir "$folder/source"
git ls-files -z -- ':!results' ':!plots' | tar --null -T - -c | tar -xC "$folder/source"
git -C "$folder/source" init -q
git -C "$folder/source" add -A
git -C "$folder/source" -c user.name=test -c user.email=test@localhost commit -qm "as it is"

/usr/bin/python3 -m venv "$folder/env"
install()
{
	"$folder/env/bin/pip" install --force-reinstall "git+file://$folder/source"
}
check "pip installs it" install

# Without the system's folders nothing is found that the library needs.
refused()
{
	! CC="gcc -nostdinc" install >"$folder/refused" 2>&1 && grep -q "sudo apt install libzmq3-dev" "$folder/refused"
}
check "pip tells what the build needs" refused
rm -rf "$folder/source"

: >"$folder/listening"
"$build/monitor_server" --bind "ipc://@pip-$$" >"$folder/listening" &
pids=$!
until grep -q listening "$folder/listening"; do kill -0 "$pids" || exit 1; done
cat >"$folder/program.py" <<'END'
from dmonitor import DistributedMonitor
with DistributedMonitor("door") as door:
    door.variables["visits"] = door.variables.get("visits", 0) + 1
    print("visit", door.variables["visits"])
END
for visit in 1 2; do
	check "a program runs, time $visit" \
		[ "$(DMONITOR_SERVER="ipc://@pip-$$" timeout 20 "$folder/env/bin/python" "$folder/program.py")" = "visit $visit" ]
done
finish
