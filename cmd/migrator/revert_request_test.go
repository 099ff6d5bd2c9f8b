package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestRevert_DuringARestart(t *testing.T) {
	for name, tt := range map[string]struct {
		args, typed string // nothing is typed in a script
		resumed     bool
		exit        int
		sent        string // digest/confirm of each command
	}{
		"a terminal":          {typed: "payments", sent: "/payments /payments d1/payments"},
		"declined":            {typed: "no", exit: 4, sent: "/payments /payments"},
		"resumed meanwhile":   {typed: "payments", resumed: true, exit: 3, sent: "/payments"},
		"JSON at a terminal":  {args: "--json", typed: "payments", exit: 3, sent: "/"},
		"a preview":           {args: "--wait", exit: 3, sent: "/"},
		"a script":            {args: "--confirm payments", exit: 3, sent: "/payments"},
		"a script that waits": {args: "--confirm payments --digest d0 --wait", exit: 4, sent: "d0/payments d0/payments"},
	} {
		t.Run(name, func(t *testing.T) {
			shown := as(status.Executing)
			if !tt.resumed {
				shown.Pause = &status.Pause{RevertTo: cluster.Load}
			}
			var sent []string
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var got struct{ Digest, Confirm string }
				if json.NewDecoder(r.Body).Decode(&got) == nil {
					sent = append(sent, got.Digest+"/"+got.Confirm)
				}
				if r.Method == http.MethodGet || got.Digest == shown.Plan.Digest {
					_ = json.NewEncoder(w).Encode(shown)
					return
				}
				refusal := map[string]any{"code": "in-the-middle", "exit": 3, "paused": got.Confirm != ""}
				if len(sent) > 1 {
					refusal["code"], refusal["exit"], refusal["plan"] = "no-digest", 4, shown.Plan
				}
				w.WriteHeader(http.StatusConflict)
				_ = json.NewEncoder(w).Encode(refusal)
			}))
			root := newRootCommand()
			root.SetArgs(strings.Fields("revert payments --to load --server " + server.URL + " " + tt.args))
			root.SetOut(io.Discard)
			root.SetErr(io.Discard)
			if tt.typed != "" {
				atTerminal(t, root, tt.typed)
			}
			exit := 0
			if err := root.ExecuteContext(t.Context()); err != nil {
				exit = exitCode(err)
			}
			if server.Close(); exit != tt.exit || strings.Join(sent, " ") != tt.sent {
				t.Errorf("exit %d after %q, want %d after %q", exit, sent, tt.exit, tt.sent)
			}
		})
	}
}
