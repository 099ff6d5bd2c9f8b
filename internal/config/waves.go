package config

import (
	"fmt"
	"slices"
	"strings"
)

// waves rejects an `after` that could never be satisfied.
func waves(all []locatedMigration) {
	after := map[string][]string{}
	for _, d := range all {
		if !d.QuorumOnly {
			after[d.Name] = d.After
		}
	}
	for _, d := range all {
		for i, name := range d.After {
			at := fmt.Sprintf("%s.after[%d]", d.at, i)
			if _, known := after[name]; !known {
				d.c.add(at, "%q is not a migration of this service: list only clusters that it migrates", name)
			} else if path := pathBetween(after, name, d.Name, map[string]bool{}); path != nil {
				d.c.add(at, "these migrations would wait for each other: %s", strings.Join(append([]string{d.Name}, path...), " after "))
			}
		}
	}
}

func pathBetween(after map[string][]string, from, to string, visited map[string]bool) []string {
	if from == to {
		return []string{to}
	}
	if visited[from] {
		return nil
	}
	visited[from] = true
	for _, next := range after[from] {
		if path := pathBetween(after, next, to, visited); path != nil {
			return slices.Insert(path, 0, from)
		}
	}
	return nil
}

// Waves numbers migrations by what they follow: 1 for those without `after`, and otherwise one
// more than the highest wave in it. after has an entry for each migration.
func Waves(after map[string][]string) map[string]int {
	waves := map[string]int{}
	var visit func(name string) int
	visit = func(name string) int {
		if waves[name] == 0 {
			waves[name] = 1 // first, so that a cycle ends
			for _, earlier := range after[name] {
				waves[name] = max(waves[name], visit(earlier)+1)
			}
		}
		return waves[name]
	}
	for name := range after {
		visit(name)
	}
	return waves
}
