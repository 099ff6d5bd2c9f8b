package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/shellquote"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

// Cause is one reason why things do not go on, however many gates it holds.
type Cause struct {
	ID       string   `json:"id"`
	Headline string   `json:"headline"`
	Why      string   `json:"why"`
	ToDo     string   `json:"todo"`
	Nodes    []int32  `json:"nodes"`
	Gates    []string `json:"gates"`
	Hides    []string `json:"hides"` // gates that know nothing for this reason
	urgent   bool     // said before anything else

	needsOperator bool // waiting does not end it
	act           *Act // the command that does, if migrator has one
}

func (c Cause) story(in Input) Story {
	out := Story{State: StoryWaiting, Headline: c.Headline, Why: c.reason(), ToDo: c.ToDo, Since: c.onset(in)}
	if c.ID == "preflight" {
		c.needsOperator, c.act = true, act("preflight", "Show findings", preflightCommand(in.Name, in.Config.Source))
	}
	if c.needsOperator {
		out.State, out.Act = StoryYourTurn, c.act
	}
	return out
}

// reason has room for an error that ends with its remedy, and for the place it names.
func (c Cause) reason() string {
	return sanitize.Brief(c.Why, sanitize.MaxCauseBytes+sanitize.MaxLineBytes)
}

// onset is when the cause began, which can be long after the step or phase did. It is nil
// if no condition or gate records that.
func (c Cause) onset(in Input) *time.Time {
	var times []time.Time
	for _, condition := range in.Monitor.conditions() {
		if slices.ContainsFunc(condition.Nodes, func(id int32) bool { return slices.Contains(c.Nodes, id) }) {
			times = append(times, condition.Since)
		}
	}
	for _, v := range in.Judgement.Verdicts {
		if v.Result != gates.Pass && !v.Since.IsZero() && slices.Contains(c.Gates, v.Gate) {
			times = append(times, v.Since)
		}
	}
	if len(times) == 0 {
		return nil
	}
	return stamp(slices.MinFunc(times, time.Time.Compare))
}

// clientsWait is how long clients may stand before it is the news.
const clientsWait = 10 * time.Second

// causesOf finds what holds the migration, the worst first. What the open step does on
// purpose is no cause.
func causesOf(in Input, q *quorum.Summary) []Cause {
	out := []Cause{}
	if !in.Seen {
		return out
	}
	add := func(c Cause) {
		if c.Headline != "" {
			out = append(out, c)
		}
	}
	lagging := in.lagging
	add(withoutLock(in))
	add(clientImpact(in, lagging))
	add(unreachableZooKeeper(in))
	add(quorumTrouble(in, q))
	add(deadNodes(in))
	add(unreachableNodes(in))
	add(notReady(in))
	failing := failingGates(in)
	if lagging.Headline != "" {
		out = append(out, lagging)
		failing = slices.DeleteFunc(failing, func(c Cause) bool { return slices.Contains(lagging.Gates, c.ID) })
	}
	if len(out) == 0 || out[0].ID == "lagging" {
		out = append(out, failing...)
	}
	if len(out) == 0 {
		add(unobserved(in))
	}
	for i := range out {
		out[i].Nodes, out[i].Gates, out[i].Hides = sampleIDs(out[i].Nodes), list(out[i].Gates), list(out[i].Hides)
	}
	return out
}

func sampleIDs(ids []int32) []int32 {
	if ids == nil {
		return []int32{}
	}
	return ids
}

func clientImpact(in Input, lagging Cause) Cause {
	c, ok := in.Snapshot.CanaryStats.Get()
	if !ok || c.Stall < clientsWait || c.LastAck.IsZero() {
		return Cause{}
	}
	why := "the canary's produce requests are not acknowledged"
	if lagging.Headline != "" {
		why = lagging.Headline
	}
	out := Cause{ID: "clients", urgent: true, Headline: "Producers have been unable to write for " + long(c.Stall) + ".", Why: why, ToDo: "Bring the missing brokers back."}
	if lagging.needsOperator {
		out.needsOperator, out.act, out.ToDo = true, lagging.act, lagging.ToDo
	}
	return out
}

// unreachableZooKeeper: none of its small reads was answered.
func unreachableZooKeeper(in Input) Cause {
	s := in.Snapshot
	if in.State.Finished || in.State.Onward || s.ClusterID.Known() || s.Holder.Known() || s.ClusterID.Begun().IsZero() {
		return Cause{}
	}
	why := s.ClusterID.Cause()
	if members, ok := s.Ensemble.Get(); ok && len(members) > 0 {
		why = fmt.Sprintf("%d of %d servers are serving requests", serving(members), len(members))
	}
	return Cause{ID: "zookeeper", urgent: true, Headline: "ZooKeeper is unreachable. No changes are made until it is back.", Why: why, ToDo: "Check the ZooKeeper ensemble."}
}

// serving counts the ZooKeeper servers that say they serve requests.
func serving(members []facts.ZKMember) int {
	count := 0
	for _, m := range members {
		if m.Serving != nil && *m.Serving {
			count++
		}
	}
	return count
}

// watched are nodes that should run now: those that the open step restarts, and
// controllers that do not exist yet or are stopped for good, should not.
func watched(in *Input, n cluster.Node) bool {
	if slices.Contains(in.stopped, n.ID) || in.State.Lost[n.ID] {
		return false
	}
	if step, ok := in.State.OpenStep(); ok && !in.held && slices.Contains(step.Batch, n.ID) {
		return false
	}
	if n.Role == cluster.Broker {
		return true
	}
	return in.State.Phase.Index() >= cluster.Load.Index() || in.State.Did(string(cluster.Initial))
}

