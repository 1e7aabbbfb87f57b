#!/bin/sh
# run_shipped.sh PROGRAM: an installed performance_test runs its shipped scenarios in an empty directory, through to the report.
set -eux

directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"

"$1" run 2>&1 | grep -w job-safety
"$1" plan job-safety
"$1" plan configs/job-safety.ini
"$1" run capacity >answer
grep 'You need 10 consumers' answer results/latest/report.html
test -s results/latest/report.html
if command -v gnuplot; then ls results/latest/charts/*.png; fi

# A real-time run needs the installed server and checker. The second scenario names a shipped log by its path in the source tree.
printf '%s\n' '[scenario real]' 'items = 10' 'record = yes' 'repetitions = 1' >real.ini
printf '%s\n' '[scenario mine]' 'clock = virtual' 'trace = configs/synthetic-requests.csv' 'trace_time = timestamp' >mine.ini
"$1" run --no-plots real.ini
"$1" plan mine.ini
