package gates

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// busyScan is scan i of a cluster on which a subject changes between any two scans. The scans
// are 5 s apart. With offsets, the newest change is always in flight.
func busyScan(i int, offsets bool, subject kraftlog.Subject) View {
	v := loaded(moment.Add(time.Duration(i) * 5 * time.Second))
	if offsets {
		head := int64(1000 + 10*i)
		change(&v.Snapshot.Log, func(l *facts.Log) {
			l.Image.Offset, l.Image.Recent = head, kraftlog.Changes{Tracked: true}.With(head, subject)
		})
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Offset = new(head - 1) })
	}
	return v
}

func busyConfig(i int, offsets bool, zk, log int) View {
	orders := kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "orders"}
	v := busyScan(i, offsets, kraftlog.Subject{Entity: orders})
	withSettings(&v, kraftlog.Settings{orders: {"retention.ms": fmt.Sprint(zk)}}, kraftlog.Settings{orders: {"retention.ms": fmt.Sprint(log)}})
	return v
}

func busyPartition(i int, offsets bool, zk, log int) View {
	v := busyScan(i, offsets, kraftlog.PartitionSubject("orders", 1))
	change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) {
		p := z.Topics["orders"].Partitions[1]
		p.LeaderEpoch = int32(zk)
		z.Topics["orders"].Partitions[1] = p
	})
	change(&v.Snapshot.Log, func(l *facts.Log) {
		p := l.Image.Topics["orders"].Partitions[1]
		p.LeaderEpoch = int32(log)
		l.Image.Topics["orders"].Partitions[1] = p
	})
	return v
}

func lastingAfter(views []View) []string {
	var m Memory
	for _, v := range views {
		m.parity = m.parity.observe(&v)
	}
	return m.LastingDifferences(20 * time.Second)
}

func TestParity_EntityKeepsChanging(t *testing.T) {
	for name, tt := range map[string]struct {
		zk, log  func(i int) int
		diverged bool
	}{
		"ZooKeeper is stalled":         {func(int) int { return 1 }, func(i int) int { return 2 + i }, true},
		"ZooKeeper has neither value":  {func(int) int { return 1 }, func(i int) int { return 2 + i%2 }, true},
		"other changes excuse it":      {func(int) int { return 1 }, func(int) int { return 2 }, true},
		"ZooKeeper follows with a lag": {func(i int) int { return 1 + i }, func(i int) int { return 2 + i }, false},
	} {
		for kind, scan := range map[string]func(int, bool, int, int) View{"config": busyConfig, "partition": busyPartition} {
			for _, offsets := range []bool{true, false} {
				t.Run(fmt.Sprintf("%s/%s/offsets=%t", name, kind, offsets), func(t *testing.T) {
					var views []View
					var audit Audit
					var final bool
					for i := range 10 {
						views = append(views, scan(i, offsets, tt.zk(i), tt.log(i)))
						if !final {
							audit, final = audit.Look(views[i].Snapshot, moment, "")
						}
					}
					if v := judged(t, Parity, views...); (v.Result == Fail) != tt.diverged || !tt.diverged && offsets && v.Result != Pass {
						t.Errorf("gate: %s: %s", v.Result, v.Evidence)
					}
					if got := lastingAfter(views); (len(got) == 1) != tt.diverged {
						t.Errorf("lasting differences: %q", got)
					}
					if tt.diverged && (!final || audit.Agree || len(audit.Differences) != 1) || !tt.diverged && offsets && !audit.Agree {
						t.Errorf("audit: final %t, agree %t, %q, %q", final, audit.Agree, audit.Reason, audit.Differences)
					}
				})
			}
		}
	}
}

// A value that alternates can look stalled in a few scans by coincidence.
func TestParity_AlternatingValueIsNotDiverged(t *testing.T) {
	var views []View
	for i := range 30 {
		views = append(views, busyConfig(i, true, i/6%2, 1-i/6%2))
		if v := judged(t, Parity, views...); v.Result == Fail || len(lastingAfter(views)) > 0 {
			t.Fatalf("scan %d: %s: %s", i, v.Result, v.Evidence)
		}
	}
}

func TestParity_BacklogIsNotDiverged(t *testing.T) {
	var views []View
	for i := range 10 {
		v := busyConfig(i, true, 1, 2+i)
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Offset = new(int64(900 + i)) })
		views = append(views, v)
	}
	if v := judged(t, Parity, views...); v.Result == Fail || len(lastingAfter(views)) > 0 {
		t.Errorf("%s: %s", v.Result, v.Evidence)
	}
}

func TestParity_OverrideCoversTheAcceptedValues(t *testing.T) {
	// Journals store this text, so it must not change.
	stored := []Acceptance{{Gate: Parity, Subjects: []string{"config of topic orders: retention.ms is 1 in ZooKeeper and 2 in the metadata log"}}}
	var views []View
	add := func(offsets bool, log int) Judged {
		v := busyConfig(len(views), offsets, 1, log)
		v.Accepted = stored
		views = append(views, v)
		return judged(t, Parity, views...)
	}
	for range 6 {
		add(false, 2)
	}
	if v := add(true, 2); v.Result != Pass || !v.Accepted {
		t.Errorf("the accepted values: %s: %s", v.Result, v.Evidence)
	}
	views = nil // as after a restart of the service
	for range 10 {
		if v := add(true, 2); v.Result != Pass {
			t.Errorf("the accepted values, in flight at scan %d: %s: %s", len(views), v.Result, v.Evidence)
		}
	}
	if v := add(true, 3); v.Result != Pass || len(lastingAfter(views)) > 0 {
		t.Errorf("a new value in flight: %s: %s", v.Result, v.Evidence)
	}
	add(true, 4)
	if v := add(true, 5); v.Result != Fail || !strings.Contains(v.Evidence, "1 in ZooKeeper and 5") {
		t.Errorf("new values that never arrive: %s: %s", v.Result, v.Evidence)
	}
}
