package gates

import (
	"cmp"
	"slices"
	"strings"
)

const undetermined = "cannot determine: "

// advice is why a failure matters, and what to do about it.
type advice struct{ impact, action string }

func (a advice) String() string { return strings.TrimSpace(a.impact + " " + a.action) }

// Reason is the journal's record of a gate that did not pass.
type Reason struct {
	Gate    string `json:"gate"`
	Unknown bool   `json:"unknown,omitempty"`
	Summary string `json:"summary"`
}

// Headline states the failure in one sentence.
func (v Verdict) Headline() string {
	info, _ := Describe(v.Gate)
	return cmp.Or(v.Fault, info.Fault)
}

// Reason returns why the gate does not pass.
func (v Verdict) Reason() Reason {
	return Reason{Gate: v.Gate, Unknown: v.Result == Unknown, Summary: cmp.Or(v.Summary, v.Evidence)}
}

func (r Reason) String() string {
	g, isGate := find(r.Gate)
	switch {
	case !isGate:
		return r.Summary
	case r.Unknown:
		return "migrator has no current data (" + r.Summary + ")"
	default:
		return strings.TrimSuffix(g.Fault, ".") + ": " + r.Summary
	}
}

// Holding returns the gate that best explains why a set does not pass: a failing gate before an unknown one.
func (j Judgement) Holding(set string) (Judged, bool) {
	for _, result := range []Result{Fail, Unknown} {
		for _, v := range j.Verdicts {
			if v.Result == result && slices.Contains(v.Sets, set) {
				return v, true
			}
		}
	}
	return Judged{}, false
}
