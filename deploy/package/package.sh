#!/bin/sh
# package.sh OUT ARCH...: writes a deb, an rpm and a tar.gz for each architecture to OUT/package,
# with a CycloneDX SBOM and SHA256SUMS. It needs the output of `make build licences` in OUT.
# The build is reproducible.
set -eu
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.45.2
cyclonedx=github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0

out=$(realpath "$1")
shift
GO=${GO:-go}
RELEASE=$(cat internal/base/buildinfo/RELEASE)
REVISION=$(sh deploy/package/revision.sh)
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || stat -c %Y internal/base/buildinfo/RELEASE)}"
export GO RELEASE REVISION SOURCE_DATE_EPOCH
umask 022

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
# The tools are built for this host, regardless of the target architecture.
for tool in "$nfpm" "$cyclonedx"; do
	sh deploy/package/tool.sh "$work/tools" "$tool"
done

# These files are the same for all architectures. The native binary generates the man pages.
root=$work/root name=migrator-$RELEASE
sh deploy/package/install.sh "$out" "$root/usr"
install -D -m 0644 deploy/package/migrator.service "$root/usr/lib/systemd/system/migrator.service"
install -D -m 0644 deploy/package/environment "$root/etc/migrator/environment"
install -m 0644 cmd/migrator/unfilled.yaml "$root/etc/migrator/migrations.yaml"
install -D -t "$root/scripts" deploy/package/installed.sh deploy/package/removing.sh deploy/package/removed.sh
cp deploy/package/nfpm.yaml "$root"

rm -rf "$out/package"
mkdir "$out/package"
for ARCH; do
	export ARCH
	GOOS=linux GOARCH=$ARCH make -s build OUT="$work/$ARCH"
	install -m 0755 "$work/$ARCH/migrator" "$root/usr/bin/migrator"
	for kind in deb rpm; do
		(cd "$root" && "$work/tools/nfpm" package --config nfpm.yaml --packager "$kind" --target "$out/package/")
	done
	tar --create --directory "$root/usr" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
		--transform "s,^\.,$name," --exclude=./lib . | gzip -n > "$out/package/$name-linux-$ARCH.tar.gz"
done
# It warns that migrator itself is in no module proxy.
PATH="$("$GO" env GOROOT)/bin:$PATH" GOFLAGS=-trimpath "$work/tools/cyclonedx-gomod" bin -json -licenses -noserial -notimestamp -version "$RELEASE" -output "$out/package/$name.cdx.json" "$out/migrator" 2> "$work/errors" || {
	cat "$work/errors" >&2
	exit 1
}
(cd "$out/package" && sha256sum -- * > SHA256SUMS)
ls -l "$out/package"
