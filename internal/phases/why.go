package phases

import (
	"fmt"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
	"slices"
	"strings"
)

// How much of a gate's evidence stands in a line that says what is waited for,
// in bytes; the gates have the whole of it. Why something is not known, each
// reader tells at length.
const (
	shortFailure = 400
	shortUnknown = 160
)

// notPassing names what a set waits for, what fails before what is unknown,
// the first three of it.
func notPassing(in Situation, key string) string {
	return whyNot(in, key, func(v gates.Judged) string {
		if v.Result == gates.Fail { // it may quote a log line whose last sentence is the cause
			return sanitize.Truncate(v.Evidence, shortFailure)
		}
		return sanitize.Brief(v.Evidence, shortUnknown)
	})
}

// notPassingWhole is for a block, which is said once.
func notPassingWhole(in Situation, key string) string {
	return whyNot(in, key, func(v gates.Judged) string { return v.Evidence })
}

func whyNot(in Situation, key string, evidence func(gates.Judged) string) string {
	set, judged := in.Judgement.Sets[key]
	var out []string
	for _, result := range []gates.Result{gates.Fail, gates.Unknown} {
		for _, v := range in.Judgement.Verdicts {
			if cause, _ := in.Judgement.Verdict(v.WaitsFor); slices.Contains(cause.Sets, key) {
				continue // said by its cause
			}
			if v.Result == result && slices.Contains(v.Sets, key) {
				out = append(out, fmt.Sprintf("%s %s: %s", v.Gate, v.Result, evidence(v)))
			}
		}
	}
	switch {
	case len(out) > 3:
		return strings.Join(out[:3], "; ") + fmt.Sprintf("; and %d more", len(out)-3)
	case len(out) > 0:
		return strings.Join(out, "; ")
	case judged && set.Passed():
		return "all gates pass"
	case judged && set.Passing:
		return fmt.Sprintf("all gates pass, in %d of %d required polls", set.Good, max(set.Need, 1))
	default:
		return "not evaluated yet"
	}
}
