package web

import (
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

func TestMetrics_AnOutdatedValueDoesNotLookHealthy(t *testing.T) {
	const produceWait, underReplicated = 0, 1
	curves := series.Curves{Latest: series.Values{series.Write: 0, series.OutOfSync: 0, series.Behind: 0}}
	up := status.Node{Role: cluster.Broker, Mode: new(cluster.KRaft)}
	unfenced := status.Node{Role: cluster.Broker, Running: new(false), Replicas: &status.Replicas{InSync: 4, Total: 4}}
	for card, s := range map[int]status.Status{
		produceWait:     {Gates: []status.Gate{{Name: gates.CanaryHealthy, Verdict: "unknown"}}},
		underReplicated: {Nodes: []status.Node{up, unfenced}},
	} {
		healthy, got := metrics(status.Status{Nodes: []status.Node{up}}, curves)[card], metrics(s, curves)[card]
		if healthy.Tone != "pass" || got.Tone == "pass" {
			t.Errorf("healthy: %+v, outdated: %+v", healthy, got)
		}
	}
}

func TestMetrics_ACardWithoutAValueAppearsOnlyIfOneIsExpected(t *testing.T) {
	for verdict, want := range map[string]int{"pass": 2, "unknown": 3} {
		if got := metrics(status.Status{Canary: &facts.Felt{}, Gates: []status.Gate{{Name: gates.CanaryHealthy, Verdict: verdict}}}, series.Curves{}); len(got) != want {
			t.Errorf("%s: %+v, want %d cards", verdict, got, want)
		}
	}
}
