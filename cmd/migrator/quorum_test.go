package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
)

func TestQuorumHelp_ExampleConfigIsValid(t *testing.T) {
	text := regexp.MustCompile(`(?s)  migrations:.*?\n\n`).FindString(newQuorumCommand().Long)
	if f, err := config.Parse("help", []byte(text)); err != nil || len(f.Quorums) != 1 || len(f.Quorums[0].Nodes) != 6 {
		t.Errorf("%+v, %v", f.Quorums, err)
	}
}

func TestInspect_RanksByLogAndDetectsFork(t *testing.T) {
	shared := kraftlogtest.Log{}.Elect(1).Topic("orders")
	long, late, rival := t.TempDir(), t.TempDir(), t.TempDir()
	shared.Topic("a").Topic("b").Topic("c").Write(t, long, 1, 900)
	shared.Elect(2).Topic("d").Write(t, late, 2, 2)
	shared.Elect(2).Topic("e").Write(t, rival, 3, 2)
	doc, err := inspectDirs(t.Context(), []string{filepath.Join(long, kraftlog.Folder) + "/", late})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"The newest log: " + late, "(node 1)", "FORK at offset 2", "lacks: topic d ", "only here: topic c ", "epoch 900, which is ignored"} {
		if !strings.Contains(doc.text(), want) {
			t.Errorf("no %q in:\n%s", want, doc.text())
		}
	}
	if doc, err := inspectDirs(t.Context(), []string{late, rival}); err != nil || doc.Newest != "" {
		t.Errorf("got %q as the newest log, want none with two writers in one epoch (%v)", doc.Newest, err)
	}
}

func TestInspect_WipedLogIsNeverNewest(t *testing.T) {
	intact, wiped := t.TempDir(), t.TempDir()
	kraftlogtest.Log{}.Elect(1).Topic("orders").Write(t, intact, 1, 1)
	kraftlogtest.Log{Millis: 1000}.Elect(1).Elect(5).Write(t, wiped, 2, 5)
	doc, err := inspectDirs(t.Context(), []string{wiped, intact})
	if err != nil || doc.Newest != intact || !strings.Contains(doc.text(), "WIPED") || !strings.Contains(doc.text(), "lacks: topic orders") {
		t.Errorf("%v:\n%s", err, doc.text())
	}
}
