package series

import (
	"slices"
	"testing"
	"time"
)

func TestBetween_ARollStaysDetailedAfterALongSoakAndARestart(t *testing.T) {
	begun := time.Date(2027, 1, 9, 21, 7, 3, 0, time.UTC)
	var r Recorder
	for at := time.Duration(0); at < 73*time.Hour; at += 10 * time.Second {
		s := Sample{At: begun.Add(at), Plan: "soak", Values: Values{Write: 5}}
		if at < 40*time.Minute {
			s.Plan = "roll"
		}
		if at == 10*time.Minute {
			s.Values[Write] = 37_000
		}
		r.See(s)
	}
	saved, err := r.Curves(nil).Encode()
	if err != nil {
		t.Fatal(err)
	}
	if r, err = Load(saved); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		from, until time.Duration
		worst       float64
		points      int
	}{{0, 40 * time.Minute, 37_000, 60}, {0, 9 * time.Minute, 5, 15}, {11 * time.Minute, 39 * time.Minute, 5, 45}, {41 * time.Minute, 70 * time.Hour, 5, 60}, {72 * time.Hour, 80 * time.Hour, 5, 170}} {
		got := r.Curves(nil).Between(begun.Add(tt.from), begun.Add(tt.until))
		if worst := got.Of(Write).Worst.Value; worst != tt.worst || len(got.Times) < tt.points || !slices.IsSortedFunc(got.Times, time.Time.Compare) {
			t.Errorf("%+v: worst %v in %d points", tt, worst, len(got.Times))
		}
	}
	if got := r.Curves(nil).Between(begun.Add(100*time.Hour), time.Time{}); len(got.Times) != 0 {
		t.Errorf("the future has %d points", len(got.Times))
	}
}
