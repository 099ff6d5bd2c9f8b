package findings

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestSettings_AreCheckedInEachMode(t *testing.T) {
	const key = "sasl.mechanism.controller.protocol"
	with := func(migrating, kraft string) Survey {
		s := healthy()
		s.Migration.Nodes[0].Settings = []config.Setting{{Key: key, Value: migrating, Modes: []cluster.Mode{cluster.ZKMigrating}}, {Key: key, Value: kraft, Modes: []cluster.Mode{cluster.KRaft}}}
		return s
	}
	judgeAll(t, []seen{
		{"while migrating", with("SCRAM-SHA-256", "PLAIN"), "MIG331", Found, "SCRAM-SHA-256"},
		{"in KRaft mode", with("PLAIN", "SCRAM-SHA-256"), "MIG331", Found, "SCRAM-SHA-256"},
		{"in neither", with("PLAIN", "GSSAPI"), "MIG331", Clear, ""},
	})
}
