# shellcheck shell=sh disable=SC2154 # the caller sets $folder and $suite
# bare-system.sh: functions that create a minimal Debian $suite under $folder and run commands in it.

has_namespaces()
{
	unshare --mount --pid --net --fork true 2>/dev/null
}

# system NAME PACKAGE,...: create a system that has only apt and these packages. It leaves nothing mounted.
system()
{
	unshare --mount mmdebstrap --quiet --variant=apt --skip=cleanup/apt/lists --include="$2" --dpkgopt=force-unsafe-io \
		"$suite" "$folder/$1" &&
		echo force-unsafe-io >"$folder/$1/etc/dpkg/dpkg.cfg.d/unsafe" &&
		echo "127.0.0.1 localhost $(uname -n)" >"$folder/$1/etc/hosts"
}

# add_compiler NAME: give that system this machine's GCC, because Debian's is too old. `inside` mounts it at /opt/gcc.
add_compiler()
{
	mkdir -p "$folder/$1/opt/gcc"
	for names in gcc:gcc cc:gcc g++:g++; do
		printf '#!/bin/sh\nexec /opt/gcc/bin/%s --sysroot=/ "$@"\n' "$(gcc -dumpmachine)-${names#*:}" |
			install /dev/stdin "$folder/$1/usr/local/bin/${names%:*}"
	done
	printf '%s\n' /opt/gcc/lib64 /opt/gcc/lib >"$folder/$1/etc/ld.so.conf.d/00-gcc.conf"
	inside "$1" ldconfig
}

# inside NAME COMMAND [--net]: run the command in that system; --net leaves it only a private loopback interface. Its
# mounts and processes end with it. Its directory becomes the root mount, because only then can tests create user namespaces.
inside()
{
	gcc_prefix=$(realpath "$(gcc -print-file-name=)../../../..") # of PREFIX/lib/gcc/TARGET/VERSION/
	# shellcheck disable=SC2016 # the inner shell expands them
	unshare --mount --pid --fork --kill-child ${3:+"$3"} sh -c 'mount --bind "$1" "$1" && cd "$1" &&
		mount -t proc proc proc && mount -o bind,ro /sys sys && mkdir -p dev/shm dev/pts &&
		mount -t tmpfs tmpfs dev/shm && mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts &&
		{ [ ! -d opt/gcc ] || mount -o bind,ro "$4" opt/gcc; } && { [ -z "$3" ] || ip link set lo up; } &&
		mount --move . / && exec chroot . env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
			DEBIAN_FRONTEND=noninteractive sh -c "$2"' _ "$folder/$1" "$2" "${3:-}" "$gcc_prefix"
}
