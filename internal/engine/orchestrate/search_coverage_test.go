package orchestrate_test

import (
	"slices"
	"strings"
	"testing"

	"migrator/internal/engine/orchestrate"
)

func TestSearch_EveryVerbHasAnEvent(t *testing.T) {
	verbs := verbsInSource(t)
	if !slices.Contains(verbs, orchestrate.Advance) {
		t.Fatalf("the verbs were not found in the source: %q", verbs)
	}
	for _, verb := range verbs {
		if !slices.ContainsFunc(searchEvents, func(e event) bool { return e.verb == verb }) {
			t.Errorf("no event sends the command %q: add one to decisionEvents, and to a theme", verb)
		}
	}
}

func TestSearch_ThemesMatchEventsAndSteps(t *testing.T) {
	played := map[string]bool{}
	for _, s := range allScenarios {
		for _, e := range s.events() {
			played[s.name], played[e.name] = true, true
		}
	}
	var names []string
	for _, s := range allScenarios {
		names = append(names, s.name)
	}
	for _, e := range searchEvents {
		names = append(names, e.name)
	}
	for _, th := range searchThemes {
		names = append(names, strings.Fields(th.steps+" "+th.events+" "+th.partners)...)
	}
	for _, name := range names {
		if !played[name] {
			t.Errorf("no case has the step or event %q", name)
		}
	}
}
