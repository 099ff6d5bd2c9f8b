package commands

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
)

// basis names the last operator decision and, by a hash, the subjects. Like a resourceVersion, it
// is opaque to clients. It comes from the journal, so it outlasts a restart of the service.
func (in *Input) basis(subjects []string) string {
	decision := DecisionBasis(in.State)
	if len(subjects) == 0 {
		return decision
	}
	return fmt.Sprintf("%s-%.4x", decision, sha256.Sum256([]byte(strings.Join(subjects, "\n"))))
}

// DecisionBasis is the basis of a command whose only subject is a plan, which its digest identifies.
func DecisionBasis(s record.State) string { return strconv.FormatUint(s.LastDecision(), 10) }

// Outdated says what has changed since a row with this basis was shown. It is empty if nothing has.
func Outdated(s record.State, now Command, basis string) string {
	decision, _, _ := strings.Cut(basis, "-")
	shown, err := strconv.ParseUint(decision, 10, 64)
	switch {
	case err != nil || shown > s.LastDecision():
		return "this journal does not know the state that you saw"
	case shown < s.LastDecision():
		return "since you saw the migration, " + describeDecisions(s.DecisionsAfter(shown))
	case now.Possible && now.Basis != basis:
		return "the command would now apply to " + sanitize.Line(humanize.List(now.subjects, maxNamedSubjects)) + ", which is not what you saw"
	default:
		return ""
	}
}

const maxNamedSubjects = 6

var decisionTexts = map[record.Kind]string{
	record.KindApproved:      "approved the plan",
	record.KindScheduled:     "scheduled the plan",
	record.KindAgreed:        "gave the first approval of the plan",
	record.KindUnscheduled:   "withdrew the approval of the plan",
	record.KindLapsed:        "withdrew the first approval",
	record.KindPlanVoid:      "ended the plan",
	record.KindSkipped:       "skipped the plan",
	record.KindOnward:        "requested the plan retire",
	record.KindPaused:        "paused it",
	record.KindResumed:       "resumed it",
	record.KindRetried:       "retried the blocked step",
	record.KindAccepted:      "overrode the gate",
	record.KindOverrideEnded: "withdrew the override of",
	record.KindEdited:        "accepted an edited properties file",
	record.KindRepair:        "approved a repair",
}

func describeDecisions(decisions []record.Decision) string {
	var texts []string
	for _, d := range decisions {
		what := strings.TrimSpace(decisionTexts[d.Kind] + " " + d.Subject)
		texts = append(texts, fmt.Sprintf("%s %s (%s)", sanitize.Line(d.By), what, schedule.Clock(d.At)))
	}
	return strings.Join(texts, ", and ")
}
