package demo

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/phases/catalog"
)

// Prefix begins the name of every simulated cluster.
const Prefix = "demo-"

// The clusters of the tour, apart from Name.
const (
	rolling  = Prefix + "payments"
	soaking  = Prefix + "orders"
	finished = Prefix + "billing"
)

// Waves is the scenario in which every cluster waits for the user, in three waves.
const Waves = "waves"

// DefaultClusters shows each state of the lineup once.
const DefaultClusters = 11

func scenarios() map[string]script {
	return map[string]script{
		"broker-failure":    {skipTo: "load", fault: faultBadStart, approve: []string{"load"}},
		"lost-quorum":       {skipTo: "hybrid", fault: faultQuorum},
		"blocked-preflight": {prepare: blockPreflight},
		"upgrade":           {upgradeFrom: "3.9.2", soak: time.Second, skipTo: catalog.Upgrade, approve: []string{catalog.Upgrade}},
		Waves:               {},
	}
}

// Scenarios lists the values of Options.Scenario.
func Scenarios() []string { return slices.Sorted(maps.Keys(scenarios())) }

// lineup is the user's cluster, followed by others that fill the cluster list. Each follows
// only clusters that come before it, so that the list can end anywhere.
func lineup(o Options) []script {
	if o.Scenario == Waves {
		return threeWaves(o.Clusters)
	}
	const productionSoak = 72 * time.Hour
	second, third := []string{finished}, []string{Prefix + "inventory"}
	others := []script{
		{name: rolling, brokers: 60, soak: productionSoak, restart: 20 * time.Second, skipTo: "hybrid", approve: []string{"hybrid", "dual-write"}},
		{name: soaking, brokers: 6, soak: productionSoak, skipTo: "dual-write", approve: []string{"dual-write"}},
		{name: finished, soak: time.Second, skipTo: theEnd},
		{name: Prefix + "telemetry", after: second, brokers: 12, skipTo: "load", fault: faultBadStart, approve: []string{"load"}},
		{name: Prefix + "search", after: second, brokers: 9, prepare: blockPreflight},
		{name: Prefix + "logs", after: second, brokers: 9, soak: productionSoak, windows: laterWindows(time.Now()), approve: []string{"initial"}},
		{name: third[0], after: second, soak: time.Second, skipTo: "finalize"},
		{name: Prefix + "ads", after: third, brokers: 9, skipTo: "load"},
		{name: Prefix + "email", after: third, brokers: 6, skipTo: "load"},
		{name: Prefix + "maps", after: third, skipTo: "load"}, // an outlier: it has a topic with one replica
	}
	out := []script{scenarios()[o.Scenario]}
	out[0].name = Name
	for i := range o.Clusters - 1 {
		s := others[i%len(others)]
		if i >= len(others) {
			s.name += fmt.Sprint("-", i/len(others)+1)
		}
		if s.name == finished && o.Brokers == 0 { // the recording has one name and one size
			s = showcase
			s.recorded = true
		}
		out = append(out, s)
	}
	return out
}

// threeWaves has a tenth, three tenths and the rest of the clusters.
func threeWaves(clusters int) []script {
	out := make([]script, clusters)
	second := max(1, clusters/10)
	third := max(second+1, 4*clusters/10)
	var previous, current []string
	for i := range out {
		if i == second || i == third {
			previous, current = current, nil
		}
		if out[i] = (script{name: fmt.Sprintf("%s%03d", Prefix, i+1), after: previous}); i == 0 {
			out[i].name = Name
		}
		current = append(current, out[i].name)
	}
	return out
}

// laterWindows are closed now, whenever the demo runs, and have a freeze within the week.
func laterWindows(now time.Time) *config.Windows {
	day := func(n int) time.Time { return now.UTC().Truncate(24*time.Hour).AddDate(0, 0, n) }
	return &config.Windows{Calendar: calendar.Calendar{Zone: time.UTC,
		Weekly:  []calendar.Hours{{Days: []time.Weekday{day(1).Weekday(), day(2).Weekday()}, From: 22 * 60, To: 4 * 60}, {Days: []time.Weekday{day(5).Weekday()}, To: 24 * 60}},
		Freezes: []calendar.Dates{{First: day(4), Last: day(4)}}}}
}
