package status

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// blocked prefers what is wrong now to what was recorded when the block began.
func blocked(in Input, causes []Cause) Story {
	b := in.State.Blocked
	out := Story{State: StoryStopped, Act: act("retry", "Retry", "migrator retry "+in.Name), Skip: abandonAct(in)}
	if b.Gate == gates.OneDriver {
		out.Act = nil // it does not update a stale journal
	}
	c, known := behind(causes, b.Gate)
	if !known && b.TimedOut() && len(causes) > 0 {
		c, known = causes[0], true
		c.Why, c.ToDo = strings.TrimSuffix(c.Why, ".")+"; the step timed out after "+long(in.StepTimeout), thenRetry(in, c.ToDo)
	}
	if !known {
		c = recordedCause(in, b.Blocked)
	}
	out.Headline, out.Why, out.ToDo = c.Headline, c.reason(), c.ToDo
	return out
}

// behind is what explains the gate that blocks: a broker that died is missing, and no
// fault of migrations.yaml.
func behind(causes []Cause, gate string) (Cause, bool) {
	i := slices.IndexFunc(causes, func(c Cause) bool { return c.urgent && slices.Contains(c.Gates, gate) })
	if gate == "" || i < 0 {
		return Cause{}, false
	}
	return causes[i], true
}

func recordedCause(in Input, b record.Blocked) Cause {
	c := Cause{Headline: namingBatch(in, cmp.Or(b.Headline, faultOf(b.Gate), "A step is blocked and needs your attention.")), Why: cmp.Or(b.Why, b.What), ToDo: b.ToDo}
	if b.Gate == "" && !b.TimedOut() {
		return c
	}
	c.Why = gates.Verdict{Gate: b.Gate, Evidence: c.Why}.Plain()
	return c.namingEdits(in, b.Gate).withImperative()
}

// thenRetry ends an action with the retry. The action may end in a command, which a period would spoil.
func thenRetry(in Input, action string) string {
	retry := "run `migrator retry " + in.Name + "`."
	if !strings.HasSuffix(action, ".") {
		return action + " (afterward, " + strings.TrimSuffix(retry, ".") + ")"
	}
	return action + " Then " + retry
}

// namingBatch puts the nodes of the open step into the fault of a gate that checks them.
func namingBatch(in Input, headline string) string {
	step, open := in.State.OpenStep()
	if !open || len(step.Batch) == 0 {
		return headline
	}
	subject := humanize.Capitalize(nodeList(in, step.Batch))
	if len(step.Batch) > 1 {
		subject = "At least one of " + nodeList(in, step.Batch)
	}
	for _, unnamed := range []string{"A restarted node ", "A restarted broker ", "The restarted broker "} {
		if rest, ok := strings.CutPrefix(headline, unnamed); ok {
			return subject + " " + rest
		}
	}
	return headline
}

// outranksBlock says that an outage is not merely the effect of the blocked step, so that
// the block's advice would not end it.
func outranksBlock(in Input, conditions []Condition) bool {
	if in.State.Blocked == nil || slices.ContainsFunc(conditions, func(c Condition) bool { return c.ID == SafetyAlarm }) {
		return false
	}
	step, _ := in.State.OpenStep()
	switch c := conditions[0]; c.ID {
	case ZooKeeperUnavailable, DualWriteStopped:
		return true
	case QuorumUnavailable, BrokersUnavailable, PartitionsOffline, UnderMinISR:
		return slices.ContainsFunc(c.Nodes, func(id int32) bool { return !slices.Contains(step.Batch, id) }) || len(c.Nodes) == 0 && in.State.Blocked.TimedOut()
	default:
		return false
	}
}
