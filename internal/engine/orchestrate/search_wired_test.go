package orchestrate_test

import (
	"testing"
)

// wiredSuffix follows the step in the name of a case in which the real observer reads the cluster.
const wiredSuffix = "+wire"

// notOnTheWire are the events whose effect the fake servers do not show.
const notOnTheWire = "scram-deleted quota-removed states-lost topic-id-lost"

// The real observer reads fake servers and simulated hosts, where the other cases get their facts from the simulator.
func TestSearch_WithTheRealObserver(t *testing.T) {
	skipLong(t)
	y, rate := newTally(t), max(sampleRate(t)/6, 1)
	for _, s := range allScenarios {
		needsRecords := s.options.AcksOne != "" || s.options.Tiered // the fake brokers have none
		if !s.selected() || s.themed || needsRecords {
			continue
		}
		if s.options.From != "" {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			// The step has just opened, or is half done.
			for _, at := range []position{{n: 1}, {n: len(searchCase{scenario: s}.run(t).entries)/2 + 1}} {
				for _, e := range s.events() {
					if !e.isDecision() && !listed(notOnTheWire, e.name) {
						y.explore(t, searchCase{scenario: s, at: at, events: []event{e}, wired: true}, nil, rate)
					}
				}
			}
		})
	}
}
