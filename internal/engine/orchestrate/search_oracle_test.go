package orchestrate_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

const (
	factAge  = 15 * time.Second // an idle service reads a host that rarely
	dueAfter = 45 * time.Second // covers a session timeout and the delay of a condition
	ageSlack = 20 * time.Second // between the start of a fault and its first sign in the facts
	pollGap  = 10 * time.Second // a longer one shows that the service was frozen
	flapGap  = 15 * time.Second // a fault that returns within this time keeps its age
)

// oracle compares the statuses of one service with what has happened in the simulator.
type oracle struct {
	history []simcluster.Truth
	polled  time.Time
	woke    time.Time // from its last freeze, in which a fault may have ended and returned
	// due has, for each fault, since when every status should have counted it.
	due map[string]time.Time
	// nearlyDone is since when the estimate has promised the end within seconds.
	nearlyDone time.Time
	lies       []string
}

// auditStatuses checks each status of a service until it ends.
func (h *hosts) auditStatuses(p *instance, store *simcluster.Store) {
	news, giveBack := p.m.Subscribe()
	defer giveBack()
	var o oracle
	var last struct {
		poll    time.Time
		entries int
	}
	for {
		select {
		case <-p.ctx.Done():
			return
		case <-news:
		}
		previous := last
		if last.poll, last.entries = p.m.Facts().Begun, store.Len(); last == previous {
			continue // the loop also publishes when nothing has happened
		}
		if lies := o.check(p.m.Status(), h.c.History()); len(lies) > 0 {
			h.c.Violate(simcluster.RuleTruth, "%s\n%s", strings.Join(lies, "; "), banner(p.m.Status()))
			return
		}
	}
}

// check returns the false statements of a status.
func (o *oracle) check(s status.Status, history []simcluster.Truth) []string {
	if s.ObservedAt == nil || len(history) == 0 || isBroken(s) {
		return nil
	}
	if !o.polled.IsZero() && s.ObservedAt.Sub(o.polled) > pollGap {
		o.due, o.nearlyDone, o.woke = nil, time.Time{}, *s.ObservedAt
	}
	o.history, o.polled, o.lies = history, *s.ObservedAt, nil
	problems := slices.Concat(s.Problems, lists.FlatMap(s.Problems, func(p status.Problem) []status.Problem { return p.Effects }))
	for _, n := range s.Nodes {
		o.checkNode(n)
	}
	for _, p := range problems {
		o.checkClaims(s, p)
	}
	o.checkActions(s)
	o.checkFaults(s, problems)
	o.checkTimes(s)
	return o.lies
}

func (o *oracle) require(holds bool, format string, args ...any) {
	if !holds {
		o.lies = append(o.lies, fmt.Sprintf(format, args...))
	}
}

// fault is a question about one moment.
type fault func(simcluster.Truth) bool

func (f fault) not() fault { return func(t simcluster.Truth) bool { return !f(t) } }

func hidden(t simcluster.Truth) bool { return t.FactsAreFalse }

func ofNodes(ids []int32, is func(simcluster.NodeTruth) bool) fault {
	return func(t simcluster.Truth) bool {
		return slices.ContainsFunc(ids, func(id int32) bool { return is(t.Node(id)) })
	}
}

func hasNoProcess(n simcluster.NodeTruth) bool { return n.Process == 0 || n.Stopping }
func hasProcess(n simcluster.NodeTruth) bool   { return n.Process != 0 }
func isSilent(n simcluster.NodeTruth) bool     { return n.Mode == "" || n.Stopping }
func serves(n simcluster.NodeTruth) bool       { return !isSilent(n) }
func isDown(n simcluster.NodeTruth) bool       { return n.Mode == "" }
func lags(n simcluster.NodeTruth) bool         { return n.Lags }
func mayLag(n simcluster.NodeTruth) bool       { return n.Lags || n.Offline }

// since reports whether something was true at any moment from then on.
func (o *oracle) since(from time.Time, f fault) bool {
	for _, t := range slices.Backward(o.history) {
		if f(t) {
			return true
		}
		if !t.At.After(from) {
			break
		}
	}
	return false
}

// lately is what a fact of this poll can show. A hidden fact can show anything.
func (o *oracle) lately(f fault) bool {
	from := o.polled.Add(-factAge)
	return o.since(from, f) || o.since(from, hidden)
}

func (o *oracle) checkNode(n status.Node) {
	id := []int32{n.ID}
	if n.Running != nil {
		is := map[bool]func(simcluster.NodeTruth) bool{true: hasProcess, false: hasNoProcess}[*n.Running]
		o.require(o.lately(ofNodes(id, is)), "node %d is shown with running=%t", n.ID, *n.Running)
	}
	if n.Mode != nil {
		inMode := func(t simcluster.NodeTruth) bool { return t.Mode == *n.Mode }
		o.require(o.lately(ofNodes(id, inMode)), "node %d is shown in the mode %s", n.ID, *n.Mode)
	}
}

