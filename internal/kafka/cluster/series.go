package cluster

// Series4 is Kafka 4.1 and all that came after it: their requests do not tell them apart.
const Series4 = "4.x"

// Bridge is the last series with ZooKeeper, which every migration runs on.
const Bridge = "3.9"

// Series is what the requests of a node tell of its version: 3.7 of 3.7.2, Series4 of 4.1.1.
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

// Features of a KRaft cluster that plans raise.
const (
	MetadataVersion = "metadata.version"
	KRaftVersion    = "kraft.version" // 1: the quorum is dynamic
)
