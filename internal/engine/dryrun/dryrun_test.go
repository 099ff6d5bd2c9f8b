package dryrun

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestAssumeWritable_RequiresReachableZooKeeper(t *testing.T) {
	begun := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	unreachable := facts.Snapshot{ClusterID: facts.Unknown[string]("timeout", "znode", begun)}
	assumeWritable(&unreachable)
	if unreachable.Writable.Known() {
		t.Error("writability is known although ZooKeeper is unreachable")
	}
	reachable := facts.Snapshot{ClusterID: facts.Known("A43R", "znode", begun)}
	assumeWritable(&reachable)
	if ok, known := reachable.Writable.Get(); !ok || !known || !strings.Contains(reachable.Writable.Source(), "no write was attempted") {
		t.Errorf("writable %v, known %v, source %q", ok, known, reachable.Writable.Source())
	}
}