var (
	calledDown     = regexp.MustCompile(`^(?:Broker|Controller) (\d+) (?:is down|is not running|(?:has )?exited)`)
	calledRunning  = regexp.MustCompile(`^(?:Broker|Controller) (\d+) (?:has not stopped|is running)`)
	calledRestored = regexp.MustCompile(`^(?:Broker|Controller) (\d+) failed after the change, and was restored`)
)

func namedBy(claim *regexp.Regexp, p status.Problem) (ids []int32) {
	if match := claim.FindStringSubmatch(p.Headline); match != nil {
		id, _ := strconv.ParseInt(match[1], 10, 32)
		ids = append(ids, int32(id))
	}
	return ids
}

// checkClaims reads the headline, because that is what an operator believes.
func (o *oracle) checkClaims(s status.Status, p status.Problem) {
	recorded := p.ID == status.StepBlocked // it says what was true when the block began
	observed := func(f fault) bool { return o.lately(f) || recorded && o.since(p.Since.Add(-factAge), f) }
	if ids := namedBy(calledDown, p); ids != nil {
		o.require(observed(ofNodes(ids, hasNoProcess)), "%q, but it has a process", p.Headline)
	}
	if ids := namedBy(calledRunning, p); ids != nil {
		o.require(o.lately(ofNodes(ids, hasProcess)), "%q, but it has no process", p.Headline)
	}
	if ids := namedBy(calledRestored, p); ids != nil {
		o.require(observed(ofNodes(ids, isSilent).not()), "%q, but it has not served since", p.Headline)
	}
	if p.ID == gates.Running && s.Step != nil {
		o.require(!slices.ContainsFunc(s.Step.Actions, awaitsStart), "%q, but its start is still to come", p.Headline)
	}
	if f := faultBehind(p); p.Recovering && f != nil {
		majorityReturned := p.ID == status.BrokersUnavailable && o.lately(ofNodes(p.Nodes, serves))
		o.require(majorityReturned || o.lately(f.not()), "%q, but the fault lasts", p.Headline)
	}
}

func awaitsStart(a status.Action) bool {
	return strings.HasPrefix(a.ID, "start-") && a.State == "planned"
}

// checkActions requires that a completed stop or start has had its effect.
func (o *oracle) checkActions(s status.Status) {
	if s.Step == nil {
		return
	}
	for _, planned := range s.Step.Step.Actions {
		effect := map[plan.ActionKind]func(simcluster.NodeTruth) bool{plan.Stop: hasNoProcess, plan.Start: hasProcess}[planned.Kind]
		a, _ := lists.Find(s.Step.Actions, func(a status.Action) bool { return a.ID == planned.ID })
		if effect != nil && a.State == "done" && a.Begun != nil {
			o.require(o.since(a.Begun.Add(-factAge), ofNodes([]int32{*planned.Node}, effect)), "%s is shown as done", a.ID)
		}
	}
}

func offline(t simcluster.Truth) bool     { return t.Offline > 0 }
func noZooKeeper(t simcluster.Truth) bool { return t.NoZooKeeper }

// faultBehind is nil for a kind that the history does not show.
func faultBehind(p status.Problem) fault {
	return map[status.ConditionID]fault{
		status.NodeDown: ofNodes(p.Nodes, isSilent), status.BrokersUnavailable: ofNodes(p.Nodes, isSilent), "lagging": ofNodes(p.Nodes, mayLag),
		status.PartitionsOffline: offline, status.ZooKeeperUnavailable: noZooKeeper,
	}[p.ID]
}

