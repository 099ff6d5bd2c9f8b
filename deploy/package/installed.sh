#!/bin/sh
# Runs after an install or an upgrade. dpkg passes `configure` and the previous version, and rpm
# passes the number of installed versions. DPKG_ROOT is the root of another, offline system.
set -e
root=${DPKG_ROOT:-}
case "$1 ${2:-}" in
"configure " | "1 ") first=yes ;;
configure* | [2-9]*) first= ;;
*) exit 0 ;;
esac

entry() { if [ -n "$root" ]; then grep '^migrator:' "$root/etc/passwd"; else getent passwd migrator; fi; }
entry >/dev/null ||
	useradd ${root:+--prefix "$root"} --system --user-group --home-dir /var/lib/migrator --no-create-home --shell /usr/sbin/nologin migrator
if [ ! -d "$root/var/lib/migrator" ]; then
	mkdir -p -m 0700 "$root/var/lib/migrator"
	chown "$(entry | cut -d: -f3,4)" "$root/var/lib/migrator"
fi

template() { [ -e "$root/etc/migrator/$2" ] || install -m "$1" "$root/usr/share/migrator/$2" "$root/etc/migrator"; }
if [ "$1" = configure ] && [ -n "$first" ]; then
	template 0644 migrations.yaml
	template 0600 environment
fi

if [ -z "$root" ] && [ -d /run/systemd/system ]; then
	systemctl daemon-reload
	if systemctl is-active --quiet migrator; then
		echo "migrator: restarting the service. It first starts any node that it has stopped, and then resumes the migration."
		systemctl restart migrator ||
			echo "migrator: the service failed to restart. No data is lost. For the cause, run: journalctl -u migrator -n 20" >&2
		exit 0
	fi
fi
if [ -z "$first" ]; then
	echo "migrator: installed; the service is not running. To start it, run: systemctl enable --now migrator"
	exit 0
fi
cat <<'EOF'
migrator: installed; the service is not running yet. These commands check your cluster without changing it:
  migrator init --zookeeper ZOOKEEPER.CONNECT --ssh USER
  migrator preflight
Quick start: /usr/share/doc/migrator/docs/first-hour.md. To try it without a cluster, run: migrator demo
EOF
