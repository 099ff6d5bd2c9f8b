package kube

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
)

// fakeAPI is an API server with one running controller pod. It uses no socket.
type fakeAPI struct {
	delay       time.Duration // of each request for the StatefulSet
	deleteCode  int
	deleteWorks bool // despite deleteCode
	deletions   int
	state       string
}

func (f *fakeAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	code, body := http.StatusOK, "{}"
	switch {
	case r.Context().Err() != nil:
		return nil, r.Context().Err()
	case strings.Contains(r.URL.Path, "/statefulsets/"):
		time.Sleep(f.delay)
		body = `{"spec": {"template": {"spec": {"containers": [{"name": "kafka"}], "initContainers": [{"name": "migrator"}]}}}}`
	case r.Method == http.MethodPatch:
		var s secret
		if err := json.NewDecoder(r.Body).Decode(&s); err != nil {
			return nil, err
		}
		f.state = strings.TrimSpace(string(s.Data["kafka-0.state"]))
	case r.Method == http.MethodDelete:
		f.deletions++
		code = f.deleteCode
	case f.deletions > 0 && f.deleteCode == http.StatusOK:
		code = http.StatusNotFound
	default:
		terminating := ""
		if f.deletions > 0 && f.deleteWorks {
			terminating = `, "deletionTimestamp": "2000-01-01T00:00:00Z"`
		}
		body = `{"metadata": {"uid": "a"` + terminating + `}, "status": {"containerStatuses": [{"name": "kafka", "state": {"running": {}}}]}}`
	}
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func TestStop_DeletesPromptlyOrLeavesThePodAlone(t *testing.T) {
	for name, tt := range map[string]struct {
		api       fakeAPI
		deletions int
		state     string
		fails     bool
	}{
		"deleted":                  {fakeAPI{deleteCode: http.StatusOK}, 1, stateHold, false},
		"the preparation is slow":  {fakeAPI{deleteCode: http.StatusOK, delay: 25 * time.Second}, 0, stateRun, true},
		"the deletion is rejected": {fakeAPI{deleteCode: http.StatusForbidden}, 1, stateRun, true},
		"the request is lost":      {fakeAPI{deleteCode: http.StatusBadGateway}, 1, stateRun, true},
		"the response is lost":     {fakeAPI{deleteCode: http.StatusBadGateway, deleteWorks: true}, 1, stateHold, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := &tt.api
				api.state = stateRun
				n := &Node{Pod: config.Pod{Name: "kafka-0", Container: "kafka", Properties: ControllerFile("kafka-0")}, api: &client{http: &http.Client{Transport: api}}}
				if err := n.Stop(t.Context()); (err != nil) != tt.fails || api.deletions != tt.deletions || api.state != tt.state {
					t.Errorf("%d deletions and state %q, want %d and %q: %v", api.deletions, api.state, tt.deletions, tt.state, err)
				}
			})
		})
	}
}
