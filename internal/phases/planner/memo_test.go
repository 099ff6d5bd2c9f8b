package planner

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// Without log.dirs, a controller would write to /tmp/kafka-logs instead of the formatted
// directories.
func TestRender_ControllerDefaultsToConfiguredLogDirs(t *testing.T) {
	settings := configgen.Settings{KafkaVersion: "3.9.2", MetadataVersion: "3.9", ZooKeeperConnect: "zk:2181",
		Quorum:      configgen.Quorum{Mode: configgen.StaticQuorum, ListenerName: "CONTROLLER", ListenerProtocol: "PLAINTEXT", Voters: []cluster.Node{{ID: 3001, Role: cluster.Controller, Host: "c1", Port: 9093}}},
		InterBroker: configgen.InterBroker{Listener: "PLAINTEXT", Protocol: "PLAINTEXT"}}
	for name, c := range map[string]struct {
		overrides []config.Setting
		current   string
		start     []string
		want      string
	}{
		"no override":                 {nil, "", []string{"systemctl", "start", "kafka"}, "log.dirs=/a,/b"},
		"override in settings":        {[]config.Setting{{Key: "log.dirs", Value: "/b"}}, "", nil, "log.dirs=/b"},
		"existing file with log.dirs": {nil, "log.dirs=/c\n", nil, "log.dirs=/c"},
		"existing file with log.dir":  {nil, "log.dir=/d\n", nil, "log.dir=/d"},
		"a container":                 {nil, "", []string{"docker", "start", "kafka"}, ""},
	} {
		n := config.Node{Node: settings.Quorum.Voters[0], LogDirs: []string{"/a", "/b"}, Settings: c.overrides, Commands: config.Commands{Start: c.start}}
		got, err := (*Memo)(nil).render(rendering{mode: cluster.KRaftMigrating}, n, []byte(c.current), settings)
		if (err != nil) != (c.want == "") || err == nil && !strings.Contains(string(got.File), c.want+"\n") || strings.Count(string(got.File), "log.dir") > 1 {
			t.Errorf("%s: %v\n%s", name, err, got.File)
		}
	}
}
