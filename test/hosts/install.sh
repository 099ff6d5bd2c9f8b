#!/bin/sh
# Installs the tools that run containers as test hosts: a container engine, and a tool that builds
# a minimal system from the distribution's packages. The other packages are for Kubernetes.
set -eu

missing() {
	list=
	command -v dockerd >/dev/null 2>&1 || list="docker.io containerd runc"
	command -v mmdebstrap >/dev/null 2>&1 || list="$list mmdebstrap"
	command -v etcd >/dev/null 2>&1 || list="$list etcd-server"
	command -v iptables >/dev/null 2>&1 || list="$list iptables"
	command -v ip >/dev/null 2>&1 || list="$list iproute2"
	[ -x /usr/lib/cni/bridge ] || list="$list containernetworking-plugins"
	echo "$list"
}

need=$(missing)
[ -n "$need" ] || exit 0
if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
	echo "for hosts: installing$(printf ' %s' $need)" >&2
	export DEBIAN_FRONTEND=noninteractive
	# The distribution's container engine must not run, because the tests start their own.
	# shellcheck disable=SC2086 # a list of package names
	{ apt-get update -q && apt-get install -q -y --no-install-recommends $need; } >&2 ||
		echo "for hosts: apt-get could not install$(printf ' %s' $need)" >&2
fi
need=$(missing)
[ -z "$need" ] || {
	echo "for hosts: missing (package names of Debian and Ubuntu):$(printf ' %s' $need)" >&2
	exit 1
}
