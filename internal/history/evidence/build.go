package evidence

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/buildinfo"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/schema"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Build folds a migration's whole journal into its evidence. A journal that
// does not fit together is an error: half evidence is none. ended are conditions
// whose end is still to be journaled.
func Build(entries []journal.Entry, cfg config.Migration, ended ...record.Condition) (Pack, error) {
	b := builder{canary: map[string]record.Canary{}, pack: Pack{Name: cfg.Name, Rehearsal: cfg.Rehearsal, Simulated: cfg.Simulated, KafkaVersion: cfg.Kafka.Version, Phases: []Phase{}, Plans: []Plan{}, Steps: []Step{}, Windows: []Window{},
		Drill: Drill{Kinds: cfg.Drill.Kinds, LoadCounts: slices.Contains(cfg.Drill.Counted(cluster.DualWrite), cluster.Load), Runs: []facts.Drill{}}, Accepted: []Accepted{}, Blocked: []Blocked{}, ToolVersion: buildinfo.Current().String()}}
	b.pack.Waivers, b.pack.Rehearsals = waivers(cfg), []Rehearsed{}
	b.pack.Shape = plan.Shape{KafkaVersion: cfg.Kafka.Version, Batch: cfg.Roll.Batch, Turns: []plan.Turn{}}
	state := record.New()
	events, err := schema.Events(entries)
	if err != nil {
		return Pack{}, err
	}
	for entry, err := range record.Replay(events) {
		if err != nil {
			return Pack{}, err
		}
		b.take(entry.Before, entry.Event)
		b.takeWrite(entry)
		b.retry = b.retry.after(entry.Before, entry.Event)
		if state = entry.After; state.Blocked == nil && !state.AwaitsRestoration() {
			b.liftBlock(entry.Event)
		}
		if soak, drills := entry.Voids(); soak || drills {
			b.pack.Voided = append(b.pack.Voided, Voided{At: entry.Time, Soak: soak, Drills: drills})
		}
		b.takeWindow(state.Window)
	}
	for _, c := range ended {
		b.takeCondition(c)
	}
	b.pack.Brokers, b.pack.KafkaVersions = cluster.IDs(cfg.Inventory().Brokers), versions(state, cfg)
	return b.finish(state), nil
}

func waivers(cfg config.Migration) []Waiver {
	out := make([]Waiver, 0, len(cfg.Waivers))
	for _, w := range cfg.Waivers {
		out = append(out, Waiver{Code: w.Code, Reason: w.Reason})
	}
	return out
}

// toolVersion is the version this program was built as.

type builder struct {
	retry         retry
	conditions    []record.Condition
	interruptions []Interruption
	files         []FileSums
	pack          Pack
	// canary has every run's newest figures: the fold forgets those of earlier attempts.
	canary map[string]record.Canary
}

