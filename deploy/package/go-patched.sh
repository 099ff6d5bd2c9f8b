#!/bin/sh
# go-patched.sh VERSION fails if that Go release has known vulnerabilities in code that migrator
# calls. Update the patterns when `make vuln` reports the standard library.
release=${1%%[ -]*} # without a vendor's suffix
case $release in
go1.26.[0-9] | go1.26[a-z]*) fixed=go1.26.10 ;;
go1.27.[0-2] | go1.27[a-z]*) fixed=go1.27.3 ;;
*) exit 0 ;;
esac
echo "$release has known vulnerabilities in code that migrator calls, and the packages would contain them." >&2
[ "${ALLOW_VULNERABLE_GO:-}" = 1 ] || {
	echo "Run: GOTOOLCHAIN=$fixed make package" >&2
	echo "For a test build, or if your vendor has patched this Go, add ALLOW_VULNERABLE_GO=1." >&2
	exit 1
}
