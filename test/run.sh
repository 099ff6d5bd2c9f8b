#!/bin/sh
# The body of `make test`. Tests on real processes spend much of their time waiting, so
# three lanes run at once: the lab, the other packages, and, at the lowest priority,
# the work that has no real-time deadline.
# shellcheck disable=SC2086 # lists of packages
set -eu
go=${GO:-go}
run="$go test -count=1 -vet=off -timeout 60m"
others=$("$go" list ./... | grep -Ev '/(test/lab|test/install|engine/orchestrate)$')

# The loop's tests that have concurrent actions, commands or readers. The nightly
# suite "race" runs the rest.
concurrent=$(cd internal/engine/orchestrate &&
	cat responsive_test.go answer_test.go approvals_test.go board_test.go failure_test.go faults_test.go \
		keep_test.go lock_test.go roll_test.go series_test.go)
concurrent=$(printf '%s\n' "$concurrent" | sed -n 's/^func \(Test[A-Za-z0-9_]*\).*/\1/p' | paste -sd '|')

cc=$("$go" env CC)
if ! command -v "$cc" >/dev/null && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
	apt-get update -qq && apt-get install -y -qq --no-install-recommends gcc libc6-dev
fi
command -v "$cc" >/dev/null || { echo "the race detector needs a C compiler: install $cc" >&2; exit 1; }

"$go" build ./... # once, instead of in every lane

logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT

GOGC=100 $run ./test/lab > "$logs/lab" 2>&1 &
lab=$!

nice -n 19 sh -ec "
	${MAKE:-make} --no-print-directory lint
	$run ./internal/engine/orchestrate ./test/install
	CGO_ENABLED=1 $run -short -race -run '^($concurrent)\$' ./internal/engine/orchestrate
" > "$logs/background" 2>&1 &
background=$!

status=0
$run -p 2 $others || status=1
CGO_ENABLED=1 $run -short -race -skip OpenAPI ./internal/engine/status ./internal/server/httpapi || status=1
wait "$lab" || status=1
wait "$background" || status=1
cat "$logs/lab" "$logs/background"
exit "$status"
