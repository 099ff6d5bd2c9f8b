#!/bin/sh
# tool.sh DIR PACKAGE@VERSION builds a Go program for this machine into DIR. Go asks the
# module proxy even if it has the version, so one failed request must not end a build.
set -eu
for attempt in 1 2 3; do
	env -u GOOS -u GOARCH GOFLAGS="${BUILD_FLAGS:--trimpath}" GOBIN="$1" "${GO:-go}" install "$2" && exit
	echo "attempt $attempt of 3 to build $2 failed" >&2
done
exit 1
