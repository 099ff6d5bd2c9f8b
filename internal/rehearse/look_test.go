package rehearse

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

// With 10,000 partitions a controller writes lines of two megabytes, at which a
// rehearsal that had come to its end failed.
func TestALogWithALineOfMegabytesIsReadOn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "controller.log")
	state := func(from, to string) string {
		return "[2026-12-01 05:36:16,000] INFO [QuorumController id=3001] Replayed a ZkMigrationStateRecord changing the migration state from " + from + " to " + to + ". (org.apache.kafka.controller.FeatureControlManager)\n"
	}
	long := "[2026-12-01 05:26:14,047] WARN [RequestSendThread controllerId=1] Controller 1 epoch 2 fails to send request (" + strings.Repeat("orders-1, ", 300_000) + ")"
	if err := os.WriteFile(path, []byte(state("PRE_MIGRATION", "MIGRATION")+long+"\n"+state("MIGRATION", "POST_MIGRATION")+long), 0o600); err != nil {
		t.Fatal(err)
	}
	n, lines := Node{}, 0
	if err := readLog(path, func(line []byte) { lines++; n.see(line) }); err != nil {
		t.Fatal(err)
	}
	if lines != 4 || n.State != cluster.MigrationState("POST_MIGRATION") {
		t.Errorf("%d lines, state %s; want 4 and POST_MIGRATION", lines, n.State)
	}
}
