#!/bin/sh
# Runs staticcheck on all code, tests included. It fails on any finding that is not in
# staticcheck.known, which lists those in the files of the first release, without line numbers.
set -eu
staticcheck=honnef.co/go/tools/cmd/staticcheck@v0.8.2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

sh deploy/package/tool.sh "$work" "$staticcheck"
# It exits 1 for findings. Error texts may begin with a capital: Kafka is a name.
PATH="$("${GO:-go}" env GOROOT)/bin:$PATH" GOFLAGS="${BUILD_FLAGS:--trimpath}" "$work/staticcheck" -checks inherit,-ST1005 ./... > "$work/found" 2> "$work/said" || [ -s "$work/found" ] || {
	cat "$work/said" >&2
	exit 1
}
# A result from staticcheck's cache can have the absolute path of another checkout.
awk 'NR == FNR { known[$0]++; next }
	{ finding = $0; sub(/:[0-9]+:[0-9]+:/, ":", finding); finding = "/" finding
		for (k in known) if (known[k] > 0 && substr(finding, length(finding) - length(k)) == "/" k) { known[k]--; next }
		print; bad = 1 }
	END { exit bad }' test/staticcheck.known "$work/found"
