package orchestrate_test

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// The nightly run has every pair in every mode.
var shortPairs = []string{"file endangered+two brokers crash", "ZooKeeper down+quorum lost", "two brokers crash+volume missing"}

func armingModes() map[string]func(*fixture) {
	return map[string]func(*fixture){
		"running": func(f *fixture) {
			f.approve("ann", time.Time{})
			f.expect("the roll", stageNamed("hybrid roll").reached)
		},
		"paused":    (*fixture).approveAndPause,
		"scheduled": func(f *fixture) { f.approve("ann", time.Now().Add(6*time.Hour)) },
	}
}

func TestSurfaces_AgreeForEveryPairOfFaults(t *testing.T) {
	skipLong(t)
	w, faults := checkpointOf(t, "hybrid", simcluster.Options{Seed: 1}), slices.Sorted(maps.Keys(momentFaults()))
	for i, first := range faults {
		for _, second := range faults[i+1:] {
			name := first + "+" + second
			if !isNightly() && !slices.Contains(shortPairs, name) {
				continue
			}
			for mode, arm := range armingModes() {
				t.Run(name+"/"+mode, func(t *testing.T) {
					t.Parallel()
					w.forkUnaudited(t, func(f *fixture) {
						arm(f)
						(&pairRun{fixture: f, mode: mode, faults: []string{first, second}}).sweep()
					})
				})
			}
		}
	}
}

// pairRun compares the status with the simulated cluster while it has two faults.
type pairRun struct {
	*fixture
	mode   string
	faults []string
	truths []truth // one for each second
}

// truth is the state of the simulated cluster, read without the service.
type truth struct {
	at   time.Time
	down []int32
	has  map[status.ConditionID]bool
}

func (r *pairRun) sweep() {
	for _, fault := range r.faults {
		momentFaults()[fault](r.c, 3)
	}
	r.check(r.watch(45))
	if r.mode == "running" { // the step times out, and a retry fails
		s := r.watch(200)
		if r.check(s); s.Story.Act != nil && s.Story.Act.Verb == "retry" {
			r.obey(s)
			r.check(r.watch(25))
		}
	}
	repairAll(r.c)
	r.faults = slices.DeleteFunc(r.faults, func(fault string) bool { return fault == "ZooKeeper down" })
	r.watch(25)
	r.checkResolutions()
}

func (r *pairRun) watch(seconds int) status.Status {
	brokers, controllers := r.c.NodeIDs()
	for range seconds {
		time.Sleep(time.Second)
		downBrokers, downControllers := slices.DeleteFunc(slices.Clone(brokers), r.c.Serves), slices.DeleteFunc(slices.Clone(controllers), r.c.Serves)
		s := r.m.Status()
		planned := func(id int32) bool { return s.InBatch(id) && s.Blocked == nil }
		has := map[status.ConditionID]bool{status.BrokersUnavailable: len(slices.DeleteFunc(slices.Clone(downBrokers), planned)) > 1, status.QuorumUnavailable: len(downControllers) > 1,
			status.ZooKeeperUnavailable: slices.Contains(r.faults, "ZooKeeper down") && !slices.Contains(r.faults, "one ZooKeeper down")}
		topics := r.c.Topics()
		for _, p := range topics.Partitions {
			if len(p.Replicas) == 1 && planned(p.Replicas[0]) {
				continue
			}
			has[status.PartitionsOffline] = has[status.PartitionsOffline] || !p.HasLeader
			has[status.UnderMinISR] = has[status.UnderMinISR] || p.HasLeader && len(p.ISR) < topics.MinISR[p.Topic]
		}
		r.truths = append(r.truths, truth{time.Now(), slices.Concat(downBrokers, downControllers), has})
	}
	synctest.Wait()
	return r.m.Status()
}

func (r *pairRun) check(s status.Status) {
	r.t.Log(banner(s))
	for _, broken := range slices.Concat(brokenBannerRules(s), contradictions(s), disagreements(r.t, s), r.uselessCommands(s), r.hiddenHarm(s), r.conflicts(s), r.hiddenApproval(s)) {
		r.t.Errorf("%s: %s", broken, banner(s))
	}
	saveMoment(r.t, r.fixture, time.Duration(len(r.truths))*time.Second)
}

