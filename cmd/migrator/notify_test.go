package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/server/notify"
)

func TestNotifyTest_SendsEachKindAndPrintsResponses(t *testing.T) {
	rejectedKind := notify.Stopped
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil || !m.Test || m.Headline == "" || m.Migration != "small" {
			t.Errorf("not a test message: %+v, %v", m, err)
		}
		if m.Kind == rejectedKind {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = io.WriteString(w, "heard "+r.URL.Path)
	}))
	defer hook.Close()
	base, err := os.ReadFile("../../internal/config/testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOOK_URL", hook.URL+"/hunter2")
	path := filepath.Join(t.TempDir(), "migrations.yaml")
	if err := os.WriteFile(path, append(base, "    notify: {receivers: [{name: pager, kind: webhook, url: {env: HOOK_URL}}]}\n"...), 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, errs := say(t, "service", "notify", "test", "small", "--config", path)
	if code != exitFailed || !strings.Contains(errs, "1 of 11 notifications were not delivered") || strings.Contains(out+errs, "hunter2") {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
	for _, kind := range notify.Kinds() {
		want := "HTTP 200 heard [redacted]"
		if kind == rejectedKind {
			want = "not delivered: HTTP 403"
		}
		if !strings.Contains(out, string(kind)+" ") || !strings.Contains(out, want) {
			t.Errorf("kind %s or result %s is missing from the output:\n%s", kind, want, out)
		}
	}
	rejectedKind = ""
	if code, out, errs := say(t, "service", "notify", "test", "small", "--config", path, "--json"); code != 0 || !json.Valid([]byte(out)) {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
}
