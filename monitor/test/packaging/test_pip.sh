#!/bin/sh
# test_pip.sh BUILD: `pip install git+URL` builds and installs the Python package and the programs, without a network. They work
# once the source is gone. PYTHON selects another interpreter than the system's.
# shellcheck disable=SC2329 # check calls the functions
set -u

build=$(realpath "$1")
python=${PYTHON:-/usr/bin/python3}
. "$(dirname "$0")/../support/check.sh"
export MAKEFLAGS='' PIP_NO_INDEX=1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_NO_CACHE_DIR=1 LDFLAGS=-s
unset PYTHONPATH VIRTUAL_ENV

if ! "$python" -c 'import ensurepip' 2>/dev/null; then
	echo "skipped: pip, which needs python3-venv"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

# Create a repository from the working tree, including uncommitted changes.
mkdir "$folder/source"
git ls-files -z --cached --others --exclude-standard -- ':!results' ':!*/test/*' | tar --null -T - -c | tar -xC "$folder/source"
git -C "$folder/source" init -q
git -C "$folder/source" -c core.compression=0 add -A
git -C "$folder/source" -c user.name=test -c user.email=test@localhost commit -qm "as it is"

# A compiler wrapper that saves minutes by copying object files from BUILD, except those that depend on the Python version. It
# fails for headers and libraries that match $ABSENT, and for the source file $BROKEN. $POINTER is its pointer size in bytes.
cat >"$folder/cc" <<END
#!/bin/sh
for word; do
	case \$word in -l\${ABSENT:-none}* | "\${BROKEN:-none}") echo "\$word: error" >&2; exit 1 ;; esac
	case \$word in */obj/*.o) object=\$word ;; esac
done
case " \$* " in
*" -E -P "*) echo "\${POINTER:-8}" ;;
*" -E "*) read -r line; case \$line in *"<"\${ABSENT:-none}*) exit 1 ;; esac; echo "\$line" | gcc "\$@" ;;
*/external/python*.c* | */syncmanager.c*) exec gcc "\$@" -O0 ;;
*" -c "*) exec cp "$build/obj/\${object#*/obj/}" "\$object" ;;
*) exec gcc "\$@" ;;
esac
END
chmod +x "$folder/cc"
export CC="$folder/cc"

