package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Problem is one thing that is wrong and that the current step does not do on purpose.
// Every surface formats the same ranked list of them.
type Problem struct {
	ID ConditionID `json:"id"`
	// Severity is none until the problem, or one that it explains, has become a condition.
	Severity Severity      `json:"severity"`
	Nodes    []int32       `json:"nodes"`
	Since    time.Time     `json:"since,omitzero"`
	Headline string        `json:"headline"`
	Cause    string        `json:"cause"`
	Action   string        `json:"action"`
	Command  *Act          `json:"command"`
	Manual   string        `json:"manual,omitempty"` // the section with its remedy, relative to docs/
	Diff     []string      `json:"diff,omitempty"`   // redacted lines of a file that was changed
	Gates    []string      `json:"gates,omitempty"`
	Hides    []string      `json:"hides,omitempty"` // gates that are unknown for this reason
	Explains []ConditionID `json:"explains,omitempty"`
	// Recovering: it is no longer observed, but has not been gone for long enough to be resolved.
	Recovering bool `json:"recovering,omitempty"`
	// Transient: it is expected to end without an operator.
	Transient bool `json:"transient,omitempty"`

	Extent        int `json:"-"` // how many nodes, partitions or entities it affects
	rank          rank
	causeID       string // set if it holds the migration; see Story.CauseID
	needsOperator bool   // waiting does not end it
	harm          gates.Harm
	quotes        bool // see detector
	ofEdits       bool // its nodes have edited files, and may be healthy

	// A detector sets Action and Command to the first action, and then to the later ones. detect
	// lists them all in remedies, and joins their text in Action.
	then, remedies []Remedy
	revives        []int32 // see Remedy
	disrupts       bool
}

// rank orders the problems of equal harm, puts a cause before its effects, and decides whether the first one takes over the banner.
type rank int

const (
	halting    rank = iota - 5 // migrator has stopped
	outage                     // a critical condition
	secondary                  // a block that an outage has caused
	urgent                     // shown whatever migrator is doing
	clearing                   // an outage or an urgent problem that is recovering
	holding                    // shown while migrator waits; the default
	background                 // only listed
)

// detect runs every detector and ranks the results.
func detect(in *Input) []Problem {
	var found []Problem
	for i, d := range detectors() {
		if d.check != nil {
			found = append(found, d.check(in, found)...)
		} else if p, ok := in.Monitor.track(i).problem(in, d); ok {
			p.quotes = d.quotes
			found = append(found, p)
		}
	}
	for i := range found {
		p := &found[i]
		if cause := withKafkasError(in, *p); cause != p.Cause {
			if p.Cause = cause; !p.Transient && (p.disrupts || p.ID == NodeDown) { // the next start would meet the same error
				p.Action = "If the quoted error has a lasting cause, such as a permission or a disk, fix that first. " + p.Action
			}
		}
		*p = p.offeringRestoration(in)
		p.Severity, p.Nodes = cmp.Or(p.Severity, SeverityNone), sampleIDs(p.Nodes)
		// There is room for an error that ends with its remedy, and for the place that it names.
		p.Cause = sanitize.Brief(p.Cause, sanitize.MaxCauseBytes+sanitize.MaxLineBytes)
		p.remedies = append([]Remedy{p.remedy()}, p.then...)
		for j := range p.remedies {
			p.remedies[j].Problem = p.ID
		}
		p.Action, p.harm, p.Manual = joinActions(p.remedies), harmOf(in, *p), sectionOf(in, *p)
		if p.ID == SafetyAlarm && in.State.Blocked != nil && !p.Recovering && independentOfBlock(in, *p) {
			p.rank = halting // it would have blocked the plan too
		}
		if p.Since.IsZero() {
			p.Since = failingSince(in, p.Gates)
		}
	}
	slices.SortStableFunc(found, func(a, b Problem) int { return cmp.Compare(a.rank, b.rank) })
	return found
}

// Outages are the problems that one snapshot proves, for a caller without a journal.
func Outages(m config.Migration, phase cluster.Phase, s facts.Snapshot) []Problem {
	in := Input{Name: m.Name, Config: m, Seen: true, Now: s.Begun, State: record.State{Progress: record.Progress{Phase: phase, Finished: phase == cluster.Finalize}}}
	if holder, _ := s.Holder.Get(); phase == "" && holder.KRaft() {
		in.State.Phase = cluster.Load // or later: the brokers depend on the quorum
	}
	in.Snapshot, in.Course.Adoption = s, phases.AdoptionOf(m, in.State, s, nil)
	in.prepare()
	return slices.DeleteFunc(fold(&in, detect(&in)), func(p Problem) bool { return p.rank > urgent })
}

