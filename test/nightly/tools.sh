#!/bin/sh
# tools.sh PROGRAM:PACKAGE...: installs the Debian packages of the programs that are missing.
set -eu
packages=
for pair; do
	command -v "${pair%:*}" >/dev/null 2>&1 || packages="$packages ${pair#*:}"
done
[ -n "$packages" ] || exit 0
[ "$(id -u)" = 0 ] || { echo "this suite needs the packages$packages: install them and run it again" >&2 && exit 1; }
apt-get update -q
# shellcheck disable=SC2086 # a list of package names
DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends $packages
