#!/bin/sh
# stage.sh LABEL COMMAND...: shows a command as one line, and its output only if it fails.
# At a terminal, the line has the elapsed time and the latest output. V=1 shows everything.
label=$1
shift
[ -z "${V:-}" ] || exec "$@"
log=$(mktemp) || exit
began=$(date +%s)
ticker=
trap '[ -z "$ticker" ] || kill "$ticker" 2>/dev/null; rm -f "$log"' EXIT
trap 'exit 130' HUP INT TERM

elapsed() { echo "$(($(date +%s) - began)) s"; }

printf '%s ... ' "$label"
if [ -t 1 ] && [ "${TERM:-dumb}" != dumb ]; then
	while sleep 1; do
		printf '\r%.79s\033[K' "$label ... $(elapsed)  $(tail -n 1 "$log" | sed 's/.\[[0-9;]*m//g' | tr -cd '[:print:]')"
	done &
	ticker=$!
fi
"$@" >"$log" 2>&1
status=$?
if [ -n "$ticker" ]; then
	kill -KILL "$ticker"
	wait "$ticker" 2>/dev/null
	ticker=
	printf '\r\033[K%s ... ' "$label"
fi
if [ "$status" = 0 ]; then
	echo "done ($(elapsed))"
else
	echo failed
	cat "$log" >&2
fi
exit "$status"
