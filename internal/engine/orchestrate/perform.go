package orchestrate

import (
	"context"
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// perform carries out one decision. It answers true when the state changed and
// there may be more to decide at once.
func (m *Machine) perform(ctx context.Context, d phases.Decision) bool {
	if m.broken != nil {
		return false
	}
	switch d.Verb {
	case phases.Ask:
		return m.lapse(*d.Offer) || m.approveBySelf(*d.Offer)
	case phases.Advance:
		return m.append(record.KindMoved, service, record.Body{Moved: &record.Moved{From: m.state.Phase, To: d.To, Why: d.Why}})
	case phases.Drift, phases.Block:
		if m.state.Blocked != nil {
			return false
		}
		b := d.Blocked
		return m.append(record.KindBlocked, service, record.Body{Blocked: &b})
	case phases.Lift:
		return m.append(record.KindLifted, service, record.Body{})
	case phases.Open:
		return m.open(ctx, d.Step, d.Why)
	case phases.Act:
		return m.act(ctx, d)
	case phases.Witness:
		return m.outcome(performed{action: d.Actions[0]}, record.Outcome{Step: d.Step.ID, Action: d.Actions[0].ID, OK: true, Detail: "done by a person: " + d.Why})
	case phases.Again:
		again := record.Retried{Why: d.Why}
		for _, a := range d.Actions {
			again.Starts = append(again.Starts, a.ID)
		}
		return m.append(record.KindRetried, service, record.Body{Retried: &again})
	case phases.CloseStep:
		return m.closeStep(d.Step)
	case phases.ClosePlan:
		run := m.state.Run.Plan
		return m.append(record.KindPlanDone, service, record.Body{Plan: &record.PlanRef{Of: run.Of, Phase: run.Phase, Digest: run.Digest}})
	case phases.Onward:
		return m.append(record.KindOnward, service, record.Body{})
	case phases.Finish:
		return m.append(record.KindFinished, service, record.Body{})
	default:
		return false
	}
}

// open journals what the step must remember before anything happens.
func (m *Machine) open(ctx context.Context, step plan.Step, why string) bool {
	if m.misfit() != "" {
		return m.void()
	}
	if m.unweighed(step) {
		return false
	}
	if m.keepZnodes(ctx) {
		return false
	}
	baseline := m.baseline(step.Batch)
	baseline.InForce = phases.InForce(step, m.snap, m.deps.Blobs.Get)
	if m.deaf.step != step.ID {
		m.deaf = deafness{step: step.ID} // another batch goes now, with logs of its own
	}
	if batch := m.state.Left(step.Batch); len(batch) > 0 {
		if m.deps.Now().Before(m.deaf.rests) {
			return m.waits(step)
		}
		begun := m.deps.Now()
		cursors, err := m.markLogs(ctx, batch)
		if err != nil {
			return m.unmarked(step, begun, err)
		}
		m.deaf = deafness{}
		baseline.Cursors = cursors
	}
	if step.Kind == plan.Roll || step.Kind == plan.Copy {
		others := slices.DeleteFunc(cluster.IDs(m.inv.Controllers), func(id int32) bool { return slices.Contains(step.Batch, id) })
		baseline.Cursors = m.markBeside(ctx, others, baseline.Cursors)
	}
	if step.Kind == plan.Znodes {
		// Some brokers do not survive the change to another controller whole.
		baseline.Cursors = m.markBeside(ctx, cluster.IDs(m.inv.Brokers), baseline.Cursors)
	}
	if step.Kind == plan.SoakBegin {
		soak := record.Soak{Phase: m.state.Run.Plan.Phase, Required: m.state.Run.Plan.Limits.Soak, Running: true}
		m.clock = phases.Clock{Soak: soak}
		if !m.append(record.KindSoak, service, record.Body{Soak: &soak}) {
			return false
		}
	}
	return m.append(record.KindOpened, service, record.Body{Opened: &record.Opened{Step: step.ID, Baseline: baseline,
		Verdicts: m.seenVerdicts(gates.StepKey(step.ID, "before")), Why: why}})
}

// deafness is a step that cannot begin since the logs of its nodes cannot be marked.
type deafness struct {
	step  string
	since time.Time
	rests time.Time // until then nothing is tried: commands and alarms wait for the loop
	why   string
}

// unmarked waits: nothing was done yet, and a connection that broke in this
// moment is back in the next. What lasts as long as a step may stand still blocks.
func (m *Machine) unmarked(step plan.Step, begun time.Time, err error) bool {
	now := m.deps.Now()
	if m.deaf.since.IsZero() {
		m.deaf.since = now
	}
	m.deaf.why = "the logs of the batch cannot be read before it starts: " + err.Error()
	m.deaf.rests = now.Add(restPart * now.Sub(begun))
	if now.Sub(m.deaf.since) <= m.cfg.Gates.StepTimeout {
		return m.waits(step)
	}
	why := m.deaf.why
	m.deaf = deafness{}
	return m.append(record.KindBlocked, service, record.Body{Blocked: &record.Blocked{Step: step.ID, What: why, ToDo: "make them readable, then `migrator retry`",
		Headline: "The logs of the next nodes cannot be read.", Why: why}})
}

// restPart is how much longer than a vain try to mark logs the loop is free after it.
const restPart = 3

func (m *Machine) waits(step plan.Step) bool {
	m.decision = phases.Decision{Verb: phases.Wait, Step: step, Why: m.deaf.why}
	return false
}

// markBeside has the logs of nodes outside the batch followed from here on: what
// a step waits for may stand there. One whose logs cannot be marked is just not heard.
func (m *Machine) markBeside(ctx context.Context, ids []int32, batch map[int32]string) map[int32]string {
	cursors, err := m.markLogs(ctx, ids)
	if err != nil {
		m.deps.Log.Warn("not every node's log is followed", "cluster", m.cfg.Name, "error", err.Error())
	}
	if cursors == nil {
		return batch
	}
	maps.Copy(cursors, batch)
	return cursors
}

// markLimit is how long a step may take to mark the logs of its nodes: a log
// command begins and its first lines end within it.
const markLimit = 8 * time.Second

// markLogs makes the logs of these nodes count from now on.
func (m *Machine) markLogs(ctx context.Context, ids []int32) (map[int32]string, error) {
	marking, cancel := context.WithTimeout(ctx, markLimit)
	defer cancel()
	return m.deps.Observer.MarkLogs(marking, ids)
}

// maxLed bounds the partitions whose elections are proven after a restart.
const maxLed = 200

func (m *Machine) baseline(batch []int32) gates.Baseline {
	b := gates.Baseline{Czxid: map[int32]int64{}, Incarnation: map[int32]string{}}
	if regs, ok := m.snap.Registered.Get(); ok {
		for _, r := range regs {
			if slices.Contains(batch, r.ID) {
				b.Czxid[r.ID] = r.Czxid
			}
		}
	}
	if l, ok := m.snap.Log.Get(); ok {
		hw := l.HighWatermark
		b.HighWatermark = &hw
		for _, id := range batch {
			if br, ok := l.Image.Brokers[id]; ok {
				b.Incarnation[id] = br.Incarnation
			}
			if c, ok := l.Image.Controllers[id]; ok {
				b.Incarnation[id] = c.Incarnation
			}
		}
	}
	for _, id := range batch {
		if running, known := m.snap.Running[id].Get(); known && !running {
			b.Down = append(b.Down, id)
		}
	}
	if partitions, ok := m.snap.Partitions().Get(); ok {
		b.Led = led(partitions, batch)
	}
	return b
}

// led samples the partitions that the batch leads and another replica in sync
// could take over, evenly over all of them.
func led(partitions []facts.Partition, batch []int32) []gates.Led {
	var all []gates.Led
	for _, p := range partitions {
		if p.HasLeader && len(p.ISR) > 1 && slices.Contains(batch, p.Leader) {
			all = append(all, gates.Led{Topic: p.Topic, Partition: p.Partition, Node: p.Leader, Epoch: p.LeaderEpoch})
		}
	}
	if len(all) <= maxLed {
		return all
	}
	out := make([]gates.Led, 0, maxLed)
	for i := range maxLed {
		out = append(out, all[i*len(all)/maxLed])
	}
	return out
}

// closeStep records the verdicts that ended a step.
func (m *Machine) closeStep(step plan.Step) bool {
	m.noteCanary()
	m.stepped = true
	if step.Kind == plan.DrillStep {
		soak := m.clock.Soak
		if !m.append(record.KindSoak, service, record.Body{Soak: &soak}) {
			return false
		}
	}
	if step.Kind == plan.Adopt && !m.append(record.KindAdopted, service, record.Body{}) {
		return false
	}
	return m.append(record.KindStepDone, service, record.Body{StepDone: &record.StepDone{Step: step.ID,
		Verdicts: m.seenVerdicts(gates.StepKey(step.ID, "done"))}})
}

// seenVerdicts is the evidence of one set as the journal keeps it.
func (m *Machine) seenVerdicts(key string) []record.Seen {
	out := []record.Seen{}
	for _, v := range m.judgement.Verdicts {
		if slices.Contains(v.Sets, key) {
			out = append(out, record.Seen{Gate: v.Gate, Verdict: v.Result.String(), Evidence: v.Evidence, Source: v.Source, ObservedAt: v.ObservedAt, Since: v.Since})
		}
	}
	return out
}

// void ends a plan that the configuration no longer describes.
func (m *Machine) void() bool {
	run := m.state.Run.Plan
	why := m.misfit()
	if !m.append(record.KindPlanVoid, service, record.Body{Plan: &record.PlanRef{Of: run.Of, Phase: run.Phase, Digest: run.Digest, Why: why}}) {
		return false
	}
	m.conflicts, m.lossy.why = nil, nil
	return m.append(record.KindBlocked, service, record.Body{Blocked: &record.Blocked{What: why,
		ToDo: "the rest is offered as a new plan with a new digest after `migrator retry`", Headline: "The plan no longer fits the configuration.", Why: why}})
}
