package orchestrate_test

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// Broker 1 was down and has recovered. Broker 2 has been down for two minutes, and holds a roll.
func TestOracle_CatchesFalseStatements(t *testing.T) {
	t.Parallel()
	problem := func(s *status.Status) *status.Problem {
		return &s.Problems[slices.IndexFunc(s.Problems, func(p status.Problem) bool { return p.ID == status.NodeDown })]
	}
	add := func(p status.Problem) func(*status.Status) {
		return func(s *status.Status) { s.Problems = append(s.Problems, p) }
	}
	lies := map[string]func(*status.Status){
		"a running broker has no process":  func(s *status.Status) { s.Nodes[0].Running = new(false) },
		"a dead broker runs":               func(s *status.Status) { s.Nodes[1].Running = new(true) },
		"a broker has another mode":        func(s *status.Status) { s.Nodes[0].Mode = new(cluster.KRaft) },
		"a running broker is called down":  add(status.Problem{Headline: "Broker 3 is down."}),
		"a dead broker is called restored": add(status.Problem{Headline: "Broker 2 failed after the change, and was restored."}),
		"a lasting fault is missing":       func(s *status.Status) { s.Problems = nil },
		"an ended fault is listed":         add(status.Problem{ID: status.NodeDown, Nodes: []int32{1}}),
		"a lasting fault is recovering":    add(status.Problem{ID: status.NodeDown, Nodes: []int32{2}, Recovering: true}),
		"a fault is too old":               func(s *status.Status) { problem(s).Since, s.Story.Since = problem(s).Since.Add(-time.Minute), nil },
		"a fault is too young":             func(s *status.Status) { problem(s).Since, s.Story.Since = *s.ObservedAt, nil },
		"the summary has the plan's age":   func(s *status.Status) { s.Story.Since = s.Since },
		"an estimate never runs out":       func(s *status.Status) { s.ETASeconds = new(1.0) },
	}
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		f.c.Audit()
		f.c.Crash(1, true)
		time.Sleep(time.Minute)
		f.c.Repair(1)
		time.Sleep(2 * time.Minute)
		f.approveAndPause()
		time.Sleep(10 * time.Second)
		f.c.Crash(2, true)
		f.give("resume")

		var honest oracle
		oracles, caught := map[string]*oracle{}, map[string]bool{}
		for range 100 {
			time.Sleep(time.Second)
			s, history := f.m.Status(), f.c.History()
			if found := honest.check(s, history); len(found) > 0 {
				t.Fatalf("a true status: %v", found)
			}
			for name, lie := range lies {
				if oracles[name] == nil {
					oracles[name] = &oracle{}
				}
				changed := s
				if changed.Nodes, changed.Problems = slices.Clone(s.Nodes), slices.Clone(s.Problems); s.Has(status.NodeDown) {
					lie(&changed)
				}
				caught[name] = len(oracles[name].check(changed, history)) > 0
			}
		}
		for name := range lies {
			if !caught[name] {
				t.Errorf("not caught: %s", name)
			}
		}
	})
}
