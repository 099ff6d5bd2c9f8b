package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// tone is a CSS class. Only good is green.
type tone string

const (
	good    tone = "r-good"
	warning tone = "r-warning"
	bad     tone = "r-bad"
	neutral tone = "r-neutral"
)

// check is neutral if it has not been run.
type check struct {
	Tone         tone
	Text, Detail string
}

// Sign does not rely on color.
func (c check) Sign() string {
	return map[tone]string{good: "✓", warning: "!", bad: "✗", neutral: "–"}[c.Tone]
}

// Word is the sign for a screen reader.
func (c check) Word() string {
	return map[tone]string{good: "passed", warning: "warning", bad: "failed", neutral: notRun}[c.Tone]
}

const notRun = "not run"

func toneOf(passed bool) tone {
	if passed {
		return good
	}
	return bad
}

func checksOf(p evidence.Pack) []check {
	out := []check{gateCheck(p, "initial", gates.Preflight, "Preflight had no blocking finding")}
	if n := len(p.Waivers); n > 0 {
		out[0].Detail += ", " + humanize.Count(n, "waiver", "waivers")
	}
	if last := lastPlan(p); last.Name == "back-to-initial" {
		out = append(out, gateCheck(p, last.Name, gates.StoresAgree, "ZooKeeper matched KRaft before the revert"),
			gateCheck(p, last.Name, gates.Follows, "Every broker followed the ZooKeeper-mode controller"))
	} else {
		out = append(out, gateCheck(p, "finalize", gates.AllKRaft, "Every broker ran in KRaft mode before finalize"),
			gateCheck(p, "finalize", gates.Parity, "ZooKeeper matched KRaft before finalize"), soakCheck(p), drillCheck(p))
	}
	out = append(out, recordsCheck(p), guaranteesCheck(p.Canary.Probes))
	if p.Applications != nil {
		out = append(out, applicationsCheck(*p.Applications))
	}
	if o := p.Outcome; o != nil && len(o.Checks) > 0 {
		failed := slices.DeleteFunc(slices.Clone(o.Checks), func(c evidence.Check) bool { return c.Kept })
		for _, c := range failed {
			out = append(out, check{bad, humanize.Capitalize(c.Text), c.Seen})
		}
		if len(failed) == 0 {
			out = append(out, check{good, "The rehearsal's own checks passed", fmt.Sprintf("%d of %d", len(o.Checks), len(o.Checks))})
		}
	}
	return out
}

func lastPlan(p evidence.Pack) evidence.Plan {
	if len(p.Plans) == 0 {
		return evidence.Plan{}
	}
	for _, plan := range slices.Backward(p.Plans) {
		if plan.Ended == nil { // later plans may only have suspended it
			return plan
		}
	}
	// A restoration begins after the plan that it suspends, but ends before it.
	plans := slices.SortedStableFunc(slices.Values(p.Plans), func(a, b evidence.Plan) int { return a.Ended.Compare(*b.Ended) })
	return plans[len(plans)-1]
}

// stepsOf returns the steps that were opened under the i-th plan.
func stepsOf(p evidence.Pack, i int) []evidence.Step {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s evidence.Step) bool { return !p.Plans[i].Ran(s) })
}

// gateCheck reports what the journal has recorded of a gate in a plan of the last attempt.
func gateCheck(p evidence.Pack, planName, gate, text string) check {
	for i, plan := range slices.Backward(p.Plans) {
		if plan.Name != planName || plan.Attempt != lastPlan(p).Attempt {
			continue
		}
		verdicts := slices.Clone(plan.Verdicts)
		for _, step := range stepsOf(p, i) {
			verdicts = append(verdicts, step.After...)
		}
		for _, v := range verdicts {
			switch {
			case v.Gate != gate || v.Verdict == gates.Unknown.String():
			case overridden(p, gate, plan.Attempt):
				return check{warning, text, "overridden"}
			default:
				return check{toneOf(v.Verdict == string(gates.Pass)), text, at(v.ObservedAt)}
			}
		}
	}
	return check{neutral, text, notRun}
}

func overridden(p evidence.Pack, gate string, attempt int) bool {
	return slices.ContainsFunc(p.Accepted, func(a evidence.Accepted) bool {
		return a.Attempt == attempt && (a.Gate == gate || a.Gate == gates.Parity && gate == gates.StoresAgree || a.Gate == gates.PreflightUse && gate == gates.Preflight)
	})
}

func soakCheck(p evidence.Pack) check {
	c := check{neutral, "The dual-write soak was completed", voidedOrNotRun(p, func(v evidence.Voided) bool { return v.Soak })}
	if s := p.Soak; s != nil && s.Phase == cluster.DualWrite {
		if c.Detail = seconds(min(s.ElapsedSeconds, s.RequiredSeconds)) + " of " + seconds(s.RequiredSeconds); s.ElapsedSeconds >= s.RequiredSeconds {
			c.Tone = good
		}
	}
	return c
}

