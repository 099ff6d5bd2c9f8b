#!/bin/sh
# Prints the package revision: 1 for the commit that set the version, and one more for each later
# commit. A package manager therefore treats every later build as an upgrade.
set -eu
git() { command git -c safe.directory='*' "$@"; }
if [ -n "${PACKAGE_REVISION:-}" ]; then
	echo "$PACKAGE_REVISION"
elif [ ! -e .git ] || [ "$(git rev-parse --is-shallow-repository)" != false ]; then
	echo "package: the revision is counted from the Git history, which is missing or shallow here. Use a full clone (git fetch --unshallow), or set PACKAGE_REVISION." >&2
	exit 1
else
	released=$(git log -1 --format=%H -- internal/base/buildinfo/RELEASE)
	later=$(git rev-list --count "$released..HEAD")
	echo $((later + 1))
fi
