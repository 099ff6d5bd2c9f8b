package orchestrate_test

import (
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

var allScenarios = searchScenarios()

// searchFilter selects one case, or with a prefix of its name all cases of a scenario or position.
func searchFilter() string { return os.Getenv("SEARCH") }

func (s *scenario) selected() bool {
	name, _, _ := strings.Cut(searchFilter(), "/")
	return name == "" || strings.TrimSuffix(name, wiredSuffix) == s.name
}

// sampleRate is the number of cases of which one runs.
func sampleRate(t *testing.T) uint32 {
	rate := 1200
	if isNightly() || searchFilter() != "" {
		rate = 1
	}
	return uint32(fromEnv(t, "SEARCH_EVERY", rate))
}

func (c searchCase) sampled(rate uint32) bool {
	h := fnv.New32a()
	h.Write([]byte(c.String()))
	return h.Sum32()%rate == 0
}

// tally counts cases, and prints the first failures of each rule in full.
type tally struct {
	mu                sync.Mutex
	played, redundant int
	failures          map[string]int // by scenario and rule
}

func newTally(t *testing.T) *tally {
	y := &tally{failures: map[string]int{}}
	t.Cleanup(func() {
		t.Logf("%d cases were played to their end; %d more had an event without effect", y.played, y.redundant)
		for _, key := range slices.Sorted(maps.Keys(y.failures)) {
			t.Logf("%d failures: %s", y.failures[key], key)
		}
	})
	return y
}

func (y *tally) run(t *testing.T, c searchCase) caseResult {
	res := c.run(t)
	y.mu.Lock()
	defer y.mu.Unlock()
	if res.redundant {
		y.redundant++
	} else {
		y.played++
	}
	if len(res.violations) == 0 {
		if res.report != "" {
			t.Log(res.report)
		}
		return res
	}
	rule, _, _ := strings.Cut(res.violations[0], " ")
	key := c.scenario.name + " " + rule
	if y.failures[key]++; y.failures[key] > 1 {
		res.report = ""
	}
	t.Errorf("case %s (at %q): %s\nrerun: SEARCH=%[1]s go test ./internal/engine/orchestrate -v -run TestSearch_OneCase\n%[4]s",
		c, res.entries[max(len(res.entries)-1, 0):], strings.Join(res.violations, "\n"), res.report)
	return res
}

// positions lists the moments after each entry of the step, and before each outcome.
func (s *scenario) positions(t *testing.T) (all []position) {
	res := searchCase{scenario: s}.run(t)
	if len(res.violations) > 0 {
		t.Fatalf("scenario %s without events: %v\n%s", s.name, res.violations, res.report)
	}
	for i, name := range res.entries {
		if strings.HasPrefix(name, "outcome") {
			all = append(all, position{i + 1, true})
		}
		all = append(all, position{n: i + 1})
	}
	return all
}

// futile reports that an event cannot have an effect after the previous one.
func (s *scenario) futile(previous, e event) bool {
	switch e.name {
	case "resume", "fleet-commands", "foreign-digest":
		return !listed("pause revert-requested", previous.name)
	case "fault-recurs", "override-withdrawn":
		return previous.name != "override"
	case "stop-lost", "stop-unconfirmed":
		return s.stopsNothing
	case "disk-emptied":
		return s.kind != plan.Roll
	default:
		return false
	}
}

// sequels lists what may follow a first event: each event, and after a kill also a
// manual start with another node event, both while the service is down.
func (s *scenario) sequels(first event) (all [][]event) {
	events := s.events()
	for _, second := range events {
		if !s.pairs(first, second) || s.futile(first, second) {
			continue
		}
		all = append(all, []event{second})
		for _, third := range events {
			if first.name == "kill" && second.name == "start-by-hand" && third.class == nodeEvent {
				all = append(all, []event{second, third})
			}
		}
	}
	return all
}

func TestSearch_EveryPairAtEveryPosition(t *testing.T) {
	skipLong(t)
	y, rate := newTally(t), sampleRate(t)
	for _, s := range allScenarios {
		if !s.selected() {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			positions := s.positions(t)
			for _, first := range s.events() {
				sequels := s.sequels(first)
				for _, at := range positions {
					// Only the loss of the process distinguishes "before the outcome" from "after it".
					if !at.before || listed("kill takeover command-edited", first.name) {
						y.explore(t, searchCase{scenario: s, at: at, events: []event{first}}, sequels, rate)
					}
				}
			}
		})
	}
}

// explore runs a single event and everything that may follow it.
func (y *tally) explore(t *testing.T, single searchCase, sequels [][]event, rate uint32) {
	only := os.Getenv("SEARCH_EVENTS")
	selected := func(c searchCase) bool {
		wanted := only == "" || slices.ContainsFunc(c.events, func(e event) bool { return listed(only, e.name) })
		return wanted && strings.HasPrefix(c.String(), searchFilter()) && c.sampled(rate)
	}
	if single.scenario.futile(event{}, single.events[0]) || selected(single) && y.run(t, single).redundant {
		return
	}
	for _, sequel := range sequels {
		c := single
		if c.events = slices.Concat(single.events, sequel); selected(c) {
			y.run(t, c)
		}
	}
}

func TestSearch_LongSequencesBySeed(t *testing.T) {
	skipLong(t)
	y, seeds := newTally(t), 1
	if isNightly() {
		seeds = 60
	}
	for i, s := range allScenarios {
		if s.themed || s.only != "" {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			positions, events := s.positions(t), slices.DeleteFunc(s.events(), event.isDecision)
			for seed := range fromEnv(t, "SEARCH_SEEDS", seeds) {
				rng := rand.New(rand.NewPCG(uint64(seed), uint64(i)))
				c := searchCase{scenario: s, at: positions[rng.IntN(len(positions))], events: []event{events[rng.IntN(len(events))]}}
				for range 2 + rng.IntN(5) {
					c.events = append(c.events, events[rng.IntN(len(events))])
					c.gaps = append(c.gaps, 100*time.Millisecond<<rng.IntN(8))
				}
				y.run(t, c)
			}
		})
	}
}

func TestSearch_OneCase(t *testing.T) {
	if strings.Count(searchFilter(), "/") != 2 {
		t.Skip("set SEARCH to the name of a case")
	}
	newTally(t).run(t, parseCase(t, searchFilter()))
}

// parseCase is the inverse of searchCase.String.
func parseCase(t *testing.T, name string) (c searchCase) {
	t.Helper()
	parts := strings.Split(name, "/")
	parts[0], c.wired = strings.CutSuffix(parts[0], wiredSuffix)
	i := slices.IndexFunc(allScenarios, func(s *scenario) bool { return s.name == parts[0] })
	number, before := strings.CutPrefix(parts[1], "before-")
	n, err := strconv.Atoi(number)
	if i < 0 || err != nil {
		t.Fatalf("case %q: unknown scenario or position", name)
	}
	c.scenario, c.at = allScenarios[i], position{n, before}
	for word := range strings.SplitSeq(parts[2], ",") {
		if gap, err := time.ParseDuration(word); err == nil {
			c.gaps = append(c.gaps, gap)
		} else if fate, request, ok := strings.Cut(word, "@"); ok {
			c.events = append(c.events, failRequest(request, simcluster.Fate(fate)))
		} else if i := slices.IndexFunc(searchEvents, func(e event) bool { return e.name == word }); i >= 0 {
			c.events = append(c.events, searchEvents[i])
		}
	}
	if c.String() != name {
		t.Fatalf("case %q: unknown event", name)
	}
	return c
}
