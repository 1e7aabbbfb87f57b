#!/bin/sh
# unpack.sh DIRECTORY: download Debian's kernel and static BusyBox for the guest, and unpack them into DIRECTORY. Installing
# either package would change the host's /boot.
set -eu

if [ "$(dpkg --print-architecture 2>/dev/null)" != amd64 ]; then
	echo "unpack.sh: the guest needs the packages of Debian for amd64" >&2
	exit 1
fi
mkdir -p "$(dirname "$1")"
work=$(mktemp -d "$1.XXXXXX")
trap 'rm -rf "$work"' EXIT
kernel=$(LC_ALL=C apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2; exit }')
if ! log=$(cd "$work" && apt-get -qq download "${kernel:-linux-image-cloud-amd64}" busybox-static 2>&1); then
	printf '%s\n' "$log" "unpack.sh: cannot download the guest's packages; as root, run: apt-get update" >&2
	exit 1
fi
for package in "$work"/*.deb; do
	dpkg-deb -x "$package" "$work/root"
done
mv -T "$work/root" "$1"
