#!/bin/sh
# licences.sh collects the license texts of all code linked into migrator from the module
# cache, at the versions in go.mod. It fails if a module has no license, because the binary
# could not be redistributed.
set -eu
go=${GO:-go}
modules=$($go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}' ./cmd/migrator)
modules=$(echo "$modules" | sort -u)
echo "migrator contains the modules below and Go's standard library, each under its own licence."
printf '%s\n' "$modules" "Go $($go env GOVERSION) $($go env GOROOT)" | while read -r path version dir; do
	found=
	for f in "$dir"/LICENSE* "$dir"/LICENCE* "$dir"/COPYING* "$dir"/NOTICE*; do
		[ -f "$f" ] || continue
		case $f in */NOTICE*) ;; *) found=yes ;; esac
		printf '\n======== %s %s: %s\n\n' "$path" "$version" "${f##*/}"
		cat "$f"
	done
	[ -n "$found" ] || { echo "licences.sh: $path $version has no licence file" >&2; exit 1; }
done
