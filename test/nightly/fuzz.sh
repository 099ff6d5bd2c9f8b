#!/bin/sh
# Runs each fuzz target for FUZZTIME, a minute by default.
set -eu
go=${GO:-go}
targets=$(grep -r -o --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' cmd internal test web | sed 's/:func /:/')
[ -n "$targets" ] || { echo "found no fuzz target" >&2 && exit 1; }
log=$(mktemp)
trap 'rm -f "$log"' EXIT

fuzz() {
	code=0
	"$go" test "./$(dirname "${1%:*}")" -run '^$' -fuzz "^${1#*:}\$" -fuzztime "${FUZZTIME:-60s}" -fuzzminimizetime 5x > "$log" 2>&1 || code=$?
	cat "$log"
	return "$code"
}

# Go sometimes reports the end of -fuzztime as a failure, without a failing input.
only_expired() { grep -qx ' *context deadline exceeded' "$log" && ! grep -q 'Failing input' "$log"; }

status=0
for target in $targets; do
	fuzz "$target" || { only_expired && fuzz "$target"; } || status=1
done
# make test compares one fixed set of files with the JDK's parser.
CONFIGGEN_SEED=$(date +%s) "$go" test -count=1 ./internal/configgen -run TestTheJDK || status=1
exit "$status"
