package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/preflight/draft"
)

func TestWriteDraft_CountsTheMissingValues(t *testing.T) {
	var out strings.Builder
	file := filepath.Join(t.TempDir(), "migrations.yaml")
	if err := writeDraft(&out, io.Discard, file, draft.Cluster{Name: "payments", ID: "the-id", Brokers: []draft.Broker{{ID: 1}}}); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	missing := strings.Count(string(text), ": "+draft.Mark)
	if err != nil || missing == 0 || !strings.Contains(out.String(), fmt.Sprintf(" %d values to fill in", missing)) {
		t.Errorf("%d values are missing (%v), and init printed:\n%s", missing, err, &out)
	}
}
