#!/bin/sh
# The body of `make test`. Tests on real processes poll while they wait, so they cost more the
# longer they take: the lab starts when the other packages have ended. The simulations have no
# real-time deadlines, and fill the idle time of both. Everything shares one build.
# shellcheck disable=SC2086 # lists of words
set -eu
go=${GO:-go}
work=$(mktemp -d)
cp test/cputime.sh "$work" # -exec cannot take a path with spaces
export CPU_LOG="$work/cpu" CPU_ROOT="$PWD"
# Compilers and linkers are short-lived, so they collect garbage only near a limit. Tests run as usual.
uncollected='env GOGC=off GOMEMLIMIT=1GiB'
printf '#!/bin/sh\nexec env -u GOMEMLIMIT GOGC="${TEST_GOGC:-400}" %s "$@"\n' "$work/cputime.sh" > "$work/exec"
chmod +x "$work/exec"
run="$uncollected $go test -count=1 -vet=off -timeout 60m -exec $work/exec"
slowest='./test/browser ./internal/remote' # started first

background=
trap 'for group in $background; do kill -TERM "-$group" 2>/dev/null || true; done; rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

stage='sh deploy/package/stage.sh'
$stage 'Getting Go modules' "$go" list -deps -test -f '{{""}}' ./...
# The build, which both branches below need, uses the time that downloads leave idle.
CPU_NAME='(go build)' setsid "$work/cputime.sh" $uncollected "$go" build ./... &
background=$!
${MAKE:-make} --no-print-directory jars sshd kdc chromium promtool
echo 'Building and testing; this takes 15 minutes on two cores, and up to 25 on slow ones.'
wait "$background"
others=$("$go" list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... | grep -Ev '/(test/(lab|install|wide|browser)|internal/remote|engine/orchestrate)$')

# go test prints its results in order, so a slow package hides the progress of the others.
: > "$CPU_LOG"
setsid sh -c 'minutes=0
	while sleep 60; do echo "... $((minutes += 1)) min: $(grep -vc "(" "$CPU_LOG") of $0 packages tested"; done' \
	"$(echo $slowest $others orchestrate lab | wc -w)" &
background=$!

status=0
# A background job ignores Ctrl-C, so each gets a process group that the trap ends.
setsid $run ./internal/engine/orchestrate &
simulations=$! background="$background $!"
$run -p 4 $slowest $others || status=1
TEST_GOGC=100 $run ./test/lab || status=1
wait "$simulations" || status=1

times > "$work/total"
printf '\n%7s %7s  %s\n' 'CPU s' 'wall s' 'package'
sort -rn "$CPU_LOG" | awk -v all="${V:-}" 'all || NR <= 10 { print; next } { rest += $1 } END { if (!all) printf "%7.0f %7s  (other packages)\n", rest, "" }'
awk -F '[ms ]+' 'NR == FNR { split($0, field, " "); listed += field[1]; next }
	FNR == 2 { total = $1 * 60 + $2 + $3 * 60 + $4
		printf "%7.0f %7s  (installing tools, compiling and linking tests)\n%7.0f %7s  total\n", total - listed, "", total, "" }' "$CPU_LOG" "$work/total"
if [ "$status" = 0 ]; then echo 'All tests passed.'; else echo 'FAILED: see the messages above.' >&2; fi
exit "$status"
