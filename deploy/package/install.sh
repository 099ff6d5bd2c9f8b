#!/bin/sh
# install.sh OUT PREFIX: installs the output of `make build licences`, the man pages, the shell
# completions and the manual under PREFIX.
set -eu
out=$1 share=$2/share
mkdir -p "$2" 2>/dev/null && [ -w "$2" ] || {
	echo "install: $2 is not writable: install under your home directory with \`make install PREFIX=\$HOME/.local\`, or as root" >&2
	exit 1
}
install -D -m 0755 "$out/migrator" "$2/bin/migrator"
install -d "$share/man/man1" "$share/bash-completion/completions" "$share/zsh/site-functions" "$share/fish/vendor_completions.d"
"$out/migrator" man "$share/man/man1"
gzip -9nf "$share"/man/man1/migrator*.1
"$out/migrator" completion bash > "$share/bash-completion/completions/migrator"
"$out/migrator" completion zsh > "$share/zsh/site-functions/_migrator"
"$out/migrator" completion fish > "$share/fish/vendor_completions.d/migrator.fish"

# The manual keeps its directory layout, so that relative links work.
manual=$share/doc/migrator
install -D -m 0644 -t "$manual" README.md CHANGELOG.md CONTRIBUTING.md LICENSE migrations.yaml "$out/LICENCES"
find docs deploy/grafana deploy/kubernetes deploy/nginx deploy/prometheus deploy/package/migrator.service -type f ! -name '*.test.yml' | while read -r file; do
	mode=0644
	[ ! -x "$file" ] || mode=0755
	install -D -m "$mode" "$file" "$manual/$file"
done