// take notes one event; before is the state without it.
func (b *builder) take(before record.State, e record.Event) {
	body := e.Body
	b.pack.Generated = e.Time
	b.noteExits(before, body)
	switch {
	case e.Kind == record.KindAdopted && !before.Adopting():
		b.pack.Drill.Runs = []facts.Drill{} // a new attempt: drills count within one
	case body.Soak != nil && body.Soak.Interruption != "":
		b.interruptions = append(b.interruptions, Interruption{e.Time, body.Soak.Interruption})
	case body.Soak != nil && !body.Soak.HasLeader && body.Soak.RestartedBecause == "": // a new soak begins
		b.interruptions = nil
	case body.Moved != nil:
		b.leavePhase(e.Time)
		b.pack.Phases = append(b.pack.Phases, Phase{Phase: body.Moved.To, Entered: e.Time, Why: body.Moved.Why})
	case body.Approved != nil:
		a := body.Approved
		by := e.Actor
		if a.First != nil {
			by = a.First.By + " and " + by
		}
		for i := range b.pack.Plans {
			if p := &b.pack.Plans[i]; p.Ended == nil && !a.Plan.Is(plan.NodeRole) { // that one only suspends
				p.Ended, p.Void = &e.Time, "the plan "+a.Plan.Called()+" replaced it"
			}
		}
		b.pack.Plans = append(b.pack.Plans, Plan{Name: a.Plan.Called(), Phase: a.Plan.Phase, Revert: a.Plan.Revert, Digest: a.Plan.Digest, ApprovedBy: by, ApprovedAt: e.Time,
			Confirmed: a.Confirmed, Verdicts: verdicts(a.Verdicts), Attempt: e.Attempt, Planned: planned(a.Plan)})
	case e.Kind == record.KindPlanDone, e.Kind == record.KindPlanVoid:
		b.endPlan(e)
	case body.Opened != nil, body.Intent != nil, body.Outcome != nil, body.StepDone != nil:
		b.takeStep(before, e)
	case body.Blocked != nil:
		b.liftBlock(e) // a new block replaces the previous one
		b.pack.Blocked = append(b.pack.Blocked, Blocked{At: e.Time, Headline: body.Blocked.Headline, What: body.Blocked.What, ToDo: body.Blocked.ToDo, Repeated: b.retry.failedWith(e)})
	case body.Condition != nil:
		b.takeCondition(*body.Condition)
	case body.Accepted != nil:
		a := body.Accepted
		if before.Blocked != nil {
			b.pack.Blocked[len(b.pack.Blocked)-1].Waived = true
		}
		b.pack.Accepted = append(b.pack.Accepted, Accepted{At: e.Time, By: e.Actor, Gate: a.Gate, Subjects: a.Subjects, Reason: a.Reason, Attempt: e.Attempt})
	case body.Drill != nil:
		shown := body.Drill.Shown()
		shown.At = e.Time
		b.pack.Drill.Runs = append(b.pack.Drill.Runs, shown)
	case body.Rehearsed != nil:
		b.pack.Rehearsals = append(b.pack.Rehearsals, Rehearsed{At: e.Time, By: e.Actor, Rehearsal: *body.Rehearsed})
	case body.Traffic != nil:
		b.pack.Applications = &body.Traffic.Summary
	case body.Canary != nil:
		b.canary[body.Canary.Run] = *body.Canary
	case e.Kind == record.KindFinished:
		at := e.Time
		b.pack.Finished = &at
	}
}

func planned(p plan.Plan) []Planned {
	out := make([]Planned, 0, len(p.Steps))
	for _, s := range p.Steps {
		out = append(out, Planned{ID: s.ID, Kind: s.Kind, Sentence: s.Sentence})
	}
	return out
}

func (b *builder) leavePhase(at time.Time) {
	if n := len(b.pack.Phases); n > 0 {
		b.pack.Phases[n-1].Left = &at
	}
}

func (b *builder) endPlan(e record.Event) {
	n := len(b.pack.Plans)
	for n > 0 && b.pack.Plans[n-1].Ended != nil { // later plans may have suspended it
		n--
	}
	if n == 0 {
		return
	}
	at := e.Time
	b.pack.Plans[n-1].Ended = &at
	if e.Kind == record.KindPlanVoid && e.Body.Plan != nil {
		b.pack.Plans[n-1].Void = e.Body.Plan.Why
	}
}

func (b *builder) liftBlock(e record.Event) {
	if n := len(b.pack.Blocked); n > 0 && b.pack.Blocked[n-1].Until == nil {
		at := e.Time
		b.pack.Blocked[n-1].Until, b.pack.Blocked[n-1].By = &at, e.Actor
	}
}

// finish adds what only the whole fold tells.
func (b *builder) finish(s record.State) Pack {
	p := b.pack
	p.ClusterID, p.Attempt = s.ClusterID, s.Attempt
	if !s.Started.IsZero() {
		p.Started = &s.Started
	}
	if k := s.Soak; k != nil {
		p.Soak = &Soak{Phase: k.Phase, RequiredSeconds: k.Required.Seconds(), ElapsedSeconds: k.Elapsed.Seconds(), Interruptions: b.interruptions}
		if k.RestartedBecause != "" {
			p.Soak.RestartedBecause = &k.RestartedBecause
		}
	}
	p.Rolls = rolls(p.Steps)
	p.Files, p.Incidents = append([]FileSums{}, b.files...), incidents(b.conditions, p.Blocked)
	slices.SortStableFunc(p.Files, func(a, b FileSums) int { return cmp.Compare(a.Node, b.Node) })
	p.Canary = record.State{Canary: b.canary}.CanaryTotals().Shown()
	return p
}
