package recovery

import (
	"regexp"
	"testing"

	"migrator/internal/kafka/kraftlog/kraftlogtest"
)

// Controllers 2 and 3 were formatted, and have elected each other at a later epoch than the history has.
func TestAWipedLogNeverGoesOn(t *testing.T) {
	empty := kraftlogtest.Log{Millis: 1000}.Elect(1).Elect(7).Topic("since")
	followed := kraftlogtest.Log{}.Elect(1)
	followed.Millis = empty.Millis
	followed = followed.Elect(7).Topic("since").Topic("more")
	for name, c := range map[string]struct {
		change func(*scene)
		build  func(Survey, Options) (Plan, error)
		want   string
	}{
		"they lead":               {func(s *scene) { s.leads(7, 2, 3, 1) }, Return, "^refused.*without the topics that controller 1 has"},
		"one still runs":          {func(s *scene) { s.node(3).Running = true }, Recover, "^refused.*started again from empty"},
		"they are stopped":        {func(*scene) {}, Recover, "start controller 1 alone"},
		"their records are lost":  {func(*scene) {}, Recover, `"lose the 3 metadata records since the wipe"`},
		"their topics are named":  {func(*scene) {}, Recover, `"changes":\["topic since `},
		"the survivor followed":   {func(s *scene) { s.holds(1, empty); s.holds(broker, history()) }, Recover, "the metadata log of broker 99"},
		"and kept its beginning":  {func(s *scene) { s.holds(1, followed); s.holds(broker, history()) }, Recover, "the metadata log of broker 99"},
		"only a clock is wrong":   {func(s *scene) { s.holds(1, kraftlogtest.Log{}.Elect(2).Topic("since")) }, Recover, "^refused.*not lost"},
		"the older has no topics": {func(s *scene) { s.holds(1, kraftlogtest.Log{}.Elect(2)) }, Recover, "^refused.*not lost"},
	} {
		s := newScene(t, 3, 1, 0)
		s.holds(2, empty)
		s.holds(3, empty)
		c.change(s)
		if told := s.told(c.build); !regexp.MustCompile(c.want).MatchString(told) {
			t.Errorf("%s: no %s in %.900s", name, c.want, told)
		}
	}
}