// stuck is a node of the open step that nobody goes on with.
func stuck(in *Input, n cluster.Node) bool {
	step, ok := in.State.OpenStep()
	return ok && in.State.Blocked != nil && slices.Contains(step.Batch, n.ID)
}

func deadNodes(in Input) Cause {
	var ids []int32
	for _, n := range in.Config.Nodes {
		if running, known := in.Snapshot.Running[n.ID].Get(); known && !running && watched(&in, n.Node) {
			ids = append(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		return Cause{}
	}
	c := Cause{ID: "node-down", urgent: true, Nodes: ids, Why: "the process is not running", Gates: []string{gates.NoOtherDown, gates.Inventory}, ToDo: "Start " + nodeList(in, ids) + "."}
	if step, ok := in.State.OpenStep(); ok && step.Kind == plan.DrillStep {
		if drillOnTime(in, step) {
			return Cause{} // down on purpose, and started again by the drill itself
		}
		c.Headline = "Failover drill: " + nodeList(in, ids) + " " + humanize.Plural(len(ids), "has", "have") + " not come back."
		if anyController(&in, ids) {
			c.ToDo = checkQuorumFirst(&in)
		}
		return c
	}
	c.Headline = humanize.Capitalize(nodeList(in, ids)) + " " + humanize.Plural(len(ids), "is", "are") + " down."
	if n, _ := in.Config.Node(ids[0]); len(ids) == 1 && len(n.Commands.Start) > 0 {
		c.ToDo = fmt.Sprintf("Start it on %s with its current properties file: %s", n.Host, sanitize.Cause(shellquote.Join(n.Commands.Start)))
	}
	if anyController(&in, ids) {
		c.ToDo = checkQuorumFirst(&in)
	}
	if lines, ok := in.Snapshot.Lines[ids[0]].Get(); ok && len(lines.Fatal) > 0 {
		c.Why = lines.Fatal[len(lines.Fatal)-1]
	}
	return c
}

func unreachableNodes(in Input) Cause {
	var ids []int32
	why := ""
	for _, n := range in.Config.Nodes {
		f := in.Snapshot.Running[n.ID]
		if f.Known() || f.Begun().IsZero() || in.Snapshot.API[n.ID].Known() || !watched(&in, n.Node) {
			continue
		}
		if ids = append(ids, n.ID); why == "" {
			why = f.Cause()
		}
	}
	if len(ids) == 0 {
		return Cause{}
	}
	return Cause{ID: "node-silent", urgent: true, Nodes: ids, Gates: []string{gates.Inventory}, Why: why, ToDo: "Check the host and network of " + nodeList(in, ids) + ".",
		Headline: humanize.Capitalize(nodeList(in, ids)) + " " + humanize.Plural(len(ids), "is", "are") + " unreachable."}
}

// notReady counts what preflight wants to have mended first.
func notReady(in Input) Cause {
	p, ok := in.Snapshot.Preflight.Get()
	if !ok || in.State.Run != nil || in.State.Phase != cluster.Initial || len(p.Blocks) == 0 || in.State.Did(string(cluster.Initial)) {
		return Cause{}
	}
	blocks := p.Causes()
	return Cause{ID: "preflight", Headline: "Not ready to migrate: " + humanize.Count(len(blocks), "blocking finding", "blocking findings") + ".", Why: blocks[0].Text, ToDo: "Run preflight. Each finding includes its remedy.", Gates: []string{gates.Preflight, gates.PreflightUse}}
}

// failingGates are the gates that fail by themselves, each with what it hides.
func failingGates(in Input) []Cause {
	var out []Cause
	for _, v := range in.Judgement.Verdicts {
		starting := in.State.Finished && in.Now.Sub(v.Since) < patience // after the end people restart nodes as they like
		if v.Result != gates.Fail || !matters(in, v) || later(&in, v) || v.Accepted || underWay(in, v) || starting {
			continue
		}
		c := gateCause(in, v.Verdict)
		for _, other := range in.Judgement.Verdicts {
			if other.WaitsFor == v.Gate {
				c.Hides = append(c.Hides, other.Gate)
			}
		}
		out = append(out, c)
	}
	slices.SortStableFunc(out, func(a, b Cause) int { return len(b.Hides) - len(a.Hides) })
	return out
}

// underWay: the gates of a step's end fail until it has ended, and hold nothing before
// it takes longer than usual.
func underWay(in Input, v gates.Judged) bool {
	step, ok := in.State.OpenStep()
	if !ok || slices.ContainsFunc(v.Sets, func(key string) bool { return key != gates.StepKey(step.ID, "done") }) {
		return false
	}
	switch step.Kind {
	case plan.SoakBegin, plan.SoakEnd:
		return false // they do nothing but watch these gates
	case plan.Roll:
		_, _, slow := tooLong(in, step)
		info, _ := gates.Describe(v.Gate)
		return !slow && !(info.Permanent && v.Result == gates.Fail)
	default: // what the step has done takes a while to show, longest on a slow machine
		acting := slices.ContainsFunc(in.State.Work(step), func(a plan.Action) bool { return !in.State.Run.Actions[a.ID].OK })
		return acting || in.Now.Sub(phases.Latest(in.State.Run.OpenedAt, in.State.Run.LastEffect)) <= patience
	}
}

func faultOf(gate string) string {
	info, _ := gates.Describe(gate)
	return info.Fault
}
