package rehearse

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

func TestTheTimelineSaysEachChangeOnce(t *testing.T) {
	load := cluster.Load
	eta := 42.0
	executing := func(step, sentence, doing string) status.Status {
		s := status.Status{Phase: &load, RunStatus: status.Executing, Story: status.Story{Headline: sentence + ".", Why: doing}, ETASeconds: &eta}
		if step != "" {
			s.Step = &status.StepView{Step: plan.Step{ID: step, Sentence: sentence}, Doing: doing}
		}
		return s
	}
	soaking := executing("soak-end", "soak for 20s", "waiting for all gates")
	ms := int64(1500)
	drilled := soaking
	drilled.Drill = &status.Drill{Runs: []facts.Drill{{Kind: "crash", Node: 3001, LeaderMS: &ms, UnavailableMS: &ms, Passed: true}}}
	moments := []struct {
		at time.Duration
		s  status.Status
	}{
		{1 * time.Second, status.Status{RunStatus: status.Observing, Story: status.Story{Headline: "observing"}}},
		{2 * time.Second, status.Status{RunStatus: status.Observing, Story: status.Story{Headline: "observing"}}},
		{3 * time.Second, executing("", "", "between steps")},
		{4 * time.Second, executing("roll-1", "restart broker 1", "")},
		{5 * time.Second, executing("roll-1", "restart broker 1", "waiting for caught-up")},
		{13 * time.Second, executing("roll-1", "restart broker 1", "waiting for caught-up")},
		{14 * time.Second, executing("roll-1", "restart broker 1", "waiting for isr-as-before")},
		{15 * time.Second, executing("roll-1", "restart broker 1", "waiting for isr-as-before")},
		{16 * time.Second, executing("", "", "between steps")},
		{17 * time.Second, soaking},
		{18 * time.Second, drilled},
		{19 * time.Second, drilled},
		{70 * time.Second, status.Status{Phase: &load, RunStatus: status.Blocked, Story: status.Story{Headline: "Broker 1 is down."}}},
	}
	timeline := newTimeline(start, false)
	var got []string
	for _, m := range moments {
		got = append(got, timeline.next(m.s, start.Add(m.at))...)
	}
	want := []string{
		"00:03  load        phase load  (about 00:42 left in this plan)",
		"00:04  load        restart broker 1.  (about 00:42 left in this plan)",
		"00:14  load        restart broker 1. Waiting for isr-as-before.  (about 00:42 left in this plan)",
		"00:17  load        soak for 20s. Waiting for all gates.  (about 00:42 left in this plan)",
		"00:18  load        crash drill of controller 3001: new leader after 1.50s, metadata writes after 1.50s  (about 00:42 left in this plan)",
		"01:10  load        Broker 1 is down.",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOptionsThatMakeNoSenseAreRefused(t *testing.T) {
	for name, o := range map[string]Options{
		"two brokers":                    {Brokers: 2},
		"a version without migration":    {Kafka: "4.1.1"},
		"a version not built for":        {Kafka: "3.7.2"},
		"a version that leads elsewhere": {Kafka: "3.9.2/../.."},
		"a batch nobody knows":           {Roll: "cluster"},
		"a negative soak":                {Soak: -time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			o.Out = t.TempDir()
			err := Run(t.Context(), o)
			if c, ok := err.(interface{ ExitCode() int }); !ok || c.ExitCode() != 2 {
				t.Errorf("got %v, want a usage error", err)
			}
		})
	}
}
