#!/bin/sh
# test_install.sh BUILD: what `make install` puts somewhere can be used from there: by the programs
# in docs/using.md and to copy, by C and C++, through pkg-config, statically, by a foreign-function interface.
set -u

build=$1
. "$(dirname "$0")/../support/check.sh"
export MAKEFLAGS= # not those of the `make check` around this

# into TARGET [VARIABLE=VALUE...]: a make of one's own.
into()
{
	make --no-print-directory B="$build" "$@"
}

touch "$folder/begun"
into install DESTDIR="$folder/stage" PREFIX=/opt/dm >"$folder/log" 2>&1 || cat "$folder/log"
check "what root installs leaves nothing of root's beside what was built" \
	test -z "$(find "$build" -maxdepth 1 -newer "$folder/begun" \( -name '*.h' -o -name '*.pc' \))"
root=$folder/stage/opt/dm
export PKG_CONFIG_PATH="$root/lib/pkgconfig" PKG_CONFIG_SYSROOT_DIR="$folder/stage"
export LD_LIBRARY_PATH="$root/lib"
flags=$(pkg-config --cflags --libs dmonitor)
static=$(pkg-config --static --cflags --libs dmonitor | sed 's/-ldmonitor/-l:libdmonitor.a/')

: >"$folder/listening"
"$root/bin/monitor_server" --bind "ipc://@install-$$" >"$folder/listening" &
server=$!
pids=$server
until grep -q listening "$folder/listening"; do kill -0 "$server" || exit 1; done

# The file to copy and start from, as one would: two processes, one output.
cp sim/classics/first_steps.c "$folder"
# shellcheck disable=SC2086
check "the first steps compile without a warning" \
	cc -std=c11 -Wall -Wextra -Werror -o "$folder/first_steps" "$folder/first_steps.c" $flags
for round in 1 2; do
	: >"$folder/said"
	timeout 20 "$folder/first_steps" "ipc://@install-$$" even >>"$folder/said" 2>&1 &
	even=$!
	timeout 20 "$folder/first_steps" "ipc://@install-$$" odd >>"$folder/said" 2>&1
	wait "$even"
	seq 10 >"$folder/ten"
	check "two processes count by turns, time $round" diff "$folder/ten" "$folder/said"
done

# The programs of docs/using.md: tickets, a gate, a queue, downloads, and one that never ends.
awk -v to="$folder/page" '/^```c$/ { on = 1; n++; next } /^```$/ { on = 0 } on { print >(to n ".c") }' docs/using.md
for n in 1 2 3 4 5; do
	sed -i "s|tcp://127.0.0.1:5555|ipc://@install-$$|" "$folder/page$n.c"
	# shellcheck disable=SC2086
	check "program $n of docs/using.md compiles without a warning" \
		cc -Wall -Wextra -Werror -o "$folder/page$n" "$folder/page$n.c" $flags
done
for run in "1" "1" "2 open" "2" "3 job" "3" "4"; do
	# shellcheck disable=SC2086
	timeout 20 "$folder/page"$run
done >"$folder/said" 2>&1
printf 'ticket 1\nticket 2\npassed\npassed\njob\ndownloading\n' >"$folder/wanted"
check "they do what the page says" diff "$folder/wanted" "$folder/said"
# shellcheck disable=SC2086 # flags are words
check "the first links with the static library" cc -o "$folder/static" "$folder/page1.c" $static
check "and runs so" timeout 20 "$folder/static"

