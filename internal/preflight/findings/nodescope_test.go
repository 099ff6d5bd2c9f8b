package findings

import (
	"slices"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// checkAttribution enforces the rule of nodeScope for the findings of all other tests.
func checkAttribution(t *testing.T, s Survey, f Finding) {
	t.Helper()
	if f.Plan && slices.ContainsFunc(f.Items, func(i Item) bool { return len(i.nodes) == 0 }) {
		t.Errorf("%s blocks plans, but has an item without a node: %+v", f.Code, f.Items)
	}
	if len(f.Nodes) > 0 || f.Verdict != Found && f.Verdict != Unknown {
		return
	}
	s.Machines, s.Trusts = healthy().Machines, nil
	if slices.ContainsFunc(Judge(s, new(cluster.Initial)), func(other Finding) bool { return other.Code == f.Code && other.Verdict != f.Verdict }) {
		t.Errorf("%s depends on host data, but has no nodes: %+v %+v", f.Code, f.Items, f.Missing)
	}
}

func TestFinding_HasMoreNodesThanItsTextCanName(t *testing.T) {
	s := healthy()
	var want []int32
	for id := int32(100); id < 200; id++ {
		s.Migration.Nodes = append(s.Migration.Nodes, config.Node{Node: cluster.Node{ID: id, Role: cluster.Broker}})
		s.Machines[id] = Machine{Unusable: known([]Unusable{{"start", "kafka-ctl", Absent}})}
		want = append(want, id)
	}
	if got := judged(t, s, codeUnusableCommand).Nodes; !slices.Equal(got, want) {
		t.Errorf("nodes = %v, want %v", got, want)
	}
}
