#!/bin/sh
# Installs an older Java from conda-forge. Usage: java.sh MAJOR DEST
set -eu
# Parallel tests need the same Java: the second one waits here.
mkdir -p "$(dirname "$2")"
exec 9>"$2.lock"
flock 9
[ ! -x "$2/bin/java" ] || exit 0
command -v micromamba >/dev/null || {
	echo "java.sh: Java $1 is missing: install micromamba, or link $2 to a Java $1 installation" >&2
	exit 1
}
micromamba create --yes --quiet --prefix "$2" --channel conda-forge "openjdk=$1"
