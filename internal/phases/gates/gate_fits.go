package gates

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kraftlog"
)

// MetadataFits is evaluated before the metadata migration, because preflight may be weeks old by then.
const MetadataFits = "metadata-fits"

var metadataFitsGate = safety(MetadataFits, "MIG160", "Every config, quota and ACL in ZooKeeper fits into a metadata record.",
	"A value in ZooKeeper is too long for a metadata record.", judgeMetadataFits).
	with(Profile{ManualCheck: "no config value, quota name or ACL field in ZooKeeper is longer than 32,767 bytes; look at throttled replica lists first"})

func judgeMetadataFits(l *look) {
	l.todo = advice{"Each active controller would exit during the metadata migration, and the cluster would have no controller.",
		"Shorten or remove the value. " + cmdline.For(l.migration(), "migrator preflight").Code() + " prints the commands under MIG247."}
	scan, ok := useAged(l, "topics in ZooKeeper", l.v.Snapshot.ZKTopics, topicsRule(l.v))
	if !ok {
		return
	}
	settings, known := scan.Settings.Get()
	if l.knowsSettings(scan); !known {
		l.todo = advice{"A value that Kafka cannot parse would also abort the metadata migration.",
			"Run " + cmdline.For(l.migration(), "migrator preflight").Code() + ", which names each unreadable or invalid znode with its remedy."}
	}
	for _, found := range settings.Oversized() {
		l.bad("", "%s, but the limit is %d", sanitize.Line(found), kraftlog.MaxStringBytes)
	}
	l.pass("no value is longer than %d bytes", kraftlog.MaxStringBytes)
}
