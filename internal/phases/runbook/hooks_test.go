package runbook

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
)

func TestHooksStandWhereAPersonRunsThem(t *testing.T) {
	s := scene{snap: world(cluster.ZK, true, false), phase: cluster.Load}
	hooks := config.Hooks{Freeze: []string{"puppet", "off"}, Thaw: []string{"puppet", "on"}, BeforeNode: []string{"lb", "drain", "{id}"}, AfterNode: []string{"lb", "add", "{id}"}}
	m := migration()
	m.Hooks = hooks
	next, _ := catalog.To(s.phase)
	built, err := planner.Build(planner.Inputs{Migration: m, Snapshot: s.snap, ClusterID: "abcDEFghiJKLmnoPQRstuA", Plan: next})
	if err != nil {
		t.Fatal(err)
	}
	in := s.input(t, "")
	in.Plan, in.Migration = built.Plan, m
	text, at := Render(in), 0
	for _, want := range []string{"puppet off", "lb drain 1", "systemctl stop kafka@1", "systemctl start kafka@1", "**Afterward**", "lb add 1", "lb drain 3", "lb add 3", "MIGRATOR_PLAN=load MIGRATOR_REVERT=false MIGRATOR_LAST_PLAN=false puppet on"} {
		i := strings.Index(text[at:], want)
		if i < 0 {
			t.Fatalf("%q does not stand behind what comes before it:\n%s", want, text)
		}
		at += i
	}
}
