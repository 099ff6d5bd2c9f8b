package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/preflight/draft"
	"migrator/internal/zkread/znodebackup"
)

func TestWording_InitKeepsAnExistingFile(t *testing.T) {
	out := filepath.Join(t.TempDir(), "migrations.yaml")
	if err := os.WriteFile(out, []byte("migrations: []\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := writeDraft(io.Discard, io.Discard, out, draft.Cluster{})
	if err == nil || !strings.HasPrefix(err.Error(), out+" exists and is not overwritten") {
		t.Errorf("got %v", err)
	}
}

func TestWording_RestorePlan(t *testing.T) {
	got := describeRestore(restoreDoc{Digest: "d1", Steps: []znodebackup.RestoreStep{{Deed: znodebackup.Create, Path: "/config/users/alice"}}})
	for _, want := range []string{
		"create /config/users/alice",
		"1 would be created, 0 would be changed, 0 unchanged; digest d1",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}