env="$folder/an env"
"$python" -m venv --without-pip "$env"
bundled=$("$python" -c 'import ensurepip, glob, sysconfig
print(*glob.glob((sysconfig.get_config_var("WHEEL_PKG_DIR") or ensurepip.__path__[0] + "/_bundled") + "/pip-*.whl"))')
"$python" -m zipfile -e "$bundled" "$folder/pip"
# pip_of PYTHON ARGUMENT...: run the shared copy of pip with the interpreter PYTHON.
pip_of()
{
	interpreter=$1
	shift
	PYTHONPATH="$folder/pip" "$interpreter" -m pip "$@"
}
pip()
{
	pip_of "$env/bin/python" "$@"
}

# fails STATUS TEXT COMMAND...: COMMAND exits with STATUS and prints TEXT.
fails()
{
	status=$1 text=$2
	shift 2
	"$@" >"$folder/output" 2>&1
	set -- $?
	cat "$folder/output"
	[ "$1" -eq "$status" ] && grep -q "$text" "$folder/output"
}

# with NAME=VALUE FUNCTION...: call FUNCTION with this environment variable.
with()
{
	(export "${1?}" && shift && "$@")
}

werror()
{
	env -u WERROR "$1" make -n B="$folder/b" "$folder/b/obj/monitor/base/clock.o" | grep -c -e ' -Werror '
}
check "WERROR=1 turns warnings into errors, and CI=true does not" [ "$(werror WERROR=1)$(werror WERROR=0)$(werror CI=true)" = 100 ]
check "pip names what the library needs" fails 1 "sudo apt install libzmq3-dev$" with ABSENT=zmq pip install "$folder/source"
check "a compile error fails the installation" \
	fails 1 "access.c: error" with BROKEN=monitor/server/access.c pip install "$folder/source"
check "pip installs without GSL" with ABSENT=gsl pip install --no-compile --target "$folder/no gsl" "$folder/source"
check "pip installs without SQLite" with ABSENT=sqlite3 pip install --no-compile --target "$folder/no sqlite" "$folder/source"
check "pip installs on a 32-bit system" with POINTER=4 pip install --no-compile --target "$folder/32" "$folder/source"
check "there, the harness names what it needs" fails 127 "64-bit system" env PATH="$folder/32/bin" performance_test
check "pip builds a wheel" pip wheel -w "$folder" "git+file://$folder/source"

# Make the system's Python look like conda's, with its own C++ library and only a static libpython.
other="$folder/other python"
mkdir -p "$other/lib"
ln -s /usr/bin "$other/bin"
ln -s /usr/lib/python3.* "$other/lib"
cp "$(gcc -print-file-name=libstdc++.so.6)" "$other/lib"
install_for_other()
{
	env -C "$folder/source" PYTHONPATH=monitor/python /usr/bin/python3 -B -c 'import sys, sysconfig, wheel_of_make
sysconfig.get_config_vars()["LIBDIR"] = sys.argv[1] + "/lib"
sys.base_exec_prefix = sys.argv[1]
wheel_of_make.build_wheel(sys.argv[1])' "$other" && pip install --no-compile --target "$1" "$other"/*.whl
}
printf '%s\n' 'maps = open("/proc/self/maps").read()' \
	'raise Exception(("other python/lib/libstdc++" in maps, "libpython" in maps))' >"$folder/maps.py"
printf '%s\n' '[engine e]' 'file = maps.py' 'features = serverless' '[scenario s]' 'engine = e' 'repetitions = 1' >"$folder/maps.ini"
check "pip installs for a Python with its own libraries" install_for_other "$folder/own"
check "an engine uses them, and the static libpython" \
	fails 1 "(True, False)" "$folder/own/bin/performance_test" run --no-plots -o "$folder/results" "$folder/maps.ini"
gcc -shared -xc /dev/null -o "$other/lib/libstdc++.so.6"
check "pip installs although that C++ library is too old for libzmq" fails 0 "do not work with libzmq" install_for_other "$folder/old"
rm -rf "$folder/source"
wheel=$(echo "$folder"/dmonitor-*.whl)

find "$env" ! -type d | sort >"$folder/before"
check "the wheel installs" pip install "$wheel"
ln -s "$env/bin/performance_test" "$folder/link"
check "the shipped scenarios run, through a symbolic link" "$(dirname "$0")/run_shipped.sh" "$folder/link"
check "the manual is installed" ls "$env/share/man/man1/dmonitor.1" "$env/share/doc/dmonitor/docs/installing.md"

# A benchmark engine that asserts which Python loads it, both in the process that calls launch() and in the workers.
cat >"$folder/engine.py" <<'END'
import os, select, subprocess, sys
import dmonitor, only_here
assert os.path.dirname(os.path.dirname(dmonitor.__file__)) == os.path.dirname(only_here.__file__), dmonitor.__file__
assert sys.version.split()[0] == only_here.VERSION, sys.version
def launch(place, log):
    return subprocess.Popen(["sleep", "600"]), f"tcp://{place.host}:{place.port}", lambda: True
class Client:
    def __init__(self, setup):
        self.fifo = os.open(os.path.join(os.path.dirname(__file__), "fifo"), os.O_RDWR)
    def put(self, item):
        os.write(self.fifo, item)
    def get(self, timeout):
        return os.read(self.fifo, 4096) if select.select([self.fifo], [], [], timeout)[0] else None
END
mkfifo "$folder/fifo"
printf '%s\n' '[engine mine]' 'file = engine.py' '[scenario s]' 'engine = mine' 'items = 1' 'warmup = 0' 'repetitions = 1' >"$folder/engine.ini"
# engine_sees ROOT: a benchmark engine can import a module that exists only in the Python installation under ROOT.
engine_sees()
{
	installed=$(find "$1" -name 'dmonitor-*.dist-info' | grep .) || return
	module=${installed%/*}/only_here.py
	"$python" -c 'import sys; print("VERSION =", repr(sys.version.split()[0]))' >"$module"
	"$1/bin/performance_test" run --no-plots -o "$folder/results" "$folder/engine.ini" | grep "PASS  1 of 1 run" && rm "$module"
}
check "an engine sees the environment, which is not activated" engine_sees "$env"
check "pip installs with --target" pip install --no-compile --target "$folder/a target" "$wheel"
check "an engine sees the target" engine_sees "$folder/a target"
check "pip installs with --prefix" pip install --no-compile --ignore-installed --prefix "$folder/a prefix" "$wheel"
check "an engine sees the prefix" engine_sees "$folder/a prefix"
mv "$folder/a prefix"/lib/python3* "$folder/a prefix/lib/python3.2"
check "another version of Python is named as the cause" fails 1 "cannot use .*python3.2" engine_sees "$folder/a prefix"

check "a script that starts a server runs" "$env/share/dmonitor/engines/redis.py" --help
check "pip uninstalls" pip uninstall -y dmonitor
check "no file remains" sh -c "find '$env' ! -type d | sort | diff '$folder/before' -"

# Test the installations that were built with dependencies missing.
server=ipc://@pip-$$
: >"$folder/listening"
"$folder/no gsl/bin/monitor_server" --bind "$server" >"$folder/listening" &
pids=$!
until grep -q listening "$folder/listening"; do kill -0 "$pids" || exit 1; done
check "the library works without SQLite" env PYTHONPATH="$folder/no sqlite" DMONITOR_SERVER="$server" timeout 20 "$python" -c '
from dmonitor import DistributedMonitor
with DistributedMonitor("door") as door:
    door.raw["visitor"] = b"ann"'
check "so does the command" [ "$("$folder/no sqlite/bin/dmonitor" --server "$server" get door visitor)" = ann ]

mkdir "$folder/shim" "$folder/real"
printf '#!/bin/sh\nexec "%s" "$@"\n' "$folder/no gsl/bin/performance_test" >"$folder/shim/performance_test"
chmod +x "$folder/shim/performance_test"
ln -s /bin/sh "$folder/real/performance_test"
path="$folder/no gsl/bin:$folder/no sqlite/bin:$folder/shim"
check "a placeholder names its packages, despite another placeholder and a shim" \
	fails 127 "sudo apt install libgsl-dev$" timeout 20 env PATH="$path" performance_test
check "the demo has a placeholder too" fails 127 "libgsl-dev$" timeout 20 env PATH="$path" producer_consumer
check "on a terminal, a placeholder names the program that it runs" \
	fails 42 "running $folder/real/performance_test" timeout 20 env PATH="$path:$folder/real" "$python" -c '
import os, pty
exit(os.waitstatus_to_exitcode(pty.spawn(["performance_test", "-c", "exit 42"])))' </dev/null
check "the server's placeholder names its own" \
	fails 127 "sudo apt install libsqlite3-dev$" timeout 20 env PATH="$folder/no sqlite/bin" monitor_server
# shellcheck disable=SC2016 # the inner shells expand them
{
	check "a placeholder passes on arguments and the exit status" fails 42 '^<a  b><><\*>$' \
		timeout 20 env PATH="$path:$folder/real" performance_test -c 'printf "<%s>" "$@"; exit 42' _ 'a  b' '' '*'
	check "the program keeps the placeholder's process, so it gets its signals" \
		timeout 20 env PATH="$path:$folder/real" /bin/sh -c 'exec performance_test -c "[ \$\$ = $$ ]"'
}
finish
