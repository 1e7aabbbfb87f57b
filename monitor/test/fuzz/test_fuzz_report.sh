#!/bin/sh
# test_fuzz_report.sh: `make fuzz` reports a failing fuzzer and its whole input on one line.
set -u

. "$(dirname "$0")/../support/check.sh"

# reports STATUS LINE SCRIPT: a fuzzer that runs SCRIPT leads to this exit status and last line.
reports()
{
	"$(dirname "$0")/../../../.ci/run-fuzzer" "$folder/fuzz.log" /bin/sh -c "$3" >"$folder/output"
	[ $? -eq "$1" ] && [ "$(tail -n 1 "$folder/output")" = "$2" ]
}

seq 1000 >"$folder/crash"
check "success" reports 0 Done "echo Done"
check "a long input" reports 1 "FAILED sh, input in base64: $(base64 -w 0 "$folder/crash")" \
	"echo 'artifact_prefix=x; Test unit written to $folder/crash' >&2; exit 77"
check "no input" reports 1 "FAILED sh, which saved no input; see $folder/fuzz.log" "exit 1"
finish
