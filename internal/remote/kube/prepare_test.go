package kube

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/config"
)

// migratedAPI adds the stored files of a broker that runs in KRaft mode.
type migratedAPI struct{ fakeAPI }

func (m *migratedAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.Contains(r.URL.Path, "/secrets/") {
		return m.fakeAPI.RoundTrip(r)
	}
	w := httptest.NewRecorder()
	err := json.NewEncoder(w).Encode(secret{Data: map[string][]byte{originalKey: []byte("zookeeper.connect=zk\n"), currentKey: []byte("process.roles=broker\n")}})
	return w.Result(), err
}

func TestCheckReleasable_NeedsAChartThatSetsTheRole(t *testing.T) {
	n := &Node{Pod: config.Pod{Name: "kafka-0", Container: "kafka"}, api: &client{http: &http.Client{Transport: &migratedAPI{}}}}
	if err := n.checkReleasable(t.Context(), false); err == nil || !strings.Contains(err.Error(), "do not set process.roles") {
		t.Errorf("before the chart is updated: %v", err)
	}
	if err := n.checkReleasable(t.Context(), true); err != nil {
		t.Errorf("after the chart is updated: %v", err)
	}
}
