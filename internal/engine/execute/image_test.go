package execute

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

func TestFinalImage_HasEveryRecordThatMayBeCommitted(t *testing.T) {
	a := kraftlogtest.Log{}.Elect(1).Topic("a")
	b := a.Topic("b")
	c := b.Topic("c")
	elected := a.Elect(2).Topic("d")
	for name, tt := range map[string]struct {
		logs      []*kraftlogtest.Log
		committed *kraftlog.Position
		want      string // topics
	}{
		"only the leader has the last record":  {[]*kraftlogtest.Log{&c, &a, &b}, nil, "a b"},
		"the high watermark is known":          {[]*kraftlogtest.Log{&c, &a, &b}, &a.Position, "a"},
		"it is that of an earlier leader":      {[]*kraftlogtest.Log{&elected, &elected, &a}, &a.Position, "a d"},
		"an old leader has a longer, lost end": {[]*kraftlogtest.Log{&c, &elected, &elected}, nil, "a d"},
		"an unread log may be the longest":     {[]*kraftlogtest.Log{nil, &a, &c}, nil, "a b c"},
		"a single controller":                  {[]*kraftlogtest.Log{&c}, nil, "a b c"},
		"two of four are no majority":          {[]*kraftlogtest.Log{&c, &c, &b, &a}, nil, "a b"},
		"a majority is unread":                 {[]*kraftlogtest.Log{nil, nil, &c}, nil, ""},
	} {
		stored := make([]*kraftlog.Stored, len(tt.logs))
		for i, l := range tt.logs {
			if l != nil {
				stored[i] = l.Stored(t)
			}
		}
		image, err := finalImage(stored, tt.committed)
		if got := strings.Join(slices.Sorted(maps.Keys(image.Topics)), " "); got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%s: topics %q, error %v", name, got, err)
		}
	}
}

func TestControllerLog_IsReadFromItsArchive(t *testing.T) {
	final := kraftlogtest.Log{}.Elect(1).Topic("a").Topic("b")
	for name, place := range map[string]func(archive plan.Action) string{
		"renamed":                 func(a plan.Action) string { return a.Argv[len(a.Argv)-1] },
		"moved within its volume": plan.Action.Inside,
	} {
		e, v, task := newVolumeFixture(t)
		e.nodes[7] = remote.NewLocal()
		final.Write(t, place(task.Action), 7, 1)
		kraftlogtest.Log{}.Elect(1).Write(t, v.mount, 7, 1) // formatted again by its container
		log, err := e.controllerLog(t.Context(), config.Node{Node: cluster.Node{ID: 7}, LogDirs: []string{v.mount}}, task.Action.Archives())
		if err != nil || log.Position != final.Position {
			t.Errorf("%s: read %+v, %v; want the log that ends at %+v", name, log, err, final.Position)
		}
	}
}
