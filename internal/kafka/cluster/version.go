package cluster

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
)

// Version is an Apache Kafka release.
type Version struct {
	Major, Minor int
	// Patch is UnknownPatch for a Confluent build, which numbers its patches separately,
	// and for a text with only two numbers.
	Patch int
}

// UnknownPatch sorts before every patch release.
const UnknownPatch = -1

var (
	versionNumbers = regexp.MustCompile(`^(\d{1,4})\.(\d{1,4})(?:\.(\d{1,4}))?`)
	confluentBuild = regexp.MustCompile(`-(ccs|ce)$`)
)

// ParseVersion reads 3.9.2, 3.9.1-amzn, 3.6-IV2 or 7.9.2-ccs. A Confluent version is
// converted to the Apache Kafka release that it is based on.
func ParseVersion(text string) (Version, bool) {
	m := versionNumbers.FindStringSubmatch(text)
	if m == nil {
		return Version{}, false
	}
	v := Version{Patch: UnknownPatch}
	v.Major, _ = strconv.Atoi(m[1]) // the pattern admits only digits
	v.Minor, _ = strconv.Atoi(m[2])
	switch {
	case !confluentBuild.MatchString(text) || v.Major < 5:
		if m[3] != "" {
			v.Patch, _ = strconv.Atoi(m[3])
		}
	case v.Major == 5:
		v.Major = 2
	case v.Major == 6:
		v.Major, v.Minor = 2, v.Minor+6
	default:
		v.Major -= 4
	}
	return v, true
}

// Compare orders versions from the oldest to the newest.
func (v Version) Compare(other Version) int {
	return cmp.Or(cmp.Compare(v.Major, other.Major), cmp.Compare(v.Minor, other.Minor), cmp.Compare(v.Patch, other.Patch))
}

// AtLeast reports whether v belongs to the given minor release or a later one.
func (v Version) AtLeast(major, minor int) bool {
	return v.Compare(Version{major, minor, UnknownPatch}) >= 0
}

// Release is the minor release, such as "3.9".
func (v Version) Release() string { return fmt.Sprintf("%d.%d", v.Major, v.Minor) }

func (v Version) String() string {
	if v.Patch == UnknownPatch {
		return v.Release()
	}
	return fmt.Sprintf("%s.%d", v.Release(), v.Patch)
}

// Upgradable reports whether the plan software can take this version to 3.9. Older
// brokers have no ApiVersions v3, and cannot use a ZooKeeper that 3.9 supports.
func (v Version) Upgradable() bool { return v.AtLeast(2, 4) && !v.AtLeast(3, 10) }
