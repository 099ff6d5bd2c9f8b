package main

import (
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/recovery/recoveryrun"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

func TestQuorumStatus_ChoosesBetweenTheServiceAndADirectCheck(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	q, namesake := newLostQuorum(t), newLostQuorum(t)
	file, err := loadFile(filepath.Join(q.dir, "migrations.yaml"))
	must(err)
	svc, err := service.Open(service.Options{File: file, DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	must(err)
	defer func() { must(svc.Close()) }()
	api, err := httpapi.New(httpapi.Of(svc), httpapi.Options{Listen: "127.0.0.1:0"})
	must(err)
	server := httptest.NewServer(api.Handler())
	defer server.Close()
	data := t.TempDir()
	t.Setenv("MIGRATOR_SERVER", server.URL)
	t.Setenv("MIGRATOR_DATA", data)

	expect := func(situation, dir string, byService bool) {
		t.Helper()
		t.Chdir(dir)
		out := q.run([]string{"quorum", "status", "payments", "--json"}, exitMayLose, `"has-log"`, "migrator quorum recover payments")
		if strings.Contains(out, `"by_service"`) != byService {
			t.Errorf("%s: by the service: %t, want %t", situation, !byService, byService)
		}
	}
	expect("no local file", t.TempDir(), true)
	expect("the same file", q.dir, true)
	expect("another cluster of that name", namesake.dir, false)
	must(os.MkdirAll(recoveryrun.Dir(data, "payments"), 0o700))
	expect("local records", q.dir, false)
	t.Setenv("MIGRATOR_DATA", t.TempDir())
	server.Close()
	expect("no service", q.dir, false)
}
