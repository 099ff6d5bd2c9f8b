#!/bin/sh
# staticcheck.sh COMMIT: what staticcheck finds, tests included, on lines that came
# after COMMIT. Older lines are left as they are until somebody changes them.
set -eu
staticcheck=honnef.co/go/tools/cmd/staticcheck@v0.8.2
base=$1

git cat-file -e "$base^{commit}" 2>/dev/null || {
	echo "staticcheck: left out: no history back to $base here, so new lines cannot be told from old ones (git fetch --unshallow)" >&2
	exit 0
}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# New lines as FILE:FIRST:COUNT; of a file that git does not know yet, all. Moved files are followed.
{
	git diff --find-renames=30% -l0 --unified=0 --no-ext-diff --no-color --src-prefix=a/ --dst-prefix=b/ "$base" -- '*.go' |
		awk '/^\+\+\+ b\// { file = substr($0, 7) }
			/^@@ / { split(substr($3, 2), at, ","); print file ":" at[1] ":" (at[2] == "" ? 1 : at[2]) }'
	git ls-files --others --exclude-standard -- '*.go' | sed 's/$/:1:1000000/'
} > "$work/new"

sh deploy/package/tool.sh "$work" "$staticcheck"
# It exits 1 for findings. Error texts may begin with a capital: Kafka is a name.
PATH="$("${GO:-go}" env GOROOT)/bin:$PATH" GOFLAGS=-trimpath "$work/staticcheck" -checks inherit,-ST1005 ./... > "$work/found" 2> "$work/said" || [ -s "$work/found" ] || {
	cat "$work/said" >&2
	exit 1
}
awk -F: 'NR == FNR { n = ++spans[$1]; first[$1, n] = $2; count[$1, n] = $3; next }
	{ for (i = 1; i <= spans[$1]; i++) if ($2 >= first[$1, i] && $2 < first[$1, i] + count[$1, i]) { print; bad = 1; break } }
	END { exit bad }' "$work/new" "$work/found"
