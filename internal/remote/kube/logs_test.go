package kube

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"migrator/internal/config"
)

// statusAPI has one pod with this status. The pod's log is the query that requested it.
type statusAPI string

func (s statusAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	body := `{"status": ` + string(s) + `}`
	if strings.HasSuffix(r.URL.Path, "/log") {
		body = "\x1b[38;5;1m" + r.URL.Query().Get("container") + " " + r.URL.Query().Get("previous")
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func TestLastOutput_IsThatOfTheFailedRun(t *testing.T) {
	for status, want := range map[statusAPI]string{
		`{"containerStatuses": [{"name": "kafka", "state": {"terminated": {"exitCode": 1}}}]}`:                               "`kubectl logs kafka-0 -c kafka` (exit code 1): kafka false",
		`{"containerStatuses": [{"name": "kafka", "state": {"waiting": {}}, "lastState": {"terminated": {"exitCode": 2}}}]}`: "`kubectl logs kafka-0 -c kafka --previous` (exit code 2): kafka true",
		`{"initContainerStatuses": [{"name": "init", "lastState": {"terminated": {"exitCode": 3}}}]}`:                        "`kubectl logs kafka-0 -c init --previous` (exit code 3): init true",
	} {
		n := &Node{Pod: config.Pod{Name: "kafka-0", Container: "kafka"}, api: &client{http: &http.Client{Transport: status}}}
		if source, text, err := n.LastOutput(t.Context(), false); err != nil || source+": "+text != want {
			t.Errorf("%s: %s, %v; want %s", source, text, err, want)
		}
	}
}
