package recovery

import (
	"regexp"
	"testing"

	"migrator/internal/kafka/kraftlog/kraftlogtest"
)

// Controllers 2 and 3 were formatted and elected a leader at a higher epoch than that of the
// original log.
func TestPlan_NeverUsesAWipedLog(t *testing.T) {
	empty := kraftlogtest.Log{Millis: 1000}.Elect(1).Elect(7).Topic("since")
	followed := kraftlogtest.Log{}.Elect(1)
	followed.Millis = empty.Millis
	followed = followed.Elect(7).Topic("since").Topic("more")
	for name, c := range map[string]struct {
		change func(*fixture)
		build  func(Survey, Options) (Plan, error)
		want   string
	}{
		"a wiped voter is the leader":              {func(s *fixture) { s.electLeader(7, 2, 3, 1) }, Return, "^refused.*without the topics that controller 1 has"},
		"a wiped voter is still running":           {func(s *fixture) { s.node(3).Running = true }, Recover, "^refused.*started again from empty"},
		"wiped voters are stopped":                 {func(*fixture) {}, Recover, "start controller 1 alone"},
		"metadata records since the wipe are lost": {func(*fixture) {}, Recover, `"lose the 3 metadata records since the wipe"`},
		"topics since the wipe are listed":         {func(*fixture) {}, Recover, `"changes":\["topic since `},
		"the survivor replicated the wiped log":    {func(s *fixture) { s.setLog(1, empty); s.setLog(broker, baseLog()) }, Recover, "the metadata log of broker 99"},
		"the survivor kept only its log start":     {func(s *fixture) { s.setLog(1, followed); s.setLog(broker, baseLog()) }, Recover, "the metadata log of broker 99"},
		"only a clock is wrong":                    {func(s *fixture) { s.setLog(1, kraftlogtest.Log{}.Elect(2).Topic("since")) }, Recover, "^refused.*not lost"},
		"the older log has no topics":              {func(s *fixture) { s.setLog(1, kraftlogtest.Log{}.Elect(2)) }, Recover, "^refused.*not lost"},
	} {
		s := newFixture(t, 3, 1, 0)
		s.setLog(2, empty)
		s.setLog(3, empty)
		c.change(s)
		if got := s.renderPlan(c.build); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: no %s in %.900s", name, c.want, got)
		}
	}
}
