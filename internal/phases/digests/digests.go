// Package digests compares the digest in an approval with that of a plan. It is pure.
package digests

import (
	"fmt"
	"strings"
)

// minLength is the shortest abbreviation that migrator prints.
const minLength = 8

// Match reports whether given is the full digest or an abbreviation of it.
func Match(given, full string) bool {
	longEnough := len(given) >= min(minLength, len(full))
	return given != "" && longEnough && strings.HasPrefix(full, strings.ToLower(given))
}

// Mismatch explains why Match has rejected a digest. It cannot tell an outdated digest from a wrong one.
func Mismatch(given string) string {
	switch {
	case strings.Trim(given, "0123456789abcdefABCDEF") != "":
		return fmt.Sprintf("digest %.80q is not hexadecimal", given)
	case len(given) < minLength:
		return fmt.Sprintf("digest %s is too short (specify at least its first %d characters)", given, minLength)
	}
	return fmt.Sprintf("digest %.80s does not match (it is outdated, mistyped or from another plan)", given)
}
