package series

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

var startTime = time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)

func after(d time.Duration) time.Time { return startTime.Add(d) }

// recordWeek records a sample every five seconds for seven days, with a single spike.
func recordWeek(spikeAt time.Duration) *Recorder {
	r := &Recorder{}
	for d := time.Duration(0); d < 7*24*time.Hour; d += 5 * time.Second {
		v := Values{Write: 3, OutOfSync: 0}
		if d == spikeAt {
			v[Write] = 12_000
		}
		r.See(Sample{At: after(d), Values: v})
	}
	return r
}

func TestRecorder_DownsamplingKeepsSpike(t *testing.T) {
	moment := 100*time.Hour + 5*time.Second
	c := recordWeek(moment).Curves(nil)
	if n := len(c.Times); n > Most || n < Most/2 {
		t.Errorf("%d points of %v s", n, c.StepSeconds)
	}
	write := c.Of(Write)
	if want := (&Moment{At: after(moment), Value: 12_000}); !cmp.Equal(write.Worst, want) {
		t.Errorf("worst %v, want %v", write.Worst, want)
	}
	step := time.Duration(c.StepSeconds) * time.Second
	for i, v := range write.Values {
		want, from := 3.0, c.Times[i]
		if !from.After(after(moment)) && after(moment).Before(from.Add(step)) {
			want = 12_000
		}
		if v == nil || *v != want {
			t.Errorf("point of %s: %v, want %v", from, v, want)
		}
	}
	if v := c.Of(Behind); v.Worst != nil || v.Values[0] != nil {
		t.Errorf("series without samples has worst value %v and first value %v", v.Worst, v.Values[0])
	}
}

func TestLoad_ResumesRecording(t *testing.T) {
	r, limits := recordWeek(time.Hour), Values{Write: 15_000}
	node := int32(2)
	r.See(Sample{At: after(8 * 24 * time.Hour), Marks: []Mark{{At: after(time.Minute), Kind: Restart, Node: &node}}})
	saved, err := json.Marshal(r.Curves(limits))
	if err != nil {
		t.Fatal(err)
	}
	restored, err := Load(saved)
	if err != nil {
		t.Fatal(err)
	}
	for _, recorder := range []*Recorder{r, &restored} {
		recorder.See(Sample{At: after(9 * 24 * time.Hour), Values: Values{Write: 4, Differences: 1}, Marks: []Mark{{At: after(9 * 24 * time.Hour), Kind: Started}}})
	}
	if diff := cmp.Diff(r.Curves(limits), restored.Curves(limits), cmpopts.IgnoreFields(Curves{}, "segments", "limits")); diff != "" {
		t.Errorf("without and with a restart (-without +with):\n%s", diff)
	}
}

func TestLoad_RejectsInvalidData(t *testing.T) {
	for name, saved := range map[string]string{
		"empty file":         ``,
		"truncated file":     `{"times":["2027-01-02T03:04:05Z"`,
		"unrelated document": `{"migrations":[]}`,
		"too few values":     `{"until":"2027-01-02T03:04:05Z","step_seconds":1,"times":["2027-01-02T03:04:05Z"],"series":[{"name":"write_ms","values":[]}]}`,
		"zero step":          `{"until":"2027-01-02T03:04:05Z","step_seconds":0,"times":["2027-01-02T03:04:05Z"],"series":[]}`,
		"times out of order": `{"until":"2027-01-02T03:04:05Z","step_seconds":1,"times":["2027-01-02T03:04:05Z","2026-01-02T03:04:05Z"],"series":[]}`,
	} {
		t.Run(name, func(t *testing.T) {
			if r, err := Load([]byte(saved)); err == nil {
				t.Errorf("invalid data was loaded as %+v", r)
			}
		})
	}
}

// A thousand brokers are restarted several times.
func TestMarks_MergingPreservesCount(t *testing.T) {
	var r Recorder
	for i := range 5000 {
		id := int32(i % 1000)
		at := after(time.Duration(i) * 20 * time.Second)
		r.See(Sample{At: at, Marks: []Mark{{At: at, Kind: Restart, Node: &id}}})
	}
	marks, total := r.Curves(nil).Marks, 0
	for _, m := range marks {
		total += m.Count
		if m.Count > 1 && m.Node != nil {
			t.Errorf("%d restarts of different nodes are attributed to node %d", m.Count, *m.Node)
		}
	}
	if len(marks) > Most || total != 5000 {
		t.Errorf("%d marks for %d restarts", len(marks), total)
	}
}

func TestRecorder_KeepsSpikeWhenClockMovesBack(t *testing.T) {
	var r Recorder
	for i, v := range []float64{1, 9, 2} {
		r.See(Sample{At: after(time.Duration(i) * time.Hour), Values: Values{Write: v}})
	}
	r.See(Sample{At: after(time.Minute), Values: Values{Write: 3}})
	c := r.Curves(nil)
	if want := []time.Time{startTime, after(time.Minute)}; !cmp.Equal(c.Times, want) || *c.Of(Write).Values[1] != 9 {
		t.Errorf("times %v, values %v", c.Times, c.Of(Write).Values)
	}
}
