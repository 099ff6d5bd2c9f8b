package findings

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

func TestTemporaryMetadata(t *testing.T) {
	with := func(dir, properties string, storage facts.Fact[Storage]) Survey {
		s := healthy()
		n := &s.Migration.Nodes[3]
		n.LogDirs, n.Properties = []string{dir}, properties
		s.Machines[n.ID] = Machine{Storage: map[string]facts.Fact[Storage]{dir: storage}}
		return s
	}
	const file = "/etc/kafka/controller.properties"
	unknown := facts.Unknown[Storage]("stat: not found", "test", time.Unix(3600, 0))
	contained := with("/tmp/kafka-logs", file, known(Storage{Resolved: "/tmp/kafka-logs", FileSystem: "xfs"}))
	contained.Migration.Nodes[3].Access = config.Access{Kind: config.Wrapper, Argv: []string{"docker", "exec"}}
	judgeAll(t, []seen{
		{"a disk", with("/tmpdata/m", file, known(Storage{Resolved: "/tmpdata/m", FileSystem: "xfs"})), "MIG485", Clear, ""},
		{"the stock directory", with("/tmp/kafka-logs-metadata", file, unknown), "MIG485", Found, "temporary directory"},
		{"Kafka is in /tmp too", with("/tmp/kafka-logs-metadata", "/tmp/kafka/c.properties", unknown), "MIG485", Found, "temporary directory"},
		{"a symlink", with("/data/m", file, known(Storage{Resolved: "/var/tmp/m", FileSystem: "xfs"})), "MIG485", Found, "temporary directory"},
		{"tmpfs", with("/data/m", file, known(Storage{Resolved: "/data/m", FileSystem: "tmpfs"})), "MIG485", Found, "in memory"},
		{"a shared directory", with("/data/m", file, known(Storage{Shared: true})), "MIG477", Found, "chmod 700"},
		{"a private directory", with("/data/m", file, known(Storage{})), "MIG477", Clear, ""},
		{"a rehearsal", with("/tmp/lab/3001/data", "/tmp/lab/3001/c.properties", unknown), "MIG485", Clear, ""},
		{"a volume in a container", contained, "MIG485", Clear, ""},
		{"an unknown file system", with("/data/m", file, unknown), "MIG360", Unknown, "stat: not found"},
	})
}

func TestUnevenRacks(t *testing.T) {
	uneven := healthy()
	uneven.Snapshot.Registered = known([]facts.Registration{{ID: 1, Rack: "a"}, {ID: 2, Rack: "a"}, {ID: 3, Rack: "c"}})
	judgeAll(t, []seen{
		{"one broker in each rack", healthy(), "MIG486", Clear, ""},
		{"two and one", uneven, "MIG486", Found, "about 50%"},
	})
}
