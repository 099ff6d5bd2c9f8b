#!/bin/sh
# Runs after a removal, which keeps the data. dpkg --purge deletes the data and reports that.
set -e
root=${DPKG_ROOT:-}
[ -n "$root" ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload
case "$1" in
remove | 0)
	# A purge runs this case first, so the message must be correct for a removal and for a purge.
	echo "migrator: removed the program. Only a purge deletes the configuration in /etc/migrator and the data in /var/lib/migrator."
	;;
purge)
	rm -f "$root/etc/migrator/migrations.yaml" "$root/etc/migrator/environment"
	echo "migrator: purged /etc/migrator/migrations.yaml and /etc/migrator/environment."
	if [ -d "$root/var/lib/migrator" ]; then
		echo "migrator: deleting /var/lib/migrator: journals, backups of znodes and properties files, and the service's SSH keys."
		rm -rf "$root/var/lib/migrator"
	fi
	if [ -n "$(ls -A "$root/etc/migrator" 2>/dev/null)" ]; then
		echo "migrator: kept the other files in /etc/migrator, and the user migrator."
	else
		rm -rf "$root/etc/migrator"
		echo "migrator: kept the user migrator."
	fi
	;;
esac
