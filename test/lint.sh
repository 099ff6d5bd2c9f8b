#!/bin/sh
# Runs staticcheck and errcheck on all code, tests included. It fails on any finding that is not in
# lint.known, which lists those in the files of the first release, without line numbers.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# lint PACKAGE@VERSION ARG...: a linter exits 1 for findings, but also if it cannot run.
lint() {
	sh deploy/package/tool.sh "$work" "$1"
	program=$work/$(basename "${1%@*}")
	shift
	PATH="$("${GO:-go}" env GOROOT)/bin:$PATH" GOFLAGS="${BUILD_FLAGS:--trimpath}" "$program" "$@" ./... > "$work/output" 2> "$work/errors" || [ -s "$work/output" ] || {
		cat "$work/errors" >&2
		exit 1
	}
	cat "$work/output" >> "$work/found"
}

# Error texts may begin with a capital, because Kafka is a name.
lint honnef.co/go/tools/cmd/staticcheck@v0.8.2 -checks inherit,-ST1005
lint github.com/kisielk/errcheck@v1.30.0 -exclude test/errcheck.exclude
# A result from staticcheck's cache can have the absolute path of another checkout.
awk 'NR == FNR { known[$0]++; next }
	{ finding = $0; sub(/:[0-9]+:[0-9]+:/, ":", finding); finding = "/" finding
		for (k in known) if (known[k] > 0 && substr(finding, length(finding) - length(k)) == "/" k) { known[k]--; next }
		print; bad = 1 }
	END { exit bad }' test/lint.known "$work/found"
