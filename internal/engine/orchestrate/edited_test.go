package orchestrate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/statusdoc"
)

// In dual-write somebody edits a broker's file on purpose: an alarm blocks. The
// way back is offered all the same, shows what is lost, and its approval ends
// the alarm; what somebody edits after that blocks as ever.
func TestSomebodysEditDoesNotBarTheWayBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		before := c.End()
		first := newFixture(t, c, s).start(killedAt(afterEntry, func(_ uint64, _ string, b record.Body) bool {
			return b.Plan != nil && b.Plan.Phase == cluster.DualWrite
		}))
		first.follow(30 * time.Minute)
		first.end()
		r := newFixture(t, c, s).start()
		c.EditLine(2, "log.dir=/other")
		blocked(t, r, "the properties file of broker 2")

		back := orchestrate.Command{Verb: orchestrate.Revert, Actor: "alice", To: cluster.Initial}
		var shown *orchestrate.Refusal
		if err := r.m.Do(t.Context(), back); !errors.As(err, &shown) || shown.Plan == nil {
			t.Fatalf("no way back is shown: %v", err)
		}
		text := ""
		for _, st := range shown.Plan.Steps {
			text += strings.Join(st.Warnings, "\n")
		}
		if !strings.Contains(text, `These lines are lost: "log.dir=/other"`) {
			t.Errorf("warnings %q do not name what is lost", text)
		}
		back.Digest, back.Confirm = shown.Plan.Digest, c.Migration().Name
		c.EditLine(2, "num.io.threads=10")
		if err := r.m.Do(t.Context(), back); !errors.As(err, &shown) || shown.Code != "stale-digest" {
			t.Fatalf("edited once more since it was shown: %v, want a stale digest", err)
		}
		back.Digest = shown.Plan.Digest
		r.do(back)
		if ok, last := r.await(time.Minute, hasRunStatus(status.Reverting)); !ok {
			t.Fatalf("not reverting: %s %q", last.RunStatus, last.Detail)
		}
		c.Edit(3001)
		blocked(t, r, "the properties file of controller 3001")
		c.PutBack(3001, fold(t, s).Nodes[3001].File)
		ok, last := r.await(30*time.Minute, hasRunStatus(status.NeedsApproval))
		if !ok || last.Phase == nil || *last.Phase != cluster.Initial {
			t.Fatalf("never back in initial: %s %q\njournal:\n%s", last.RunStatus, last.Detail, tail(s, 20))
		}
		for id, sha := range before.Files {
			if c.End().Files[id] != sha {
				t.Errorf("node %d has not its original file", id)
			}
		}
		if broken := c.Violations(); len(broken) > 0 {
			t.Errorf("rules broken: %v", broken)
		}
	})
}

func blocked(t *testing.T, r *fixture, why string) {
	t.Helper()
	ok, last := r.await(5*time.Minute, hasRunStatus(status.Blocked))
	if !ok || last.Blocked == nil || !strings.Contains(last.Blocked.What, why) {
		t.Fatalf("not blocked by %s: %s %q", why, last.RunStatus, last.Detail)
	}
}

func TestEdits_AnAlarmIsAboutTheDangerousOneAndAnAcceptedOneNeedsARestart(t *testing.T) {
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){"both kinds": func(f *fixture) {
		f.c.EditLine(1, "num.io.threads=16")
		f.c.EditLine(3, "zookeeper.set.acl=false")
		s := f.expect("the alarm", hasRunStatus(status.Blocked))
		p := s.Problems[0]
		if !slices.Equal(p.Nodes, []int32{3}) || !slices.Equal(p.Diff, []string{"+zookeeper.set.acl=false"}) || !strings.Contains(p.Cause, "harmless edit on broker 1") || !strings.Contains(p.Action, "--node 3") {
			f.t.Errorf("%+v", p)
		}
		f.c.PutBack(3, fold(f.t, f.store).Nodes[3].File)
		f.expect("the warning", func(s status.Status) bool { return strings.Contains(s.Story.ToDo, "migrator node accept") })
		accept := orchestrate.Command{Verb: orchestrate.Node, Kind: "accept"}
		refusal, _ := errors.AsType[*orchestrate.Refusal](f.m.Do(f.t.Context(), accept))
		accept.Digest = refusal.Plan.Digest
		f.do(accept)
		pending := func(s status.Status) bool { return s.Nodes[0].RestartPending }
		s = f.expect("the offer", isOffered("hybrid"))
		if !pending(s) || s.Nodes[1].RestartPending || !strings.Contains(statusdoc.Of(s).Next, "restarts broker 1") {
			f.t.Errorf("%+v: %s", s.Nodes, statusdoc.Of(s).Next)
		}
		if f.approve("ann", time.Time{}); pending(f.expect("the next offer", isOffered("dual-write"))) {
			f.t.Error("the restart is still pending")
		}
	}})
}
