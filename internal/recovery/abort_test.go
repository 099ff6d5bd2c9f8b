package recovery

import (
	"slices"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestAbort_RefusesOnceCommitted(t *testing.T) {
	elected := baseLog().Elect(2_000_001)
	for name, c := range map[string]struct {
		change func(*fixture)
		past   int // steps done after the start of the seed
		want   string
	}{
		"never elected":           {func(*fixture) {}, 0, `"kind":"restore".*"kind":"restore-file".*"kind":"format"`},
		"elected, and died":       {func(s *fixture) { s.setLog(1, elected) }, 0, `"kind":"restore"`},
		"elected, broker unknown": {func(s *fixture) { s.setLog(1, elected); s.node(broker).Unread = "no route" }, 0, "99 was off during the recovery"},
		"wrote metadata":          {func(s *fixture) { s.setLog(1, elected.Topic("new")) }, 0, "^refused.*has committed: controller 1"},
		"a broker fetched":        {func(s *fixture) { s.setLog(broker, elected) }, 0, "^refused.*has committed: broker 99"},
		"it is the leader":        {func(s *fixture) { s.electLeader(2_000_001, 1) }, 0, "^refused.*is its leader"},
		"the journal saw it":      {func(*fixture) {}, 1, "^refused.*journal"},
		"the seed is unreachable": {func(s *fixture) { s.node(1).Unread = "no route" }, 0, "^refused.*unknown"},
	} {
		s := newFixture(t, 3, 1, 0)
		failed, err := Recover(s.Survey, Options{})
		if err != nil {
			t.Fatal(err)
		}
		done := slices.Repeat([]string{"/backup"}, slices.IndexFunc(failed.Steps, func(s Step) bool { return s.Kind == Await })+c.past)
		c.change(s)
		s.expect(name, func(s Survey, w Options) (Plan, error) { return Abort(s, w, failed, done) }, c.want, "")
	}
}

func TestWithPolicy_AsksAboutTheServiceAfterFinalize(t *testing.T) {
	p := Plan{Verb: VerbReturn, Steps: []Step{{Kind: Start}}, state: cluster.StatePostMigration}
	usual, emergency := WithPolicy(p, config.Migration{}, false), WithPolicy(p, config.Migration{}, true)
	if !slices.Contains(usual.Sentences, ServiceStopped) || !usual.LastPlan || len(emergency.Sentences) > 0 || usual.Digest == emergency.Digest {
		t.Errorf("usual: %+v\nemergency: %+v", usual, emergency)
	}
	if p.state = cluster.StateMigration; WithPolicy(p, config.Migration{}, false).LastPlan {
		t.Error("thaw may enable configuration management in the middle of a migration")
	}
}
