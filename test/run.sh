#!/bin/sh
# The body of `make test`. Tests on real processes poll while they wait, so they cost
# more the longer they take: the lab starts when all other packages but test/wide have
# ended. Work without real-time deadlines fills the idle time.
# shellcheck disable=SC2086 # lists of packages
set -eu
go=${GO:-go}
run="$go test -count=1 -vet=off -timeout 60m"
slowest='./test/browser ./internal/remote' # started first
others=$("$go" list ./... | grep -Ev '/(test/(lab|install|wide|browser)|internal/remote|engine/orchestrate)$')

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

"$go" build ./... # once, instead of in both branches

# Linux shares processors between sessions before it looks at nice values, and each
# node of the lab has a session. So the background work gets one with a low priority.
log=$(mktemp)
setsid nice -n 19 sh -ec "
	{ echo 19 > /proc/self/autogroup; } 2>/dev/null || true
	${MAKE:-make} --no-print-directory lint
	$run ./test/install ./internal/engine/orchestrate
	CGO_ENABLED=1 $run -short -race -run '^($concurrent)\$' ./internal/engine/orchestrate
" > "$log" 2>&1 &
background=$!
trap 'rm -f "$log"; kill -TERM "-$background" 2>/dev/null || true' EXIT
trap 'exit 1' HUP INT TERM

status=0
$run ./test/wide & # outlasts the other packages, so the lab does not wait for it
wide=$!
$run -p 4 $slowest $others || status=1
CGO_ENABLED=1 $run -short -race -skip OpenAPI ./internal/engine/status ./internal/server/httpapi &
race=$!
GOGC=100 $run ./test/lab || status=1
for job in "$wide" "$race" "$background"; do
	wait "$job" || status=1
done
cat "$log"
exit "$status"
