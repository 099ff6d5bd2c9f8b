package runbook

import (
	"slices"
	"strings"
	"testing"

	"migrator/internal/phases/gates"
)

// These gates are not in the plan: the service adds them to a step.
func TestRunbook_HasTheGatesThatTheServiceAdds(t *testing.T) {
	for _, tt := range []struct{ scene, gate, before string }{
		// A runbook that was stored before hybrid restarts no KRaft broker.
		{"revert-c", gates.NoKRaftBroker, "Stop node 3001"},
		{"revert-b", gates.NoKRaftBroker, "Stop node 3001"},
		{"load", gates.OthersReady, "Stop node 2"},
		{"load", gates.TopicIDsStored, "Stop node 2"},
		{"hybrid", gates.Drained, "Stop node 1"},
	} {
		s := scenes()[slices.IndexFunc(scenes(), func(s scene) bool { return s.name == tt.scene })]
		preceding, _, found := strings.Cut(Render(s.input(t, "")), tt.before)
		step := preceding[strings.LastIndex(preceding, "\n## "):]
		if !found || !strings.Contains(step, "(`"+tt.gate+"`)") {
			t.Errorf("runbook %s does not check %s before %q", tt.scene, tt.gate, tt.before)
		}
	}
}
