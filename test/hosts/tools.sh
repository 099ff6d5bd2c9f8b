#!/bin/sh
# Installs Docker Compose, Kubernetes, CoreDNS and Helm from conda-forge, and prints their directory.
set -eu
prefix=$(cd "$(dirname "$0")/../.." && pwd)/.lab/container-tools
if [ ! -e "$prefix/complete" ]; then
	command -v micromamba >/dev/null 2>&1 || { echo "the suites compose and kubernetes need micromamba: install it and run them again" >&2 && exit 1; }
	rm -rf "$prefix"
	micromamba create -q -y -p "$prefix" -c conda-forge --override-channels \
		kubernetes-server=1.34.3 kubernetes-client=1.34.3 coredns kubernetes-helm docker-compose >&2
	touch "$prefix/complete"
fi
echo "$prefix/bin"
