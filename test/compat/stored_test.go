package compat

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"migrator/internal/base/lists"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse"
	"migrator/internal/zkread/znodebackup"
)

// Each of these commits wrote the files in testdata/COMMIT.zip: the evidence of a complete simulated
// migration, and a backup of a real ZooKeeper with the topic "orders". The fixtures of data
// directories and mirrors are in internal/server/service.
var releases = []string{"2b999bd", "6685811", "ad08a1c9", "dee25b82", "1c683936"}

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

func TestStoredEvidence_KeepsEveryValue(t *testing.T) {
	forEachRelease(t, func(t *testing.T, dir string) {
		pack, err := evidence.Read(filepath.Join(dir, "evidence"))
		if err != nil || len(pack.Plans) != len(cluster.Phases()) {
			t.Fatalf("%d plans: %v", len(pack.Plans), err)
		}
		original, readErr := os.ReadFile(filepath.Join(dir, "evidence", "evidence.json"))
		encoded, encodeErr := json.Marshal(pack)
		var stored, read any
		if err := errors.Join(readErr, encodeErr, json.Unmarshal(original, &stored), json.Unmarshal(encoded, &read)); err != nil {
			t.Fatal(err)
		}
		if lost := lists.Without(leaves("", stored), leaves("", read)); len(lost) > 0 {
			t.Errorf("lost: %q", lost)
		}
		pack.Rehearsal = true // the simulated cluster did not set it
		if broken := rehearse.Broken(rehearse.Whole(pack)); len(broken) > 0 {
			t.Errorf("it would not count as a rehearsal: %+v", broken)
		}
	})
}

// leaves lists each scalar of a JSON document as PATH=VALUE.
func leaves(path string, value any) (out []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			out = append(out, leaves(path+"."+key, inner)...)
		}
	case []any:
		for i, inner := range value {
			out = append(out, leaves(fmt.Sprint(path, ".", i), inner)...)
		}
	default:
		out = append(out, fmt.Sprint(path, "=", value))
	}
	return out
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
