package dryrun

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestZooKeeperIsTakenAsWritableOnlyWhenItAnswers(t *testing.T) {
	begun := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	silent := facts.Snapshot{ClusterID: facts.Unknown[string]("timeout", "znode", begun)}
	assumeWritable(&silent)
	if silent.Writable.Known() {
		t.Error("a ZooKeeper that did not answer counts as writable")
	}
	answering := facts.Snapshot{ClusterID: facts.Known("A43R", "znode", begun)}
	assumeWritable(&answering)
	if ok, known := answering.Writable.Get(); !ok || !known || !strings.Contains(answering.Writable.Source(), "no write was attempted") {
		t.Errorf("writable %v, known %v, source %q", ok, known, answering.Writable.Source())
	}
}
