package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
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
// Alerts, incidents, the banner and the readiness of a plan are views of one ranked list of them.
type Problem struct {
	ID ConditionID `json:"id"`
	// Severity is none until the problem, or one that it explains, has become a condition.
	Severity Severity  `json:"severity"`
	Harm     string    `json:"harm,omitempty"` // the worst for clients, including that of its effects
	Nodes    []int32   `json:"nodes"`
	Since    time.Time `json:"since,omitzero"` // zero if migrator has not observed its start
	Headline string    `json:"headline"`
	Cause    string    `json:"cause"`
	Action   string    `json:"action"`
	Command  *Act      `json:"command"`
	Manual   string    `json:"manual,omitempty"` // the section with its remedy, relative to docs/
	Diff     []string  `json:"diff,omitempty"`   // redacted lines of a file that was changed
	Gates    []string  `json:"gates,omitempty"`
	Hides    []string  `json:"hides,omitempty"` // gates that are unknown for this reason
	// Explains names the kinds that follow from it. Effects are those problems.
	Explains []ConditionID `json:"explains,omitempty"`
	Effects  []Problem     `json:"effects,omitempty"`

	Raised     bool `json:"raised,omitempty"`     // it has itself become a condition
	Recovering bool `json:"recovering,omitempty"` // its recovery was observed, but has not lasted long enough
	Transient  bool `json:"transient,omitempty"`  // it is expected to end without an operator
	Accepted   bool `json:"accepted,omitempty"`   // by an operator, so it holds nothing and does not alert
	Reminder   bool `json:"reminder,omitempty"`   // it is not urgent, and its headline includes the remedy

	Extent        int `json:"-"` // grows with what it affects, so that an incident keeps its worst headline
	kind          *kind
	rank          rank
	causeID       string // set if it holds the migration; see Story.CauseID
	needsOperator bool   // waiting does not end it
	traits        traits // in addition to those of its kind
	holdsNothing  bool   // a running plan continues
	harm, ownHarm gates.Harm
	revert        obstacle
	ofEdits       bool // its nodes have edited files, and may be healthy

	// A kind sets Action and Command to the first action, and then to the later ones. detect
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

var harmNames = [...]string{gates.NoController: "no-controller", gates.WritesStall: "writes-stall", gates.WritesFail: "writes-fail",
	gates.ReadsFail: "reads-fail", gates.DataLoss: "data-loss"}

// Quiet reports a problem that is listed, but asks for nothing now.
func (p Problem) Quiet() bool { return p.Accepted || p.Reminder }

// detect runs every kind, and ranks the results.
func detect(in *Input) (found, quiet []Problem) {
	for i := range kinds {
		k := &kinds[i]
		for _, p := range in.Monitor.track(i, k).problems(in, found) {
			if p.ID, p.kind = cmp.Or(p.ID, k.id), k; p.Quiet() {
				quiet = append(quiet, p.completed(in))
			} else {
				found = append(found, p)
			}
		}
	}
	found = lists.Map(found, func(p Problem) Problem { return p.withKafkasError(in).offeringRestoration(in).completed(in) })
	slices.SortStableFunc(found, func(a, b Problem) int { return cmp.Compare(a.rank, b.rank) })
	return found, quiet
}

// completed adds what follows from the problem's kind and gates.
func (p Problem) completed(in *Input) Problem {
	p.Severity, p.Nodes = cmp.Or(p.Severity, SeverityNone), sampleIDs(p.Nodes)
	// There is room for an error that ends with its remedy, and for the place that it names.
	p.Cause = sanitize.Brief(p.Cause, sanitize.MaxCauseBytes+sanitize.MaxLineBytes)
	p.remedies = lists.Map(append([]Remedy{p.remedy()}, p.then...), func(r Remedy) Remedy {
		r.Problem = p.ID
		return r
	})
	p.Action, p.Since = joinActions(p.remedies), cmp.Or(p.Since, failingSince(in, p.Gates))
	p.Manual = cmp.Or(p.Manual, p.kind.section(p.ID))
	p.revert, p.traits = cmp.Or(p.revert, p.kind.revert), p.traits|p.kind.traits
	p.ownHarm = max(p.harm, p.kind.harm)
	p.harm = p.ownHarm
	for _, profile := range p.failingProfiles(in) {
		p.harm = max(p.harm, profile.Harm)
	}
	if p.rank > urgent && !p.Accepted {
		p.harm, p.ownHarm = gates.NoHarm, gates.NoHarm
	}
	if current(SafetyAlarm)(p) && in.State.Blocked != nil && independentOfBlock(in, p) {
		p.rank = halting // it would have blocked the plan too
	}
	return p
}

// section is the part of the manual with the remedy for a problem of this kind.
func (k *kind) section(id ConditionID) string {
	return cmp.Or(k.manual, gateSection(string(id)), generalSection)
}

func gateSection(name string) string {
	_, isGate := gates.Describe(name)
	return textIf(isGate, "reference/gates.md#"+name)
}

// Outages are the problems that one snapshot proves, for a caller without a journal.
func Outages(m config.Migration, phase cluster.Phase, s facts.Snapshot) []Problem {
	in := Input{Name: m.Name, Config: m, Seen: true, Now: s.Begun, State: record.State{Progress: record.Progress{Phase: phase, Finished: phase == cluster.Finalize}}}
	if holder, _ := s.Holder.Get(); phase == "" && holder.KRaft() {
		in.State.Phase = cluster.Load // or later: the brokers depend on the quorum
	}
	in.Snapshot, in.Course.Adoption = s, phases.AdoptionOf(m, in.State, s, nil)
	in.prepare()
	found, _ := detect(&in)
	return slices.DeleteFunc(fold(&in, found, nil), func(p Problem) bool { return p.rank > urgent })
}

func sampleIDs(ids []int32) []int32 { return append([]int32{}, ids...) }

// Lead is the problem that the story states.
func (s Status) Lead() (Problem, bool) {
	return lists.Find(s.Problems, func(p Problem) bool { return p.ID == s.Story.Problem })
}

// OtherProblems are those that the story does not state, without the reminders.
func (s Status) OtherProblems() []Problem {
	lead := slices.IndexFunc(s.Problems, func(p Problem) bool { return p.ID == s.Story.Problem })
	others := slices.Concat(s.Problems[:max(lead, 0)], s.Problems[lead+1:])
	return slices.DeleteFunc(others, func(p Problem) bool { return p.Reminder })
}

// OpenProblems are those that no operator has accepted, without the reminders.
func (s Status) OpenProblems() []Problem {
	return slices.DeleteFunc(slices.Clone(s.Problems), Problem.Quiet)
}

// Reminders are the texts of what needs an operator, but is not urgent. Without IDs, they are those of all kinds.
func (s Status) Reminders(ids ...ConditionID) []string {
	wanted := func(p Problem) bool { return p.Reminder && (len(ids) == 0 || slices.Contains(ids, p.ID)) }
	return lists.Map(lists.Filter(s.Problems, wanted), func(p Problem) string { return p.Headline })
}

// running sets the command of an action that quotes it in place of %s.
func (p Problem) running(action string, command *Act) Problem {
	p.Action, p.Command = fmt.Sprintf(action, "`"+command.CLI+"`"), command
	return p
}

// failingProfiles describes those of the problem's gates that fail.
func (p Problem) failingProfiles(in *Input) []gates.Profile {
	return lists.Map(lists.Filter(p.Gates, func(name string) bool { return failing(in, name) }), gates.ProfileOf)
}

// fails reports whether the problem is about a failing gate with one of the traits.
func (p Problem) fails(in *Input, t gates.Traits) bool {
	return slices.ContainsFunc(p.failingProfiles(in), func(profile gates.Profile) bool { return profile.Has(t) })
}

// anyGate reports whether one of the gates has one of the traits.
func anyGate(names []string, t gates.Traits) bool {
	return slices.ContainsFunc(names, func(name string) bool { return gates.ProfileOf(name).Has(t) })
}

// Has reports whether a problem of one of the kinds is neither over nor accepted.
func (s Status) Has(ids ...ConditionID) bool {
	return slices.ContainsFunc(s.OpenProblems(), current(ids...))
}

// current matches the problems of some kinds, unless they are recovering.
func current(ids ...ConditionID) func(Problem) bool {
	return func(p Problem) bool { return slices.Contains(ids, p.ID) && !p.Recovering }
}

// lasts reports a problem that does not end by itself.
func (p Problem) lasts() bool { return !p.Transient && !p.Recovering }

// Title is the headline, with the fact that an operator has accepted the problem.
func (p Problem) Title() string {
	return textIf(p.Accepted, "Accepted: ") + p.Headline
}

// String is the title with the cause.
func (p Problem) String() string {
	return lists.Join(" ", humanize.Sentence(p.Title()), humanize.Sentence(p.Cause))
}

// Faults are the problems without the reminders.
func (s Status) Faults() []Problem {
	return lists.Filter(s.Problems, func(p Problem) bool { return !p.Reminder })
}
