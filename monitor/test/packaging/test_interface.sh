#!/bin/sh
# test_interface.sh BUILD: programs built with any release run with this libdmonitor.so. interface.abi describes the library of
# 0.5.0 and 0.6.0, whose interface includes those of the earlier releases. After a release passes this test, update it with
#     abidw --suppr interface.suppr --exported-interfaces-only --no-comp-dir-path --no-corpus-path \
#         --no-show-locs --no-elf-needed --type-id-style hash --out-file interface.abi libdmonitor.so
set -u

here=$(dirname "$0")/..
. "$(dirname "$0")/../support/check.sh"

if ! command -v abidiff >/dev/null || [ "$(uname -m)" != x86_64 ]; then
	echo "skipped: comparing interfaces, which needs abigail-tools and an x86-64 machine"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi
check "functions and options are those that released programs know" \
	abidiff --suppressions "$here/interface.suppr" --no-added-syms "$here/interface.abi" "$1/libdmonitor.so"
finish
