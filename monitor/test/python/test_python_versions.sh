#!/bin/sh
# test_python_versions.sh BUILD: the Python package on the oldest and the newest supported Python, from conda-forge.
# VERSIONS selects others.
set -u

build=$1
. "$(dirname "$0")/../support/check.sh"

for version in ${VERSIONS:-3.10 3.14}; do
	if ! micromamba create -qy -p "$folder/$version" -c conda-forge "python=$version" pyzmq anyio asgiref >/dev/null 2>&1; then
		echo "skipped: Python $version, which needs micromamba and conda-forge"
		echo "0 passed, 0 failed, 1 skipped"
		exit 0
	fi
done
for version in ${VERSIONS:-3.10 3.14}; do
	for test in blocks dropping interruptions owners primitives aio work_queue; do
		check "$test on Python $version" \
			"$folder/$version/bin/python" "$(dirname "$0")/test_python_$test.py" "$build/monitor_server"
	done
done
finish