# The bounded buffer and the semaphore come with the library, and leave all other names to the program.
cat >"$folder/buffer.c" <<'END'
#include <bounded_buffer.h>
#include <dmonitor_binding.h>
#include <dmonitor_sync.h>
int ring_put = 7, seats_take = 1;
int main(int count, char **arguments)
{
	dmonitor_session *session;
	bounded_buffer *buffer;
	dmonitor_semaphore *semaphore;
	int item = 0;
	size_t size;

	return count != 2 || dmonitor_connect(arguments[1], NULL, &session) != 0 ||
	       bounded_buffer_open(session, "b", 1, sizeof(item), BOUNDED_BUFFER_VARIABLES, &buffer) != 0 ||
	       bounded_buffer_put(buffer, &ring_put, sizeof(ring_put)) != 0 ||
	       bounded_buffer_get(buffer, &item, sizeof(item), &size) != 0 || item != 7 ||
	       dmonitor_semaphore_open(session, "s", 1, &semaphore) != 0 ||
	       dmonitor_semaphore_acquire(semaphore, (unsigned)seats_take) != 0 ||
	       dmonitor_semaphore_close(&semaphore) != 0 ||
	       bounded_buffer_close(&buffer) != 0 || dmonitor_disconnect(&session) != 0;
}
END
for how in "cc $flags" "cc $static" "g++ -xc++ $flags"; do
	command -v "${how%% *}" >/dev/null || continue
	# shellcheck disable=SC2086
	check "a program with a buffer compiles: $how" \
		${how%% *} -Wall -Wextra -Werror -o "$folder/buffer" "$folder/buffer.c" ${how#* }
	check "and runs" timeout 20 "$folder/buffer" "ipc://@install-$$"
done

cat >"$folder/plus.cc" <<'END'
#include <dmonitor.h>
int main(int, char **argv)
{
	dmonitor_session *session = nullptr;
	dmonitor *monitor = nullptr;
	int inside = 0;
	if (dmonitor_connect(argv[1], nullptr, &session) != 0 ||
	    dmonitor_open(session, "plus", DMONITOR_ASYNC_EXIT, &monitor) != 0)
		return 1;
	try {
		DMONITOR_WITH (monitor) {
			inside = dmonitor_entered(monitor);
			throw 1;
		}
	} catch (int) {
	}
	return !(inside == 1 && !dmonitor_entered(monitor) && dmonitor_disconnect(&session) == 0);
}
END
if command -v g++ >/dev/null; then
	# shellcheck disable=SC2086
	check "C++ compiles it" g++ -Wall -Wextra -Werror -o "$folder/plus" "$folder/plus.cc" $flags
	check "an exception leaves the block, and the monitor" timeout 20 "$folder/plus" "ipc://@install-$$"
fi

# The C++ header: each of its promises, and the program of docs/using.md, which waits for itself.
cpp_example()
{
	awk -v wanted="$1" '/^```cpp$/ { on = ++n == wanted; next } /^```$/ { on = 0 } on' docs/using.md |
		sed "s|tcp://127.0.0.1:5555|ipc://@install-$$|"
}
cpp_example 1 >"$folder/page.cc"
for compiler in g++ clang++-22; do
	command -v $compiler >/dev/null || continue
	for standard in c++14 c++20 c++23; do
		for program in monitor/test/packaging/cpp.cc "$folder/page.cc"; do
			# shellcheck disable=SC2086
			check "$compiler -std=$standard compiles ${program##*/} without a warning" $compiler -std=$standard \
				-Wall -Wextra -Wshadow -pedantic -Werror -pthread -o "$folder/$(basename "$program" .cc)" "$program" $flags
		done
		check "what the C++ header promises holds" timeout 60 "$folder/cpp" "ipc://@install-$$"
		timeout 20 "$folder/page" >"$folder/said" 2>&1 &
		waiting=$!
		timeout 20 "$folder/page" open
		wait $waiting
		check "the page's C++ program does what the page says" [ "$(cat "$folder/said")" = passed ]
	done
done

# The worker of docs/queues.md.
awk '/^```c$/ { on = 1; next } /^```$/ { if (on) exit } on' docs/queues.md |
	sed "s|tcp://127.0.0.1:5555|ipc://@install-$$|; s|\"jobs\"|\"laundry\"|" >"$folder/laundry.c"
# shellcheck disable=SC2086
check "the C worker compiles without a warning" cc -Wall -Wextra -Werror -o "$folder/laundry" "$folder/laundry.c" $flags
check "the shell puts its jobs" "$build/dmonitor" --server "ipc://@install-$$" put laundry wash dry
check "the C worker processes them" [ "$(timeout 20 "$folder/laundry" | xargs)" = "wash dry" ]
check "the C worker has acknowledged them" "$build/dmonitor" --server "ipc://@install-$$" join --try laundry

# The manual's C program puts an item, Python replaces it with two, and the C and C++ programs each take one.
share_a_queue()
{
	timeout 20 "$folder/queue" c &&
		PYTHONPATH="$folder/python" DMONITOR_SERVER="ipc://@install-$$" timeout 20 /usr/bin/python3 -B -c '
import dmonitor
queue = dmonitor.WorkQueue(10, name="images", serializer=None)
with queue.reserve() as item:
    queue.put_many([item + b"-python"] * 2)' &&
		timeout 20 "$folder/queue" && timeout 20 "$folder/worker"
}
# shellcheck disable=SC2086
if command -v g++ >/dev/null; then
	sed 's/BOUNDED_BUFFER_VARIABLES/BOUNDED_BUFFER_SERVER/; s/"notes"/"images"/' "$folder/page3.c" >"$folder/queue.c"
	cpp_example 2 >"$folder/worker.cc"
	check "the C program compiles with the server storage" cc -o "$folder/queue" "$folder/queue.c" $flags
	check "the C++ worker compiles" g++ -std=c++14 -Wall -Wextra -Werror -o "$folder/worker" "$folder/worker.cc" $flags
	check "the Python package installs" into install-python PYTHONDIR="$folder/python"
	check "C, C++ and Python share a queue" [ "$(share_a_queue | xargs)" = "c-python resizing c-python resizing a.png resizing b.png" ]
fi

cat >"$folder/foreign.py" <<'END'
import ctypes, sys
lib = ctypes.CDLL(sys.argv[1])
lib.dmonitor_token.restype = ctypes.c_uint64
session, monitor = ctypes.c_void_p(), ctypes.c_void_p()
assert lib.dmonitor_connect(sys.argv[2].encode(), None, ctypes.byref(session)) == 0
assert lib.dmonitor_open(session, b"foreign", 0, ctypes.byref(monitor)) == 0
assert lib.dmonitor_enter(monitor) == 0
assert lib.dmonitor_token(monitor) > 0
assert lib.dmonitor_signal(monitor, b"c") == 0
assert lib.dmonitor_exit(monitor) == 0
assert lib.dmonitor_disconnect(ctypes.byref(session)) == 0 and not session
END
check "a foreign-function interface uses the shared library" \
	timeout 20 /usr/bin/python3 "$folder/foreign.py" "$root/lib/libdmonitor.so.0" "ipc://@install-$$"

check "the installed checker runs" timeout 20 "$root/bin/monitor_check" --version
check "the installed demo runs" timeout 60 "$root/bin/producer_consumer" --produce-time 0 --consume-time 0
check "the manual page is installed" cmp "$build/man/performance_test.1" "$root/share/man/man1/performance_test.1"
for name in $(nm -D --defined-only "$root/lib/libdmonitor.so" | sed -n 's/.* \([a-z_]*[a-z]\)$/\1/p') DMONITOR_WITH; do
	check "man $name tells how it is called" grep -q "^\.Fo $name\$" "$root/share/man/man3/$name.3"
done
for page in man1/monitor_check.1 man1/producer_consumer.1 man8/monitor_server.8; do
	program=${page#*/} program=${program%.*}
	for option in $("$root/bin/$program" --help | sed -n 's/^  -\(-[a-z-]*\).*/\1/p'); do
		check "man $program explains -$option" grep -q "^\.It Fl $option\b" "$root/share/man/$page"
	done
done
check "the shipped scenarios run" "$(dirname "$0")/run_shipped.sh" "$root/bin/performance_test"
check "a first make install also installs the modules that it has yet to build" \
	env -u PKG_CONFIG_SYSROOT_DIR sh -c "make -n B='$folder/unbuilt' install | grep -q '^install .*unbuilt/engines/python.so'"
for script in "$root"/share/dmonitor/engines/*.py; do
	[ "${script##*/}" != external.py ] || continue # it needs an engine
	check "the installed ${script##*/} finds its modules" sh -c "/usr/bin/python3 -B '$script' --help >/dev/null"
done
check "uninstall succeeds" into uninstall DESTDIR="$folder/stage" PREFIX=/opt/dm
check "and leaves nothing" test -z "$(find "$folder/stage" -type f -o -type l)"

# The library alone, at a place where no program looks for it, with a space, and named from where one is: what make says
# then is all one has to do, wherever one goes. As make and build systems do, a shell reads the flags.
unset PKG_CONFIG_PATH PKG_CONFIG_SYSROOT_DIR LD_LIBRARY_PATH
into install-lib PREFIX="$(realpath --relative-to=. "$folder")/all alone" >"$folder/log" 2>&1 || cat "$folder/log"
eval "$(grep '^	export ' "$folder/log")"
check "make says what programs need to be built" sh -c \
	"cd '$folder' && eval \"cc -o alone page1.c \$(pkg-config --cflags --libs dmonitor)\""
check "and to run" sh -c "cd / && timeout 20 '$folder/alone'"

# A file stands where the folder should be: root, too, may not write there.
refused()
{
	! into install-lib PREFIX="$folder/page1.c" >"$folder/refused" 2>&1 && cat "$folder/refused" &&
		grep -q "sudo make install-lib; .* PREFIX=" "$folder/refused"
}
check "who may not write there is told what to do" refused

# In a checkout, nothing but its folder need be named.
for header in monitor/dmonitor.h monitor/dmonitor_binding.h monitor/dmonitor_sync.h buffer/bounded_buffer.h; do
	echo "#include <$header>" >"$folder/checkout.c"
	check "$header needs no installation" cc -I. -Wall -Wextra -Werror -fsyntax-only "$folder/checkout.c"
done

finish