// hiddenHarm requires that the headline is the worst lasting harm, or its cause.
func (r *pairRun) hiddenHarm(s status.Status) []string {
	lead, _ := s.Lead()
	if gateReads(s, gates.SettingsInForce, "fail") { // the broker may be deleting records
		if !strings.Contains(lead.Headline, "lost configs") {
			return []string{"the headline hides a lost config"}
		}
		return nil
	}
	covered := append([]status.ConditionID{lead.ID}, lead.Explains...)
	if strings.Contains(lead.Headline, "properties file") {
		covered = nil // no edit harms a running cluster
	}
	blinded := slices.ContainsFunc(r.faults, func(fault string) bool { return strings.HasSuffix(fault, " facts") })
	lasts := func(id status.ConditionID) bool {
		seen := !blinded || slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == id })
		return seen && !slices.ContainsFunc(r.truths[len(r.truths)-25:], func(t truth) bool { return !t.has[id] })
	}
	worstFirst := [][]status.ConditionID{{status.BrokersUnavailable, status.PartitionsOffline}, {status.UnderMinISR}, {status.CanaryCannotWrite, status.QuorumUnavailable, status.ZooKeeperUnavailable}}
	for _, level := range worstFirst {
		if slices.ContainsFunc(level, func(id status.ConditionID) bool { return slices.Contains(covered, id) }) {
			return nil
		}
		if i := slices.IndexFunc(level, lasts); i >= 0 {
			return []string{"the headline hides " + string(level[i])}
		}
	}
	return nil
}

var (
	startsBrokers = regexp.MustCompile(`^Start brokers? ([0-9, and]+)`)
	stopsNodes    = regexp.MustCompile("`migrator (node restart|node accept|gate override \\S+ --gate isr)|Restart (broker|controller) \\d")
	forbidsStops  = regexp.MustCompile(`(?i)do not (restart|stop) (any|running|a broker)|restart nothing`)
)

// conflicts reads the actions as an operator does.
func (r *pairRun) conflicts(s status.Status) (out []string) {
	var earlier []string
	for _, remedy := range s.Actions() {
		text, before := remedy.Action, strings.Join(earlier, "\n")
		rule := func(broken bool, why string) {
			if broken {
				out = append(out, fmt.Sprintf("action %d %s", len(earlier)+1, why))
			}
		}
		rule(slices.Contains(earlier, text), "is repeated")
		rule(needsNoAction(text) && len(s.Actions()) > 1, "denies the others")
		rule(forbidsStops.MatchString(text) && stopsNodes.MatchString(before), "forbids an earlier one")
		if started := startsBrokers.FindString(text); strings.Contains(started, "3") {
			rule(strings.Contains(before, started), "starts the same brokers again")
			rule(bytes.Contains(r.c.FileOf(3), []byte("# edited at")) && !strings.Contains(before, "Restore the file of broker 3"), "starts a broker with a dangerous file")
			rule(slices.Contains(r.faults, "volume missing") && len(r.truths) < 260, "starts a broker without its data")
			rule(r.truths[0].has[status.ZooKeeperUnavailable] && !strings.Contains(before, "ZooKeeper"), "starts a broker without ZooKeeper")
			rule(r.truths[0].has[status.QuorumUnavailable] && !strings.Contains(before, "quorum status"), "starts a broker without the quorum")
		}
		earlier = append(earlier, text)
	}
	return out
}

func (r *pairRun) hiddenApproval(s status.Status) (out []string) {
	want := map[string]string{"running": "hybrid was approved by ann", "paused": "Paused by ann", "scheduled": "hybrid was scheduled by ann, and starts on"}[r.mode]
	if ended := r.mode == "running" && (s.Plan == nil || !s.Plan.Running); ended || s.Canceled != nil {
		want = "No plan is approved"
	}
	if !strings.Contains(s.Armed, want) {
		out = append(out, fmt.Sprintf("%q lacks %q", s.Armed, want))
	}
	if r.mode == "paused" && s.State() == status.StateWaiting {
		out = append(out, "a pause reads as Waiting")
	}
	listed := slices.ContainsFunc(waves.Calendar([]status.Status{s}, time.Now()), func(d waves.Day) bool { return len(d.Entries) > 0 })
	if s.Scheduled != nil && (!listed || s.Starts() == "") {
		out = append(out, "the calendar or the cluster list lacks the plan")
	}
	return out
}

// checkResolutions requires that the cluster had recovered from each condition that the journal calls resolved.
func (r *pairRun) checkResolutions() {
	for _, incident := range packOf(r.t, r.c, r.store).Incidents {
		for _, c := range incident.Conditions {
			recovered := func(t truth) bool {
				stillDown := c.ID == string(status.NodeDown) && !slices.ContainsFunc(c.Nodes, func(id int32) bool { return !slices.Contains(t.down, id) })
				// Another partition can be offline for a moment, which alone would raise nothing.
				inTime := t.at.After(c.Until.Add(-2*time.Second)) && t.at.Before(c.Until.Add(5*time.Second))
				return inTime && !t.has[status.ConditionID(c.ID)] && !stillDown
			}
			if !c.Until.IsZero() && !c.Waived && !slices.ContainsFunc(r.truths, recovered) {
				r.t.Errorf("resolved although it lasted: %s", c.Headline)
			}
		}
	}
}