// fold omits the problems that a higher-ranked problem explains. It keeps an outage, which
// describes the impact on clients. The result begins with the worst harm.
func fold(in *Input, ranked []Problem) []Problem {
	out := []Problem{}
	for _, p := range ranked {
		i := slices.IndexFunc(out, func(cause Problem) bool { return explains(in, cause, p) })
		if i < 0 {
			out = append(out, p)
			continue
		}
		cause := &out[i]
		restated := slices.Contains(cause.Explains, p.ID)
		if !restated {
			cause.Explains = append(slices.Clip(cause.Explains), p.ID)
		}
		if cause.Recovering || !p.Recovering {
			cause.Severity = cause.Severity.or(p.Severity)
		}
		cause.harm = max(cause.harm, p.harm)
		cause.Gates = slices.Concat(cause.Gates, lists.Without(p.Gates, cause.Gates))
		if p.rank == outage && p.ID != SafetyAlarm && !restated {
			out = append(out, p)
		}
	}
	slices.SortStableFunc(out, func(a, b Problem) int { return cmp.Compare(b.harm, a.harm) })
	return out
}

// explains reports whether effect, which ranks lower, follows from cause.
func explains(in *Input, cause, effect Problem) bool {
	sameNodes := len(effect.Nodes) > 0 && len(lists.Without(awaitedNodes(in, effect), cause.Nodes)) == 0
	sameGate := len(lists.Without(effect.Gates, cause.Gates)) < len(effect.Gates)
	affectsRunningNodes := effect.harm > gates.NoHarm || effect.ID == NodeDown || effect.ID == lagging
	switch {
	case slices.Contains(cause.Explains, effect.ID):
		return true
	case effect.Recovering:
		sameDivergence := effect.ID == MetadataDiverged && slices.Contains(cause.Gates, gates.Parity)
		overshadowed := cause.rank == outage || effect.rank == background
		return cause.Recovering || overshadowed || sameDivergence
	case cause.ofEdits && affectsRunningNodes:
		return false // an edit takes effect only at the next start
	case cause.ID == StepBlocked && effect.rank == outage:
		return !independentOfBlock(in, effect)
	case (effect.ID == PartitionsOffline || effect.ID == UnderMinISR) && stopsController(in, cause):
		return !slices.ContainsFunc(in.Inventory.Brokers, func(n cluster.Node) bool { return watched(in, n) && silent(in, n.ID) })
	}
	switch effect.ID {
	case StepSlow, SoakStalled, soakReset:
		return cause.rank < background
	case NodeDown:
		return sameNodes
	case PartitionsOffline, UnderMinISR:
		return sameNodes || cause.ID == BrokersUnavailable
	case lagging:
		return sameNodes || cause.ID == BrokersUnavailable || sameGate
	case CanaryCannotWrite:
		return cause.harm > gates.NoHarm && cause.harm < gates.DataLoss || cause.ID == BrokersUnavailable
	case StepBlocked:
		if !sameNodes || effect.ofEdits {
			return false
		}
		exitIsPartOfOutage := cause.ID == BrokersUnavailable && len(in.State.Blocked.Exited) == 1
		return gates.ProfileOf(in.State.Blocked.Gate).Has(gates.FailsWithNode) || exitIsPartOfOutage
	case DualWriteStopped:
		return cause.ID == QuorumUnavailable || cause.ID == ZooKeeperUnavailable
	case zooKeeperDegraded:
		return cause.ID == ZooKeeperUnavailable || sameGate
	default:
		blinded := effect.ID == Unobserved && (cause.rank == outage || cause.causeID != "" && cause.ID != FileEdited)
		related := sameGate || cause.Recovering || blinded
		return effect.rank == holding && related
	}
}

// awaitedNodes are those whose repair ends a problem. An offline partition names all its replicas,
// although it waits only for those that are down.
func awaitedNodes(in *Input, p Problem) []int32 {
	if p.ID == PartitionsOffline {
		if down := unreachable(in, in.Inventory.Brokers); len(down) > 0 {
			return down
		}
	}
	return p.Nodes
}

func sampleIDs(ids []int32) []int32 { return append([]int32{}, ids...) }

// Lead is the problem that the story states.
func (s Status) Lead() (Problem, bool) {
	if s.Story.Problem == "" || len(s.Problems) == 0 {
		return Problem{}, false
	}
	return s.Problems[0], true
}

// OtherProblems are those that the story does not state.
func (s Status) OtherProblems() []Problem {
	if _, stated := s.Lead(); stated {
		return s.Problems[1:]
	}
	return s.Problems
}

// running sets the command of an action that quotes it in place of %s.
func (p Problem) running(action string, command *Act) Problem {
	p.Action, p.Command = fmt.Sprintf(action, "`"+command.CLI+"`"), command
	return p
}

func logsAct(in *Input, id int32) *Act {
	return act("log", "Log", cmdline.For(in.Name, "migrator node logs --node %v", id))
}

func quorumAct(in *Input) *Act {
	return act("quorum", "Check the quorum", cmdline.For(in.Name, "migrator quorum status"))
}

func compareAct(in *Input) *Act {
	return act("compare", "Compare", cmdline.For(in.Name, "migrator migration compare"))
}

func gatesAct(in *Input) *Act {
	return act("gates", "Show the gates", cmdline.For(in.Name, "migrator status --all"))
}

func retryAct(in *Input) *Act { return act("retry", "Retry", cmdline.For(in.Name, "migrator retry")) }

func revertAct(in *Input, to cluster.Phase) *Act {
	a := act("revert", "Review the revert", cmdline.For(in.Name, "migrator revert --to %v", to))
	a.To = to
	return a
}
