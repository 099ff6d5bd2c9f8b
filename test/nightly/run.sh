#!/bin/sh
# run.sh [SUITE...]: runs nightly suites one after another, all of them by default.
# A failure does not stop the remaining suites. The summary has each result and time.
set -eu
cd "$(dirname "$0")/../.."
go=${GO:-go}
table=test/nightly/suites.txt
known="$(awk '/^[a-z]/ && !seen[$1]++ { printf "%s ", $1 }' "$table")simulation race examples"
export MIGRATOR_NIGHTLY=1

# shellcheck disable=SC2086 # a list of names
[ $# -gt 0 ] || set -- $known
for suite; do
	case " $known " in
	*" $suite "*) ;;
	*) echo "unknown suite \"$suite\": choose from $known" >&2 && exit 2 ;;
	esac
done

run_suite() {
	case $1 in
	simulation)
		SIM_SWEEP=1 SIM_N=3000 "$go" test -count=1 -timeout 80m ./internal/engine/orchestrate ./test/resilience ./test/wide
		return
		;;
	examples)
		sh test/nightly/tools.sh pip3:python3-pip && sh test/ci/lint.sh
		return
		;;
	race)
		# shellcheck disable=SC2046 # a list of packages
		MIGRATOR_NIGHTLY='' CGO_ENABLED=1 "$go" test -count=1 -short -race -timeout 80m $("$go" list ./... | grep -v /test/lab)
		return
		;;
	esac
	package=$(awk -v suite="$1" '$1 == suite { print $2; exit }' "$table")
	tests=$(awk -v suite="$1" '$1 == suite { printf "%s%s", separator, $3; separator = "|" }' "$table")
	[ "$package" != test/hosts ] || sh test/hosts/install.sh || return
	[ "$1" != handover ] || sh test/nightly/tools.sh ansible-playbook:ansible-core hiera:hiera || return
	"$go" test -count=1 -v -timeout 80m -run "^($tests)\$" "./$package"
}

summary='' status=0
for suite; do
	start=$(date +%s) result=passed
	run_suite "$suite" || result=FAILED status=1
	seconds=$(($(date +%s) - start))
	summary="$summary$(printf '%-11s %s in %d min %d s' "$suite" "$result" $((seconds / 60)) $((seconds % 60)))
"
done
printf '\n%s' "$summary"
exit "$status"
