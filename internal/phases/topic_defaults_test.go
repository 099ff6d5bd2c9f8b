package phases

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
)

func withBrokerLines(s facts.Snapshot, lines string) facts.Snapshot {
	for _, n := range migration().Inventory().Brokers {
		file, _ := s.Files[n.ID].Get()
		file.Content = []byte(string(file.Content) + lines)
		file.SHA256 = sum(file.Content)
		s.Files[n.ID] = known(file)
	}
	return s
}

func TestBuild_ControllersGetTheEffectiveTopicDefaults(t *testing.T) {
	snap := withBrokerLines(atRest(), "log.cleanup.policy=compact\nlog.retention.ms=1000\nmessage.max.bytes=5000000\nlog.roll.ms=5\n")
	snap = withDynamic(snap, "log.retention.ms", "-1", "log.cleanup.policy", "delete", "log.retention.bytes", "9000",
		"unclean.leader.election.enable", "true", "num.io.threads", "9")
	m := migration()
	for i, n := range m.Nodes {
		if n.Role == cluster.Controller {
			m.Nodes[i].Settings = append(n.Settings, config.Setting{Key: "log.roll.hours", Value: "2"})
		}
	}
	b := built(t, cluster.Initial, snap, func(in *planner.Inputs) { in.Migration = m })
	got, _ := configgen.Values([]byte(plannedFile(b, 3001)))
	for key, want := range map[string]string{"log.retention.ms": "-1", "log.cleanup.policy": "delete", "log.retention.bytes": "9000",
		"message.max.bytes": "5000000", "unclean.leader.election.enable": "", "num.io.threads": "", "log.roll.ms": "", "log.roll.hours": "2"} {
		if got[key] != want {
			t.Errorf("%s=%q, want %q", key, got[key], want)
		}
	}
	if keys := strings.Join(b.Plan.Turns()[0].Keys, " "); strings.Contains(keys, "log.retention") {
		t.Errorf("a rehearsal would need the same topic defaults: %s", keys)
	}

	s := begin(t).approved(b.Plan).s
	s.Run.Rendering = planner.RenderingOf(m)
	contents := func(sha string) ([]byte, error) { return b.Contents[sha], nil }
	if conflicts, sure := planner.Rerendered(s, m, withDynamic(snap, "log.retention.ms", "7"), contents, nil); len(conflicts) > 0 || !sure {
		t.Errorf("a changed dynamic config cancels the running plan: %q, certain %t", conflicts, sure)
	}
}

func TestBuild_InitialRequiresTheDynamicConfigs(t *testing.T) {
	snap := atRest()
	snap.Dynamic = unknown[map[string]map[string]*string]("not allowed")
	if _, err := planner.Build(inputs(cluster.Initial, snap)); err == nil || !strings.Contains(err.Error(), "not allowed") {
		t.Errorf("got %v", err)
	}
}
