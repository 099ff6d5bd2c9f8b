#!/bin/sh
# cputime.sh COMMAND...: runs a command, and appends its CPU seconds, its elapsed seconds and its
# name to the file CPU_LOG. As the -exec of go test, its name is the directory of the package.
name=${CPU_NAME:-${PWD#"$CPU_ROOT"/}} log=$CPU_LOG
unset CPU_NAME
begun=$(date +%s)
"$@"
status=$?
times > "$log.$$" # not in a pipe, whose subshell has no children
awk -v name="$name" -v elapsed=$(($(date +%s) - begun)) -F '[ms ]+' \
	'NR == 2 { printf "%7.0f %7d  %s\n", $1 * 60 + $2 + $3 * 60 + $4, elapsed, name }' "$log.$$" >> "$log"
rm -f "$log.$$"
exit "$status"
