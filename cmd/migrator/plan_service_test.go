package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestPlan_PrefersThePlanThatTheServiceOffers(t *testing.T) {
	built := &status.Plan{Name: "dual-write", Phase: cluster.DualWrite, Digest: "built"}
	for name, tt := range map[string]struct {
		clusterID    string
		offered      *status.Plan
		digest, note string
	}{
		"the soak has passed":         {"id", &status.Plan{Name: "finalize", Digest: "next"}, "next", ""},
		"a changed migrations.yaml":   {"id", &status.Plan{Name: "dual-write", Digest: "loaded"}, "built", "with the digest loaded"},
		"the plan is running":         {"id", &status.Plan{Name: "dual-write", Running: true}, "built", "is running the plan dual-write"},
		"another cluster of the name": {"other", &status.Plan{Name: "finalize", Digest: "next"}, "built", "Only the service knows"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(w).Encode(status.Status{ClusterID: &tt.clusterID, Plan: tt.offered})
			}))
			defer server.Close()
			t.Setenv("MIGRATOR_SERVER", server.URL)
			var stderr strings.Builder
			cmd := newPlanCommand()
			cmd.SetErr(&stderr)
			cmd.SetContext(t.Context())
			service := serviceOf(cmd, "payments", "id")
			if got := preferOffered(cmd, service, built); got.Digest != tt.digest || !strings.Contains(stderr.String(), tt.note) {
				t.Errorf("digest %s, stderr %q", got.Digest, &stderr)
			}
		})
	}
}
