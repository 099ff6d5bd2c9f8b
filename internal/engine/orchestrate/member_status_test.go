package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
	"migrator/web"
)

// restartWithout restarts the service with a migrations.yaml that lacks some nodes.
func (f *fixture) restartWithout(ids ...int32) {
	cfg := f.c.Migration()
	cfg.Nodes = slices.DeleteFunc(slices.Clone(cfg.Nodes), func(n config.Node) bool { return slices.Contains(ids, n.ID) })
	f.kill().start(withMigration(cfg))
}

func TestUnlisted_ABrokerBlocksWithoutACriticalAlert(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.restartWithout(4)
		time.Sleep(time.Minute)
		s := h.m.Status()
		if s.Blocked == nil || s.Blocked.Gate != gates.Inventory || !strings.Contains(s.Story.ToDo, "List the node in migrations.yaml") {
			t.Errorf("the block is %+v, and the story is %+v", s.Blocked, s.Story)
		}
		h.restartWithout()
		h.reach(isOffered("finalize"))
		for _, incident := range packOf(h.t, h.c, h.store).Incidents {
			if incident.Critical {
				t.Errorf("the journal has %+v", incident)
			}
		}
	})
}

func TestUnlisted_IsCriticalForAControllerAndDuringFinalize(t *testing.T) {
	for name, c := range map[string]struct {
		at func(status.Status) bool
		id int32
	}{
		"controller": {soaks, 3003},
		"finalize":   {func(s status.Status) bool { return s.Step != nil && s.Plan.Name == "finalize" && s.Step.StoppedNode() }, 4},
	} {
		t.Run(name, func(t *testing.T) {
			withFourBrokers(t, func(h *fixture) {
				h.reach(c.at)
				h.restartWithout(c.id)
				time.Sleep(time.Minute)
				if s := h.m.Status(); !slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == status.SafetyAlarm }) {
					t.Errorf("the conditions are %+v: %s", s.Conditions(), s.Detail)
				}
			})
		})
	}
}

func TestMember_ItsPlanChangesNeitherThePhaseBarNorTheRevert(t *testing.T) {
	for name, c := range map[string]struct {
		from    string
		at      func(status.Status) bool
		pending string
	}{
		"between two plans": {"", isOffered("hybrid"), "hybrid"},
		"during the soak":   {"", soaks, "dual-write"},
		"with an upgrade":   {"3.9.2", isOffered("hybrid"), "hybrid"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := simcluster.Options{Seed: 1, Brokers: 4, From: c.from, Soak: 4 * time.Minute, Topics: []simcluster.Topic{{Name: "orders", Partitions: 4, Replicas: 3, MinISR: 2}}}
			simulate(t, o, func(h *fixture) {
				before := h.reach(c.at)
				h.c.WipeDisk(2)
				h.c.Lag(2, true)
				h.node("replace", 2)
				time.Sleep(30 * time.Second)
				s := h.m.Status()
				if s.Plan.Name != plan.NodeReplace || !s.Revert.Possible || !slices.Equal(s.Revert.Targets, before.Revert.Targets) {
					h.t.Errorf("during the plan %s, the revert is %+v; it was %+v", s.Plan.Name, s.Revert, before.Revert)
				}
				bar := web.NewClusterListPage([]status.Status{s}, web.ClusterFilter{}, time.Now()).Waves[0].Rows[0].Ribbon
				here := bar[slices.IndexFunc(bar, func(stop web.Stop) bool { return stop.Mark == "here" })]
				if !strings.EqualFold(here.Name, c.pending) || here.Detail != "after node-replace" {
					h.t.Errorf("the phase bar is at %+v, want %s", here, c.pending)
				}
			})
		})
	}
}

func TestMember_AHealthyPlanAsksForNothing(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		for _, c := range []struct {
			kind    string
			prepare func(int32)
		}{{"replace", func(id int32) { h.c.WipeDisk(id) }}, {"remove", h.c.Evacuate}, {"add", h.c.Reinstall}} {
			c.prepare(4)
			h.node(c.kind, 4)
			asked := map[string]bool{}
			for s := h.m.Status(); !soaks(s); s = h.m.Status() {
				for _, p := range s.Problems {
					if !p.Recovering && !p.Transient {
						asked[p.Headline+" "+p.Action] = true
					}
				}
				time.Sleep(200 * time.Millisecond)
			}
			for text := range asked {
				t.Errorf("during node %s: %s", c.kind, text)
			}
			h.keepsSoaking()
		}
	})
}
