#!/bin/sh
# test_builds.sh BUILD: other projects can build the library as a dependency, or find the installed one, as in docs/using.md: with
# CMake, meson and make, from a git URL and as a submodule. The URL points to a copy of this source tree.
set -u

build=$1
. "$(dirname "$0")/../support/check.sh"
export MAKEFLAGS= # do not inherit the flags of the enclosing `make check`
# In a git hook, these variables would point every git command at the enclosing repository.
# shellcheck disable=SC2046 # names are words
unset $(git rev-parse --local-env-vars)
skipped=0

# have PROGRAM...: succeed if all programs are installed, and report a skip otherwise.
have()
{
	for program in "$@"; do
		command -v "$program" >/dev/null && continue
		echo "skipped: building with $program, which is not here"
		skipped=$((skipped + 1))
		return 1
	done
}

# Run git with settings for this test. By default, git refuses submodules with file:// URLs.
git()
{
	command git -c user.name=test -c user.email=test@localhost -c init.defaultBranch=main -c protocol.file.allow=always "$@"
}

# snippet LANGUAGE: print the code blocks of docs/using.md in LANGUAGE, with the URL of the copied source tree.
snippet()
{
	awk -v begin="\`\`\`$1" '$0 == begin { on = 1; next } /^```$/ { on = 0 } on' docs/using.md |
		sed "s|https://example.org/dmonitor.git|file://$folder/dmonitor|"
}

# project NAME: create a directory with the manual's first program. Its path has spaces, which make handles badly.
project()
{
	project="$folder/projects of mine/$1"
	mkdir -p "$project"
	cp "$folder/program.c" "$project"
}

# with_cmake LINES [OPTION...]: configure and build $project, with LINES in its CMakeLists.txt.
with_cmake()
{
	printf 'cmake_minimum_required(VERSION 4.4)\nproject(program C)\n%s\n' "$1" >"$project/CMakeLists.txt"
	shift
	cmake -S "$project" -B "$project/build" -DCMAKE_C_FLAGS=-O0 "$@" && cmake --build "$project/build"
}

runs()
{
	timeout 20 "$1" | grep -x 'ticket [0-9]*'
}

: >"$folder/listening"
"$build/monitor_server" --bind "ipc://@builds-$$" >"$folder/listening" &
server=$!
pids=$server
until grep -q listening "$folder/listening"; do kill -0 "$server" || exit 1; done
awk '/^```c$/ { on = 1; next } /^```$/ { if (on) exit } on' docs/using.md |
	sed "s|tcp://127.0.0.1:5555|ipc://@builds-$$|" >"$folder/program.c"

# Copy the working tree, so that uncommitted changes are tested too.
mkdir "$folder/dmonitor"
tar -c --exclude='./build*' --exclude=./results --exclude=./plots --exclude=./.git . |
	tar --no-same-owner -xC "$folder/dmonitor"
{
	git -C "$folder/dmonitor" init -q
	git -C "$folder/dmonitor" add .
	git -C "$folder/dmonitor" commit -qm "as it is"
}

# Use Debian's multiarch directory, which is one level deeper than the headers. DESTDIR moves all files away from PREFIX.
libdir=lib/$(cc -print-multiarch)
check "make installs the library" make B="$build" install-lib DESTDIR="$folder/make" PREFIX=/opt/dm LIBDIR="$libdir"

# installed TOOL: TOOL has installed the same files as make.
installed()
{
	(cd "$folder/make" && find . | sort) >"$folder/wanted"
	(cd "$folder/$1" && find . | sort) | diff "$folder/wanted" -
}

# cmake_installs SOURCE BUILD: build and install the library alone, reusing the objects in BUILD.
cmake_installs()
{
	cmake -S "$1" -B "$2" -DCMAKE_C_FLAGS=-O0 -DCMAKE_INSTALL_PREFIX=/opt/dm -DCMAKE_INSTALL_LIBDIR="$libdir" &&
		cmake --build "$2" && DESTDIR="$folder/cmake" cmake --install "$2" && installed cmake
}
meson_installs()
{
	meson setup -Dc_args=-O0 --prefix /opt/dm --libdir "$libdir" "$2" "$1" &&
		meson install -C "$2" --destdir "$folder/meson" && installed meson
}

if have cmake ninja; then
	project fetched
	check "CMake fetches the library and builds it as a dependency" with_cmake "$(snippet cmake)" -G Ninja
	check "the program runs" runs "$project/build/program"
	echo 'int dmonitor_is_new = 1;' >>"$project/build/_deps/dmonitor-src/monitor/base/clock.c"
	check "the library's source has changed" cmake --build "$project/build"
	check "the program is rebuilt" grep -q dmonitor_is_new "$project/build/program"
	check "CMake installs the library as make does" \
		cmake_installs "$project/build/_deps/dmonitor-src" "$project/build/_deps/dmonitor-build"
	for library in dmonitor static; do
		project "installed $library"
		check "CMake finds the installed library: $library" \
			with_cmake "$(snippet cmake | sed "1,/MakeAvailable/c find_package(dmonitor 0.1 REQUIRED)
				s/::dmonitor/::$library/")" -DCMAKE_PREFIX_PATH="$folder/cmake/opt/dm"
		check "the program runs" runs "$project/build/program"
	done
fi

project submodule
git -C "$project" init -q
check "the library is a submodule" git -C "$project" submodule add -q "file://$folder/dmonitor"
if have cmake; then
	check "CMake builds the submodule" \
		with_cmake "$(snippet cmake | sed '1,/MakeAvailable/c add_subdirectory(dmonitor)')" -G "Unix Makefiles"
	check "the program runs" runs "$project/build/program"
fi
snippet make >"$project/Makefile"
check "make builds it as a dependency" make -C "$project" CFLAGS=-O0
check "the program runs" runs "$project/program"

if have meson ninja; then
	project wrapped
	mkdir "$project/subprojects"
	snippet ini >"$project/subprojects/dmonitor.wrap"
	{
		echo "project('program', 'c')"
		snippet meson
	} >"$project/meson.build"
	check "meson fetches the library" \
		meson setup -Dc_args=-O0 --force-fallback-for=dmonitor "$project/build" "$project"
	check "meson builds it as a dependency" ninja -C "$project/build"
	check "the program runs" runs "$project/build/program"
	check "meson installs the library as make does" \
		meson_installs "$project/subprojects/dmonitor" "$project/build/subprojects/dmonitor"
fi

# -nostdinc hides the system's headers, so all dependencies appear to be missing.
missing()
{
	make headers B="$folder/missing" CFLAGS=-nostdinc 2>&1 | tee "$folder/output"
	grep -q 'sudo apt install libzmq3-dev libcjson-dev uthash-dev' "$folder/output"
}
check "make names the missing packages" missing

tilde_is_refused()
{
	# shellcheck disable=SC2088 # the tilde must reach make unexpanded
	! make -n install-python PREFIX='~/local' >"$folder/output" 2>&1 && grep -q 'did not expand the ~' "$folder/output"
}
check "a PREFIX with an unexpanded ~ is refused" tilde_is_refused

echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
