package kube

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"
)

// governedAPI admits a pod if its policy, which may change the pod, returns true.
type governedAPI struct {
	policy  func(*pod) bool
	objects map[string]string // by the last part of the path; an empty one is forbidden
}

func (g governedAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	code, body := http.StatusOK, []byte("{}")
	if text, ok := g.objects[path.Base(r.URL.Path)]; ok {
		if body = []byte(text); text == "" {
			code = http.StatusForbidden
		}
	}
	if r.Method == http.MethodPost {
		var p pod
		if err := json.NewDecoder(r.Body).Decode(&p); err != nil || r.URL.RawQuery != "dryRun=All" {
			return nil, fmt.Errorf("%s is not a valid dry run", r.URL)
		}
		if !g.policy(&p) {
			code = http.StatusUnprocessableEntity
		}
		body, _ = json.Marshal(p)
	}
	return &http.Response{StatusCode: code, Body: io.NopCloser(bytes.NewReader(body))}, nil
}

func (g governedAPI) node() *Node { return &Node{api: &client{http: &http.Client{Transport: g}}} }

func TestAdmitPod_InheritsOnlyWhatIsRequiredAndHarmless(t *testing.T) {
	w := workloadOf(t, envSpec)
	w.Spec.Selector = object{"matchLabels": object{"app": "kafka"}}
	w.Spec.Template.Metadata = metadata{Labels: map[string]string{"app": "kafka", "team": "a"}, Annotations: map[string]string{"owner": "b"}}
	list := func(resource, spec string) map[string]string {
		return map[string]string{resource: `{"items": [{"metadata": {"name": "x"}, "spec": ` + spec + `}]}`}
	}
	team := func(p *pod) bool { return p.Metadata.Labels["team"] == "a" }
	const anyTeam = `{"matchExpressions": [{"key": "team", "operator": "Exists"}]}`
	for name, tt := range map[string]struct {
		api  governedAPI
		want string
	}{
		"no policy, and an older Role": {governedAPI{func(*pod) bool { return true }, map[string]string{"services": ""}}, "[] <nil>"},
		"a label, and an older Role":   {governedAPI{team, map[string]string{"services": ""}}, "apply the Role"},
		"a budget for all pods":        {governedAPI{team, list("poddisruptionbudgets", `{"selector": {}}`)}, "[{labels team a}]"},
		"a Service with more labels":   {governedAPI{team, list("services", `{"selector": {"team": "a", "app": "kafka"}}`)}, "[{labels team a}]"},
		"a Service":                    {governedAPI{team, list("services", `{"selector": {"team": "a"}}`)}, "Service x would"},
		"a DaemonSet":                  {governedAPI{team, list("daemonsets", `{"selector": `+anyTeam+`}`)}, "DaemonSet x would"},
		"allowed egress":               {governedAPI{team, list("networkpolicies", `{"egress": [{}], "podSelector": `+anyTeam+`}`)}, "NetworkPolicy x would"},
		"any value":                    {governedAPI{policy: func(p *pod) bool { return p.Metadata.Labels["app"] != "" }}, "[{labels app " + placeholder + "}]"},
		"an annotation":                {governedAPI{policy: func(p *pod) bool { return p.Metadata.Annotations["owner"] != "" }}, "[{annotations owner b}]"},
		"a forbidden opt-out":          {governedAPI{policy: func(p *pod) bool { return p.Metadata.Annotations["linkerd.io/inject"] == "" }}, "[{annotations linkerd.io/inject <nil>}]"},
		"a webhook adds a label":       {governedAPI{policy: func(p *pod) bool { p.Metadata.Labels["app"] = "kafka"; return true }}, "StatefulSet"},
		"a webhook adds a priority":    {governedAPI{policy: func(p *pod) bool { p.Spec.Priority = criticalPriority; return true }}, "could evict"},
	} {
		manifest, _ := trialPod{w: w}.objects()
		edits, err := tt.api.node().admitPod(t.Context(), w, manifest, trialOffers(w))
		if got := fmt.Sprint(edits, err); !strings.Contains(got, tt.want) || err != nil && !refused(err) {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}

func TestRefused_IsNotAnOutage(t *testing.T) {
	for status, want := range map[StatusError]bool{{422, ""}: true, {500, `admission webhook "a" denied the request`}: true,
		{500, "failed calling webhook"}: false, {401, "Unauthorized"}: false, {409, ""}: false, {429, ""}: false} {
		if refused(&status) != want {
			t.Errorf("%v: want %v", status, want)
		}
	}
}

func TestTrialSize_FitsTheLimitRange(t *testing.T) {
	for text, want := range map[string]string{
		`[]`: "map[cpu:0m memory:0] map[cpu:1000m memory:536870912]",
		`[{"type": "Container", "min": {"cpu": "1500m", "memory": "1G"}}]`:                                "map[cpu:1500m memory:1000000000] map[cpu:1500m memory:1000000000]",
		`[{"type": "Pod", "max": {"cpu": "1", "memory": "2Ki"}}, {"maxLimitRequestRatio": {"cpu": "3"}}]`: "map[cpu:167m memory:0] map[cpu:500m memory:1024]",
	} {
		var rules []limitRule
		err := json.Unmarshal([]byte(text), &rules)
		if got := trialSizes[0].resources(rules, container{}); err != nil || fmt.Sprint(got["requests"], got["limits"]) != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}

func TestSecretsOf_HidesValuesOrTheWholeOutput(t *testing.T) {
	n := governedAPI{objects: map[string]string{"live": `{"data": {"a": "aHVudGVyMg=="}}`, "forbidden": ""}}.node()
	for spec, want := range map[string]string{
		`{"containers": [{"env": [{"valueFrom": {"secretKeyRef": {"name": "live"}}}]}]}`:                    "[redacted]",
		`{"containers": [{"env": [{"name": "A_PASSWORD", "value": "hunter2"}]}]}`:                           "[redacted]",
		`{"containers": [{}], "volumes": [{"projected": {"sources": [{"secret": {"name": "rendered"}}]}}]}`: "[redacted]",
		`{"containers": [{}], "volumes": [{"secret": {"secretName": "forbidden"}}]}`:                        "not shown",
		`{"containers": [{}], "volumes": [{"csi": {"driver": "secrets-store.csi.k8s.io"}}]}`:                "not shown",
	} {
		got := n.secretsOf(t.Context(), workloadOf(t, spec).spec(), sources{{"Secret", "rendered"}: {"a": []byte("hunter2")}}).Exit(1, "bad hunter2")
		if !strings.Contains(got, want) || strings.Contains(got, "hunter") {
			t.Errorf("%s: %s", spec, got)
		}
	}
}

func TestLastOutput_HidesThePodsSecrets(t *testing.T) {
	n := governedAPI{objects: map[string]string{"kafka-0": `{"spec": {"volumes": [{"secret": {"secretName": "live"}}]}}`,
		"live": `{"data": {"a": "aHVudGVyMg=="}}`, "log": "bad hunter2"}}.node()
	n.Name = "kafka-0"
	for _, running := range []bool{true, false} {
		if _, text, err := n.LastOutput(t.Context(), running); text != "bad [redacted]" {
			t.Errorf("running %v: %q, %v", running, text, err)
		}
	}
}
