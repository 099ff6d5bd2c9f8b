package phases

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// Commands may be left out for nodes that a person drives, who is told Kafka's
// own way to format all the same, with the cluster's id in it.
func TestAPersonIsToldHowToFormat(t *testing.T) {
	b := built(t, cluster.Initial, atRest(), func(in *planner.Inputs) {
		for i := range in.Migration.Nodes {
			in.Migration.Nodes[i].Access.Kind, in.Migration.Nodes[i].Commands.Format = config.Manual, nil
		}
	})
	step, _ := b.Plan.Step("provision")
	for _, a := range step.Actions {
		if !a.Manual {
			t.Errorf("%s would be done by the service", a.ID)
		}
		if a.Kind != plan.FormatDirs {
			continue
		}
		want := []string{"kafka-storage.sh", "format", "--cluster-id=" + testCluster, "--release-version=3.9-IV0", "--config"}
		if diff := cmp.Diff(want, a.Argv[:len(a.Argv)-1]); diff != "" {
			t.Errorf("argv of %s (-want +got):\n%s", a.ID, diff)
		}
	}
}

// A changed way to a node voids what is left of its plan: nobody was asked for it.
func TestAnotherWayToANodeVoidsThePlan(t *testing.T) {
	b := begin(t).at(cluster.Initial).approved(built(t, cluster.Load, provisioned()).Plan)
	m := migration()
	if got := planner.Conflicts(b.s, m); len(got) > 0 {
		t.Fatalf("conflicts with what was approved: %q", got)
	}
	m.Nodes[0].Access.Kind = config.Manual
	if got := planner.Conflicts(b.s, m); len(got) != 3 {
		t.Errorf("conflicts %q, want one for each action of broker 1", got)
	}
}

// A person sees the same text in both files: what a tool did to it must be said.
func TestWhatAToolDidToThePlannedFileIsNamed(t *testing.T) {
	const planned = "# broker 2\nnode.id=2\nlog.dirs=/data\n"
	for found, want := range map[string]string{
		"# broker 2\r\nnode.id=2\r\nlog.dirs=/data\r\n": "saved with Windows line ends",
		"\ufeff" + planned:                      "saved with a byte order mark",
		"# broker 2\nnode.id=2\nlog.dirs=/data": "line endings differ",
		"node.id=2\nlog.dirs=/data\n":           "comments",
	} {
		if got := otherBytes([]byte(planned), []byte(found)); !strings.Contains(got, want) {
			t.Errorf("%q: %q, want %q", found, got, want)
		}
	}
	if got := otherBytes([]byte(strings.ReplaceAll(planned, "\n", "\r\n")), []byte(planned)); !strings.Contains(got, "its Windows line endings were removed") {
		t.Error(got)
	}
}
