#!/bin/sh
# Installs MIT Kerberos for the tests of GSSAPI, and faketime to skew its clock.
set -eu

missing() {
	list=
	[ -x /usr/sbin/krb5kdc ] || list="krb5-kdc"
	[ -x /usr/sbin/kadmin.local ] || list="$list krb5-admin-server"
	command -v faketime >/dev/null 2>&1 || list="$list faketime"
	echo "$list"
}

need=$(missing)
[ -n "$need" ] || exit 0
if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
	echo "for tests: installing$(printf ' %s' $need)" >&2
	export DEBIAN_FRONTEND=noninteractive
	# shellcheck disable=SC2086 # a list of package names
	{ apt-get update -q && apt-get install -q -y --no-install-recommends $need; } >&2 ||
		echo "for tests: apt-get could not install$(printf ' %s' $need)" >&2
fi
need=$(missing)
[ -z "$need" ] || {
	echo "for tests: missing (package names of Debian and Ubuntu):$(printf ' %s' $need)" >&2
	exit 1
}
