# Defines the deb and rpm packages. package.sh builds them in a directory that is laid out like a
# root file system, and sets ARCH, RELEASE, REVISION and SOURCE_DATE_EPOCH.
name: migrator
arch: ${ARCH}
version: ${RELEASE}
release: ${REVISION}
section: admin
maintainer: migrator
license: Apache-2.0
description: |-
  migrate Apache Kafka clusters from ZooKeeper to KRaft
  A service, CLI and dashboard that migrate a cluster with gated rolling restarts,
  and can roll back until the migration is finalized.

# Directories shared with other packages are not listed, because an rpm would change their modes.
contents:
  - {src: usr/bin/migrator, dst: /usr/bin/migrator}
  - {src: usr/lib/systemd/system/migrator.service, dst: /usr/lib/systemd/system/migrator.service}
  - {src: usr/share/man/man1/*, dst: /usr/share/man/man1/}
  - {src: usr/share/bash-completion/completions/migrator, dst: /usr/share/bash-completion/completions/migrator}
  - {src: usr/share/zsh/site-functions/_migrator, dst: /usr/share/zsh/site-functions/_migrator}
  - {src: usr/share/fish/vendor_completions.d/migrator.fish, dst: /usr/share/fish/vendor_completions.d/migrator.fish}
  - {src: usr/share/doc/migrator, dst: /usr/share/doc/migrator, type: tree}
  - {dst: /etc/migrator, type: dir}
  # dpkg prompts whenever both sides have changed a conffile, which fails an unattended upgrade.
  # The deb therefore has templates, which installed.sh copies. rpm keeps an edited file without asking.
  - {src: etc/migrator/*, dst: /usr/share/migrator/, packager: deb}
  - {src: etc/migrator/migrations.yaml, dst: /etc/migrator/migrations.yaml, packager: rpm, type: config|noreplace, file_info: {mode: 0644}}
  - {src: etc/migrator/environment, dst: /etc/migrator/environment, packager: rpm, type: config|noreplace, file_info: {mode: 0600}}

scripts:
  postinstall: scripts/installed.sh
  preremove: scripts/removing.sh
  postremove: scripts/removed.sh

# Only `migrator rehearse` needs Java and Maven.
overrides:
  deb:
    depends: [passwd]
    suggests: [openjdk-17-jre-headless, maven]
  rpm:
    depends: [shadow-utils]
    suggests: [java-17-openjdk-headless, maven]

rpm:
  buildhost: localhost
