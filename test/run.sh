#!/bin/sh
# The body of `make test`. Tests on real processes spend much of their time waiting, so
# work that only needs a processor runs beside them at the lowest priority.
set -eu
go=${GO:-go}
background='./internal/engine/orchestrate ./test/install' # no real-time deadlines
race='./internal/engine/orchestrate ./internal/engine/status ./internal/server/httpapi'
others=$("$go" list ./... | grep -Ev '/(test/lab|test/install|engine/orchestrate)$')

cc=$("$go" env CC)
if ! command -v "$cc" >/dev/null && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
	apt-get update -qq && apt-get install -y -qq --no-install-recommends gcc libc6-dev
fi
command -v "$cc" >/dev/null || { echo "the race detector needs a C compiler: install $cc" >&2; exit 1; }

"$go" build ./... # once, instead of in both branches

log=$(mktemp)
trap 'rm -f "$log"' EXIT
nice -n 19 sh -ec "
	${MAKE:-make} --no-print-directory lint
	$go test -count=1 -vet=off -timeout 60m $background
	CGO_ENABLED=1 $go build -race $race
" > "$log" 2>&1 &
beside=$!

status=0
# shellcheck disable=SC2086 # lists of packages
"$go" test -count=1 -vet=off -p 4 -timeout 40m $others || status=1
GOGC=100 "$go" test -count=1 -vet=off -timeout 40m ./test/lab || status=1
wait "$beside" || status=1
cat "$log"
# shellcheck disable=SC2086
CGO_ENABLED=1 "$go" test -count=1 -vet=off -short -race -timeout 40m $race || status=1
exit "$status"
