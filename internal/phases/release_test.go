package phases

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// firstReleaseFile returns a controller's properties file as the first release wrote it.
func firstReleaseFile(id int32) string {
	return fmt.Sprintf(`process.roles=controller
node.id=%[1]d
controller.quorum.voters=3001@c3001:9093,3002@c3002:9093,3003@c3003:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
listeners=CONTROLLER://c%[1]d:9093
inter.broker.listener.name=PLAINTEXT
zookeeper.metadata.migration.enable=true
zookeeper.connect=zk:2181
log.dirs=/meta/%[1]d
`, id)
}

// The approval does not record which migrations.yaml its files were rendered from.
func TestFirstRelease_PlanWithOtherFilesConflicts(t *testing.T) {
	snap := atRest()
	p := built(t, cluster.Initial, snap).Plan
	for i, a := range provisionStep(t, p).Actions {
		if a.Kind == plan.Write {
			provisionStep(t, p).Actions[i].After = sum([]byte(firstReleaseFile(*a.Node)))
		}
	}
	s := begin(t).approved(p).s
	contents := func(string) ([]byte, error) { return []byte(firstReleaseFile(3001)), nil }
	if got, sure := planner.Rerendered(s, migration(), snap, contents, nil); len(got) != len(controllers()) || !sure {
		t.Errorf("conflicts %q, certain %t, want one for each controller and true", got, sure)
	}
}

// The first release's files are in use. Later plans only remove or restore
// zookeeper.metadata.migration.enable and zookeeper.connect.
func TestFirstRelease_ControllersKeepTheirFiles(t *testing.T) {
	snap, want := dualWriting(), firstReleaseFile(3001)
	snap.Files[3001] = known(facts.File{Exists: true, SHA256: sum([]byte(want)), Content: []byte(want), Mode: cluster.KRaftMigrating})
	n, _ := migration().Node(3001)
	b := planner.Builder{In: planner.Inputs{Migration: migration(), Snapshot: snap}, Contents: map[string][]byte{}}
	_, after, _, err := b.Render(n, cluster.KRaft)
	if err != nil {
		t.Fatal(err)
	}
	finalized := strings.NewReplacer("zookeeper.metadata.migration.enable=true\n", "", "zookeeper.connect=zk:2181\n", "").Replace(want)
	if got := string(b.Contents[after]); got != finalized {
		t.Errorf("finalize writes\n%s", configgen.Diff("x", []byte(finalized), []byte(got)))
	}
	// The operator set custom listeners without an advertised address.
	migrationDisabled := strings.NewReplacer("c3001:9093\ninter", ":9093\ninter", "3001\nc", "3003\nc", "meta/3001", "meta/3003").Replace(finalized)
	snap.API[3003] = known(facts.API{DescribeQuorum: true})
	snap.Files[3003] = known(facts.File{Exists: true, SHA256: sum([]byte(migrationDisabled)), Content: []byte(migrationDisabled), Mode: cluster.KRaft})
	reverted := back(t, migrated(t).s, snap, cluster.Load)
	got := string(reverted.Contents[reverted.Plan.Steps[0].Writes(3003)])
	if want := migrationDisabled + "zookeeper.metadata.migration.enable=true\nzookeeper.connect=zk:2181\n"; got != want {
		t.Errorf("unexpected file after migration is enabled again:\n%s", configgen.Diff("x", []byte(want), []byte(got)))
	}
}

func TestRerendered_AnotherRevisionKeepsTheApprovedFiles(t *testing.T) {
	snap := atRest()
	p := built(t, cluster.Initial, snap).Plan
	const approved = "ssl.key.password=old\n"
	for i, a := range provisionStep(t, p).Actions {
		if a.Kind == plan.Write {
			provisionStep(t, p).Actions[i].After = sum([]byte(approved))
		}
	}
	contents := func(string) ([]byte, error) { return []byte(approved), nil }
	last := func(m *config.Migration) *config.Node { return &m.Nodes[len(m.Nodes)-1] }
	for name, tt := range map[string]struct {
		offset   int // of the approval's revision
		change   func(*config.Migration)
		conflict bool
	}{
		"same revision":       {0, func(*config.Migration) {}, true},
		"unchanged":           {1, func(*config.Migration) {}, false},
		"other step timeout":  {1, func(m *config.Migration) { m.Gates.StepTimeout++ }, false},
		"other ZooKeeper":     {1, func(m *config.Migration) { m.ZooKeeper.Connect += "/other" }, true},
		"other listener":      {1, func(m *config.Migration) { m.Quorum.Listener.Name += "2" }, true},
		"other port":          {1, func(m *config.Migration) { last(m).Port++ }, true},
		"other log directory": {1, func(m *config.Migration) { last(m).LogDirs = []string{"/other"} }, true},
		"rotated secret":      {1, func(m *config.Migration) { last(m).Settings[0].Value = "new" }, true},
		"other config":        {1, func(m *config.Migration) { last(m).Settings[0].Key = "num.io.threads" }, true},
	} {
		s, m := begin(t).approved(p).s, migration()
		last(&m).Settings = []config.Setting{{Key: "ssl.key.password", Value: "old"}}
		s.Run.Rendering = planner.RenderingOf(m)
		s.Run.Rendering.Revision += tt.offset
		tt.change(&m)
		if got, sure := planner.Rerendered(s, m, snap, contents, nil); len(got) > 0 != tt.conflict || !sure {
			t.Errorf("%s: conflicts %q, certain %t", name, got, sure)
		}
	}
}

// Journals store this hash, and later releases compare it with their own.
func TestRenderingOf_IsStable(t *testing.T) {
	const stored = "17104252640c80f1fe843924dba075c850a5b8ac50548de23abd6e0053a733d5"
	if got := planner.RenderingOf(migration()).Config; got != stored {
		t.Errorf("got %s, want %s", got, stored)
	}
}
