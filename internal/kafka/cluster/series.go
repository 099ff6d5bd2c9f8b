package cluster

// Series4 covers Kafka 4.1 and later, which cannot be distinguished by their API versions.
const Series4 = "4.x"

// Bridge is the last series that supports ZooKeeper. Every migration runs on it.
const Bridge = "3.9"

// Series returns the part of a version that a node's API versions reveal: 3.7 for 3.7.2, and
// Series4 for 4.1.1.
func Series(version string) string {
	v, ok := ParseVersion(version)
	switch {
	case !ok:
		return ""
	case v.Major == 4 && v.Minor > 0:
		return Series4
	default:
		return v.Release()
	}
}

// KRaft features whose levels plans raise.
const (
	MetadataVersion = "metadata.version"
	KRaftVersion    = "kraft.version" // level 1 means a dynamic quorum
)
