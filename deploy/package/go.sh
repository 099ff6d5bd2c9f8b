#!/bin/sh
# go.sh GO checks that GO can build migrator, and otherwise prints where to get a suitable Go.
# Go 1.21 and later automatically download the release that go.mod requires.
command -v "$1" >/dev/null 2>&1 || {
	echo "Go is missing. Install 1.26 or newer from https://go.dev/dl/ and put its bin directory on PATH.${SUDO_USER:+ If $SUDO_USER has it, pass the PATH to sudo: sudo env \"PATH=\$PATH\" make install}" >&2
	exit 1
}
minor=$(GOTOOLCHAIN=local "$1" version | sed -n 's/^go version go1\.\([0-9]*\).*/\1/p')
[ -z "$minor" ] || [ "$minor" -ge 21 ] || {
	echo "This Go is 1.$minor, too old to build migrator. Install 1.26 or newer from https://go.dev/dl/ and put it first on PATH." >&2
	exit 1
}