// checkFaults requires that a fault is listed while it lasts, and with its age.
func (o *oracle) checkFaults(s status.Status, problems []status.Problem) {
	due := map[string]time.Time{}
	mustList := func(name string, f fault, counts bool, reports func(status.Problem) bool) {
		counts = counts && time.Since(o.polled) <= pollGap // otherwise the service was frozen during this poll
		if from := o.polled.Add(-pollGap); !counts || o.since(from, f.not()) || o.since(from, hidden) {
			return
		}
		if due[name] = o.due[name]; due[name].IsZero() {
			due[name] = o.polled
		}
		i := slices.IndexFunc(problems, func(p status.Problem) bool { return reports(p) && !p.Recovering })
		o.require(i >= 0 || o.polled.Sub(due[name]) < dueAfter, "%s since %s, but no problem says so", name, due[name].Format(time.TimeOnly))
		if i >= 0 {
			o.require(!problems[i].Since.After(due[name].Add(ageSlack)), "%s since %s, but the problem is younger", name, due[name].Format(time.TimeOnly))
		}
	}
	is := func(id status.ConditionID) func(status.Problem) bool {
		return func(p status.Problem) bool { return p.ID == id }
	}
	for _, n := range s.Nodes {
		mayRest := !n.Lost && (n.Role == cluster.Controller || runsPlan(s))
		stoppedOnPurpose := n.Idle && mayRest || isDrilled(s, n)
		excused := n.Absent != "" || stoppedOnPurpose
		name := fmt.Sprintf("node %d is down (lost: %t)", n.ID, n.Lost)
		mustList(name, ofNodes([]int32{n.ID}, isDown), !excused, func(p status.Problem) bool {
			return p.ID == status.NodeDown && slices.Contains(p.Nodes, n.ID)
		})
	}
	for _, n := range s.Nodes {
		shown := n.ISRFull != nil && !n.Idle && len(s.Overrides) == 0
		mustList(fmt.Sprintf("broker %d lags", n.ID), ofNodes([]int32{n.ID}, lags), shown, func(p status.Problem) bool {
			return p.ID == "lagging" && slices.Contains(p.Nodes, n.ID)
		})
	}
	announced := s.Step != nil && len(s.Step.Impact) > 0 && s.Blocked == nil
	readable := slices.ContainsFunc(s.Nodes, func(n status.Node) bool { return n.Replicas != nil })
	mustList("a partition is offline", offline, !announced && readable, is(status.PartitionsOffline))
	mustList("ZooKeeper is down", noZooKeeper, s.Phase != nil && *s.Phase != cluster.Finalize, is(status.ZooKeeperUnavailable))
	o.due = due

	for _, p := range problems {
		if f := faultBehind(p); f != nil {
			o.require(o.since(o.polled.Add(-dueAfter), f) || o.since(o.polled.Add(-dueAfter), hidden), "%q, but that has ended", p.Headline)
			o.require(o.couldBeAsOld(p), "%q since %s, which is before the fault", p.Headline, p.Since.Format(time.TimeOnly))
		}
	}
}

// isDrilled reports that a drill is under way, and that this controller is the only one without a process.
func isDrilled(s status.Status, n status.Node) bool {
	stopped := func(n status.Node) bool { return n.Role == cluster.Controller && n.Running != nil && !*n.Running }
	unfinished := func(a status.Action) bool { return a.Begun != nil && a.State != "done" }
	drills := s.Step != nil && s.Step.Kind == plan.DrillStep && slices.ContainsFunc(s.Step.Actions, unfinished)
	return drills && stopped(n) && lists.Count(s.Nodes, stopped) == 1
}

// couldBeAsOld requires that a fault of the problem's kind has lasted since its start. Its nodes may have changed.
func (o *oracle) couldBeAsOld(p status.Problem) bool {
	all := lists.Map(o.history[0].Nodes, func(n simcluster.NodeTruth) int32 { return n.ID })
	p.Nodes = append(lists.Filter(all, o.everRan), p.Nodes...)
	f, healthy := faultBehind(p), time.Time{}
	for _, t := range o.history {
		if t.At.Sub(o.polled) > pollGap { // the service was frozen after this poll
			break
		}
		if !f(t) && !hidden(t) {
			healthy = cmp.Or(healthy, t.At)
			continue
		}
		if !healthy.IsZero() && t.At.Sub(phases.Latest(phases.Latest(healthy, p.Since), o.woke)) > flapGap {
			return p.Since.IsZero()
		}
		healthy = time.Time{}
	}
	return true
}

func (o *oracle) everRan(id int32) bool {
	return o.since(time.Time{}, ofNodes([]int32{id}, hasProcess))
}

func (o *oracle) checkTimes(s status.Status) {
	if lead, ok := s.Lead(); ok && !lead.Accepted && s.Story.Since != nil {
		o.require(s.Story.Since.Equal(lead.Since), "the summary has another age than its problem %s", lead.ID)
	}
	estimated := runsPlan(s) && s.ETASeconds != nil
	o.require(!estimated || !s.Critical() && s.Blocked == nil, "an outage or a block has an estimate")
	promisesEnd := estimated && *s.ETASeconds >= 1 && *s.ETASeconds <= 3
	clockMayStand := s.Pause != nil || s.Step != nil && s.Step.Kind.Soaks()
	if !promisesEnd || clockMayStand {
		o.nearlyDone = time.Time{}
		return
	}
	o.nearlyDone = cmp.Or(o.nearlyDone, o.polled)
	o.require(o.polled.Sub(o.nearlyDone) < dueAfter,
		"the estimate has been %.0f s since %s", *s.ETASeconds, o.nearlyDone.Format(time.TimeOnly))
}

func runsPlan(s status.Status) bool { return s.Plan != nil && s.Plan.Running }
