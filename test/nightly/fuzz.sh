#!/bin/sh
# Runs each fuzz target for FUZZTIME, a minute by default.
set -eu
go=${GO:-go}
targets=$(grep -r -o --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' cmd internal test web | sed 's/:func /:/')
[ -n "$targets" ] || { echo "found no fuzz target" >&2 && exit 1; }
status=0
for target in $targets; do
	"$go" test "./$(dirname "${target%:*}")" -run '^$' -fuzz "^${target#*:}\$" -fuzztime "${FUZZTIME:-60s}" -fuzzminimizetime 5x || status=1
done
# make test compares one fixed set of files with the JDK's parser.
CONFIGGEN_SEED=$(date +%s) "$go" test -count=1 ./internal/configgen -run TestTheJDK || status=1
exit "$status"
