package config

import (
	"fmt"
	"slices"
	"strings"
)

// waves rejects an `after` that could never be satisfied.
func waves(all []described) {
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
