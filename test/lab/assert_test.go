package lab_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	report "migrator/internal/preflight"
)

// mentionsAll reports whether text contains each value, and not just as part of a longer
// word or number. Pass IDs, paths, config keys and commands, never migrator's wording.
func mentionsAll(text string, values ...string) bool {
	return !slices.ContainsFunc(values, func(value string) bool {
		return !regexp.MustCompile(`(^|\W)` + regexp.QuoteMeta(value) + `(\W|$)`).MatchString(text)
	})
}

// anyMentions reports whether one of the texts has all the values.
func anyMentions(texts []string, values ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return mentionsAll(text, values...) })
}

func lineMentions(text string, values ...string) bool {
	return anyMentions(strings.Split(text, "\n"), values...)
}

func brokerName(id int32) string { return cluster.Node{ID: id, Role: cluster.Broker}.Name() }

func decodeAs[T any](t testing.TB, text string) (doc T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &doc); err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return doc
}

// blockingFindings runs preflight. It omits findings that only follow from another one.
func blockingFindings(t *testing.T, config string) (exit int, found []report.Finding) {
	t.Helper()
	exit, out, errs := runMigrator(t.Context(), t, "preflight", "payments", "--config", config, "--json")
	t.Logf("preflight exited %d: %s", exit, errs)
	return exit, slices.DeleteFunc(decodeAs[report.Report](t, out).Findings, func(f report.Finding) bool { return !f.Blocks || f.Behind != "" })
}

// gateMentions reports whether a gate has the verdict, and the values in its evidence.
func gateMentions(s status.Status, gate, verdict string, values ...string) bool {
	return slices.ContainsFunc(s.Gates, func(g status.Gate) bool {
		return g.Name == gate && g.Verdict == verdict && mentionsAll(g.Evidence, values...)
	})
}

// failedAction returns the first failed action of the blocked step, or the zero value.
func failedAction(s status.Status) plan.Action {
	if s.Blocked == nil || s.Step == nil {
		return plan.Action{}
	}
	for _, a := range s.Step.Step.Actions {
		if slices.ContainsFunc(s.Step.Actions, func(p status.Action) bool { return p.ID == a.ID && p.State == "failed" }) {
			return a
		}
	}
	return plan.Action{}
}

// blockedByUncleanStop reports whether an unclean stop is the only fault of the blocked step.
func (op *operator) blockedByUncleanStop(s status.Status) bool {
	op.t.Helper()
	if s.Step == nil || s.Blocked.Step != s.Step.ID || s.Step.State == "failed" {
		return false
	}
	unclean, timedOut := false, false
	for _, e := range op.events(0) {
		switch b := e.Body; {
		case b.Opened != nil:
			unclean = false
		case b.Outcome != nil:
			unclean = unclean || b.Outcome.Unclean
		case b.Blocked != nil:
			timedOut = b.Blocked.TimedOut
		}
	}
	return unclean && !timedOut && !slices.ContainsFunc(s.Step.Batch, func(id int32) bool { return !op.brokerRuns(id) })
}

// outcomesOf returns the journal's outcomes of one kind of action, the oldest first.
func (op *operator) outcomesOf(kind plan.ActionKind) (outcomes []record.Outcome) {
	op.t.Helper()
	kinds := map[string]plan.ActionKind{}
	for _, e := range op.events(0) {
		if approved := e.Body.Approved; approved != nil {
			for _, step := range approved.Plan.Steps {
				for _, a := range step.Actions {
					kinds[a.ID] = a.Kind
				}
			}
		}
		if o := e.Body.Outcome; o != nil && kinds[o.Action] == kind {
			outcomes = append(outcomes, *o)
		}
	}
	return outcomes
}

// observedFact returns a field of the service's latest facts.Snapshot, or the zero value if it is unknown.
func observedFact[T any](op *operator, field string) T {
	op.t.Helper()
	raw, err := op.client.File(op.t.Context(), fmt.Sprintf("/api/v1/migrations/%s/facts", op.name))
	if err != nil {
		op.t.Fatal(err)
	}
	fact := decodeAs[map[string]json.RawMessage](op.t, string(raw))[field]
	return decodeAs[struct{ Value T }](op.t, string(fact)).Value
}

func (op *operator) compareMetadata() (exit int, audit gates.Audit) {
	op.t.Helper()
	exit, out, errs := op.ask("migration", "compare", op.name, "--json")
	op.t.Logf("compare exited %d: %s", exit, errs)
	return exit, decodeAs[gates.Audit](op.t, out)
}

// assertCanaryIntact checks that the canary has written records and has lost none.
func assertCanaryIntact(t *testing.T, s status.Status) {
	t.Helper()
	if s.Canary == nil || s.Canary.Acked == 0 || s.Canary.Lost != 0 {
		t.Errorf("canary: %+v, want records and none lost", s.Canary)
	}
}
