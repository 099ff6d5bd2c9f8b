package restartorder

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

func TestForecast_KeepsBrokersApart(t *testing.T) {
	on := func(count int, replicas ...int32) []facts.Partition {
		return slices.Repeat([]facts.Partition{{HasLeader: true, Leader: replicas[0], Replicas: replicas, ISR: replicas}}, count)
	}
	const together, apart = "[[1] [2 3] [4]]", "[[1] [2 4] [3]]"
	for name, c := range map[string]struct {
		partitions []facts.Partition
		racks      map[int32]string
		maxBatch   int
		want       string
	}{
		"nothing in common":       {want: together},
		"a shared partition":      {partitions: on(1, 5, 6, 7, 2, 3), want: apart},
		"another rack":            {racks: map[int32]string{2: "a", 3: "b", 4: "a"}, want: apart},
		"a successor at 1.3":      {partitions: slices.Concat(on(2, 2, 9), on(1, 3, 9), on(10, 9, 8)), want: together},
		"a successor at 1.4":      {partitions: slices.Concat(on(2, 2, 9), on(2, 3, 9), on(10, 9, 8)), want: apart},
		"1.4 and a high maximum":  {partitions: slices.Concat(on(2, 2, 9), on(2, 3, 9), on(10, 9, 8)), maxBatch: 5, want: together},
		"the successor of only 3": {partitions: slices.Concat(on(9, 3, 9), on(10, 9, 8)), want: together},
	} {
		racks := map[int32]string{}
		for id := range int32(30) {
			racks[id] = c.racks[id]
		}
		if got := fmt.Sprint(NewLayout(c.partitions, racks, max(c.maxBatch, 2)).Forecast([]int32{1, 2, 3, 4})); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestNextLimit(t *testing.T) {
	type load = record.BatchLoad
	first := load{Size: 1, IdleLatency: 10 * time.Millisecond, Latency: 10 * time.Millisecond, Stall: time.Second, CatchUp: time.Minute, Limit: 4}
	for _, c := range []struct {
		change func(*load, *record.Run)
		limit  int
		why    string
	}{
		{func(*load, *record.Run) {}, 7, ""},
		{func(l *load, _ *record.Run) { l.Size = 1 }, 4, ""},
		{func(l *load, _ *record.Run) { l.Latency, l.IdleLatency = time.Second, time.Second }, 2, "latency"},
		{func(l *load, _ *record.Run) { l.Stall = 5 * time.Second }, 2, "wait"},
		{func(l *load, _ *record.Run) { l.CatchUp, l.Latency = 2*time.Minute, 0 }, 2, "catch-up"},
		{func(l *load, _ *record.Run) { l.Latency = 0 }, 4, "not measured"},
		{func(_ *load, r *record.Run) { r.ResumedAt = time.Now() }, 2, "blocked"},
	} {
		l, run := first, &record.Run{Loads: []load{first}}
		l.Size = 4
		c.change(&l, run)
		if limit, why := nextLimit(run, l, 7); limit != c.limit || !strings.Contains(why, c.why) || (why == "") != (c.why == "") {
			t.Errorf("%+v: limit %d (%s), want %d (%s)", l, limit, why, c.limit, c.why)
		}
	}
}
