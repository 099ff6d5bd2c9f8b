#!/bin/sh
# Installs the dependencies of the dashboard tests: Chromium, and the accessibility checker
# axe-core, which is fetched with npm and saved at DEST. Usage: install.sh DEST
# nginx and an OpenID Connect provider are installed next to DEST.
set -eu

dest=${1:?usage: install.sh DEST}
sh "$(dirname "$0")/install-servers.sh" "$(dirname "$dest")"
axe=axe-core@4.14.1

missing() {
	list=
	command -v chromium >/dev/null 2>&1 || command -v google-chrome >/dev/null 2>&1 || list="chromium"
	[ -f "$dest" ] || command -v npm >/dev/null 2>&1 || list="$list npm"
	echo "$list"
}

need=$(missing)
if [ -n "$need" ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
	echo "for tests: installing$(printf ' %s' $need)" >&2
	export DEBIAN_FRONTEND=noninteractive
	# shellcheck disable=SC2086 # a list of package names
	{ apt-get update -q && apt-get install -q -y --no-install-recommends $need; } >&2 ||
		echo "for tests: apt-get could not install$(printf ' %s' $need)" >&2
fi
need=$(missing)
[ -z "$need" ] || {
	echo "for tests: missing (package names of Debian):$(printf ' %s' $need)" >&2
	exit 1
}
[ -f "$dest" ] && exit 0
mkdir -p "$(dirname "$dest")"
aside=$(mktemp -d "$(dirname "$dest")/axe.XXXXXX")
trap 'rm -rf "$aside"' EXIT
(cd "$aside" && npm pack --silent "$axe" >/dev/null && tar xzf ./*.tgz package/axe.min.js) || {
	echo "for tests: npm could not fetch $axe" >&2
	exit 1
}
mv "$aside/package/axe.min.js" "$dest"