// drillsOf leaves out the ZooKeeper-mode baseline, and drills that a revert has voided.
func drillsOf(p evidence.Pack) []facts.Drill {
	since := lastVoided(p, voidsDrills)
	return lists.Filter(p.Drill.Runs, func(d facts.Drill) bool { return !d.Baseline && !d.At.Before(since) })
}

// drillCheck goes by the last drill of each kind.
func drillCheck(p evidence.Pack) check {
	drills := drillsOf(p)
	c := check{good, "Controller failover drills passed", ""}
	var details []string
	for _, kind := range p.Drill.Kinds {
		runs := slices.DeleteFunc(slices.Clone(drills), func(d facts.Drill) bool { return d.Kind != kind || d.InLoad && !p.Drill.LoadCounts })
		switch n := len(runs); {
		case n == 0:
			if details = append(details, kind+" "+notRun); c.Tone == good {
				c.Tone = neutral
			}
		case !runs[n-1].Passed:
			c.Tone, details = bad, append(details, kind+" failed")
		case slices.ContainsFunc(runs, func(d facts.Drill) bool { return !d.Passed }):
			details = append(details, kind+" "+optionalMillis(runs[n-1].UnavailableMS)+" after a failure")
		default:
			details = append(details, kind+" "+optionalMillis(runs[n-1].UnavailableMS))
		}
	}
	if c.Detail = strings.Join(details, ", "); len(drills) == 0 || len(details) == 0 {
		c.Tone, c.Detail = neutral, voidedOrNotRun(p, voidsDrills)
	}
	return c
}

// verification returns the last full read of the canary's records, and how many were ever found lost.
func verification(p evidence.Pack) (last *record.Records, lost uint64) {
	lost = p.Canary.Lost
	for _, step := range p.Steps {
		for _, action := range step.Actions {
			if action.Kind == plan.CreateTopic {
				last = nil
			}
			for _, try := range action.Tries {
				if try.Records != nil {
					last, lost = try.Records, max(lost, try.Records.Lost)
				}
			}
		}
	}
	return last, lost
}

func recordsCheck(p evidence.Pack) check {
	const text = "No acknowledged canary record was lost"
	switch last, lost := verification(p); {
	case lost > 0:
		return check{bad, text, humanize.Thousands(lost) + " lost"}
	case p.Canary.Unchecked > 0:
		return check{warning, text, humanize.Thousands(p.Canary.Unchecked) + " not verified"}
	case p.Canary.Acked == 0:
		return check{neutral, text, notRun}
	case last == nil:
		return check{neutral, text, "none so far"}
	default:
		return check{good, text, "read back at the end"}
	}
}

func guaranteesCheck(p facts.Probes) check {
	const text = "Transactions and offsets kept their guarantees"
	switch {
	case p.Violations > 0 || p.Transactions > 0 && p.OffsetCommits > 0:
		return check{toneOf(p.Violations == 0), text, humanize.Count(int(p.Violations), "violation", "violations")}
	case p.OffsetCommits > 0:
		return check{good, "Committed offsets were kept", "transactions " + notRun}
	case p.Transactions > 0:
		return check{good, "Transactions kept their guarantees", "offsets " + notRun}
	default:
		return check{neutral, text, notRun + ": it needs a cluster that uses them, and their ACLs"}
	}
}

func applicationsCheck(s traffic.Summary) check {
	c := check{good, s.GroupsKept(), s.TopicsKept()}
	if s.Groups == 0 {
		c.Text, c.Detail = s.TopicsKept(), "no active group was seen"
	}
	var affected []string
	for _, i := range s.Incidents {
		switch {
		case i.Rewound:
			affected = append(affected, i.Application.String()+" jumped back")
		case i.Ended:
			affected = append(affected, i.Application.String()+" was interrupted")
		default:
			affected = append(affected, i.Application.String()+" stopped")
		}
	}
	if len(affected) > 0 {
		c.Tone, c.Detail = warning, humanize.List(affected, 5)
	}
	if s.Unwatched() != "" {
		if c.Detail += "; " + s.Unwatched(); c.Tone == good {
			c.Tone = neutral
		}
	}
	return c
}

// lastVoided is the zero time if no result was voided.
func lastVoided(p evidence.Pack, matches func(evidence.Voided) bool) (last time.Time) {
	for _, v := range lists.Filter(p.Voided, matches) {
		last = v.At
	}
	return last
}

func voidedOrNotRun(p evidence.Pack, matches func(evidence.Voided) bool) string {
	if last := lastVoided(p, matches); !last.IsZero() {
		return "voided at " + at(last)
	}
	return notRun
}

func voidsDrills(v evidence.Voided) bool { return v.Drills }
