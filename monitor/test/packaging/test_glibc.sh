#!/bin/sh
# test_glibc.sh BUILD: everything builds with glibc 2.34, as on Rocky Linux 9. Ubuntu 22.04 has glibc 2.35.
# micromamba fetches the compiler and the C library from conda-forge. The other libraries are this machine's.
set -u

. "$(dirname "$0")/../support/check.sh"
unset MAKEFLAGS MAKELEVEL

if ! command -v micromamba >/dev/null || [ "$(uname -m)" != x86_64 ] || [ ! -d /usr/include/x86_64-linux-gnu ]; then
	echo "skipped: building with glibc 2.34, which needs micromamba and Debian on x86-64"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi
check "micromamba installs the toolchain" micromamba create --quiet --yes --prefix "$folder/toolchain" --override-channels \
	--channel conda-forge sysroot_linux-64=2.34 gcc_impl_linux-64=16
[ "$failed" -eq 0 ] || { finish; exit; }

# Offer the other libraries one by one, so that nothing of this machine's C library can be found.
mkdir -p "$folder/include/openssl" "$folder/lib"
for name in zmq.h cjson uthash.h utlist.h bsd sqlite3.h microhttpd.h csv.h zlib.h zconf.h gsl hiredis nghttp2 zookeeper \
	x86_64-linux-gnu/curl; do
	ln -s "/usr/include/$name" "$folder/include"
done
ln -s /usr/include/openssl/* /usr/include/x86_64-linux-gnu/openssl/* "$folder/include/openssl"
mkdir "$folder/include/x86_64-linux-gnu"
ln -s /usr/include/x86_64-linux-gnu/python3* "$folder/include/x86_64-linux-gnu"
for name in zmq cjson sqlite3 microhttpd csv z gsl gslcblas hiredis pq curl nghttp2 zookeeper_mt 'python3.*'; do
	find /usr/lib/x86_64-linux-gnu -maxdepth 1 -name "lib$name.so" -exec ln -s {} "$folder/lib" \;
done

# pkg-config must not add this machine's directories. The other libraries need symbols of this machine's C library.
build()
{
	PKG_CONFIG_SYSTEM_INCLUDE_PATH=/usr/include:/usr/include/x86_64-linux-gnu make -j"$(nproc)" B="$folder/build" \
		CC="$folder/toolchain/bin/x86_64-conda-linux-gnu-gcc" CFLAGS=-O0 WERROR= \
		CPPFLAGS="-isystem $folder/include" LDFLAGS="-L$folder/lib -Wl,--allow-shlib-undefined" all
}
same_engines()
{
	[ "$(ls "$1/engines")" = "$(ls "$folder/build/engines")" ]
}
needs_no_newer_glibc()
{
	objdump -T "$folder/build/performance_test" >"$folder/symbols" &&
		[ "$(grep -o 'GLIBC_2\.[0-9]*' "$folder/symbols" | sort -V | tail -n 1)" = GLIBC_2.34 ]
}
check "everything builds" build
check "no engine is left out" same_engines "$1"
check "the harness needs exactly glibc 2.34" needs_no_newer_glibc
check "the demo runs" "$folder/build/producer_consumer" --items 3
finish
