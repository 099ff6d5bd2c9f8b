// Package waves is the read model of a fleet: its waves, the plans that can be approved
// together, and the calendar. It is pure.
package waves

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// Wave is the clusters at the same depth of `after`. Without that key, there is one wave.
type Wave struct {
	Number   int      `json:"number"`
	After    []string `json:"after"`
	Clusters []string `json:"clusters"`
	Finished int      `json:"finished"`
	// These count the clusters that a fleet command would change.
	Approvable   int `json:"approvable"`
	Pausable     int `json:"pausable"`
	Resumable    int `json:"resumable"`
	Withdrawable int `json:"withdrawable"`
}

// List returns the waves in order.
func List(all []status.Status) []Wave {
	numbers, out := status.Waves(all), []Wave{}
	for _, s := range all {
		number := cmp.Or(numbers[s.Name], 1)
		for len(out) < number {
			out = append(out, Wave{Number: len(out) + 1, After: []string{}, Clusters: []string{}})
		}
		out[number-1].add(s)
	}
	return out
}

func (w *Wave) add(s status.Status) {
	w.Clusters, w.After = append(w.Clusters, s.Name), appendNew(w.After, s.After...)
	if _, excluded := exclusion(s); !excluded {
		w.Approvable++
	}
	count := func(counter *int, name commands.Name) {
		if s.Command(name, "").Possible {
			*counter++
		}
	}
	count(&w.Withdrawable, commands.FleetWithdraw)
	count(&w.Pausable, commands.FleetPause)
	count(&w.Resumable, commands.FleetResume)
	if s.RunStatus == status.Finished {
		w.Finished++
	}
}

// Select returns the clusters of a wave, or all for wave 0.
func Select(all []status.Status, wave int) ([]status.Status, error) {
	if wave == 0 {
		return all, nil
	}
	list := List(all)
	if wave < 0 || wave > len(list) {
		return nil, fmt.Errorf("there is no wave %d: the last wave of this service is %d", wave, len(list))
	}
	return slices.DeleteFunc(slices.Clone(all), func(s status.Status) bool { return !slices.Contains(list[wave-1].Clusters, s.Name) }), nil
}

// Matches reports whether every word of a search occurs in the cluster's name, ID, state,
// phase, Kafka version or hosts.
func Matches(s status.Status, search string) bool {
	if search == "" {
		return true
	}
	label, _ := s.Label()
	fields := append(lists.Map(s.Nodes, func(n status.Node) string { return n.Host }),
		s.Name, label, s.KafkaVersion, *cmp.Or(s.ClusterID, new("")), string(*cmp.Or(s.Phase, new(cluster.Phase))))
	text := strings.ToLower(strings.Join(fields, " "))
	return !slices.ContainsFunc(strings.Fields(strings.ToLower(search)), func(word string) bool { return !strings.Contains(text, word) })
}
