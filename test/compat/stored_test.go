package compat

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"migrator/internal/rehearse"
	"migrator/internal/zkread/znodebackup"
)

// Each of these commits wrote the files in testdata/COMMIT.zip: the evidence of a complete simulated
// migration, and a backup of a real ZooKeeper with the topic "orders". The fixtures of data
// directories and mirrors are in internal/server/service.
var releases = []string{"2b999bd", "6685811", "ad08a1c9"}

func forEachRelease(t *testing.T, test func(t *testing.T, dir string)) {
	for _, commit := range releases {
		t.Run(commit, func(t *testing.T) {
			archive, err := zip.OpenReader("testdata/" + commit + ".zip")
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			if err := errors.Join(os.CopyFS(dir, archive), archive.Close()); err != nil {
				t.Fatal(err)
			}
			test(t, dir)
		})
	}
}

func TestStoredEvidence_RegistersAsARehearsal(t *testing.T) {
	forEachRelease(t, func(t *testing.T, dir string) {
		if r, err := rehearse.Registration(filepath.Join(dir, "evidence")); err != nil || r.Name != "payments" || r.Ended.IsZero() {
			t.Errorf("%+v: %v", r, err)
		}
	})
}

func TestStoredBackup_CanRestoreItsTopic(t *testing.T) {
	forEachRelease(t, func(t *testing.T, dir string) {
		var saved []znodebackup.Znode
		_, err := znodebackup.ReadFile(t.Context(), filepath.Join(dir, "backup"), "", func(z znodebackup.Znode) error {
			saved = append(saved, z)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(znodebackup.PlanRestore(saved, nil, nil, znodebackup.Parts()), func(s znodebackup.RestoreStep) bool {
			return s.Path == "/brokers/topics/orders" && s.Deed == znodebackup.Create && json.Valid(s.Data)
		}) {
			t.Errorf("none of the %d znodes restores the topic", len(saved))
		}
	})
}
