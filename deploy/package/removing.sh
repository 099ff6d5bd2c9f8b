#!/bin/sh
# Acts before a removal (deb: remove, rpm: 0). An upgrade restarts the service afterward instead.
set -e
case "$1" in
remove | 0) ;;
*) exit 0 ;;
esac
if [ -z "${DPKG_ROOT:-}" ] && [ -d /run/systemd/system ]; then
	echo "migrator: stopping the service. It first starts any node that it has stopped."
	systemctl disable --now migrator
fi
