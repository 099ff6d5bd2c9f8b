package kube

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
)

func TestTrialPod_CannotReachDataOrServices(t *testing.T) {
	w := workloadOf(t, `{"hostNetwork": true,
		"containers": [{"name": "kafka", "image": "k", "ports": [{"hostPort": 9092}], "envFrom": [{"configMapRef": {"name": "rendered"}}],
			"env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}, {"name": "ID", "valueFrom": {"secretKeyRef": {"name": "rendered", "key": "id"}}},
				{"name": "LIVE", "valueFrom": {"secretKeyRef": {"name": "live", "key": "id"}}}]}, {"name": "exporter"}],
		"initContainers": [{"name": "init", "image": "k", "securityContext": {"privileged": true, "capabilities": {"add": ["SYS_ADMIN"]}}},
			{"name": "proxy", "image": "k", "restartPolicy": "Always"}, {"name": "mkfs", "image": "other"}],
		"volumes": [{"name": "a", "hostPath": {"path": "/data"}}, {"name": "b", "persistentVolumeClaim": {"claimName": "data"}}, {"name": "c", "csi": {"driver": "disk"}},
			{"name": "d", "configMap": {"name": "rendered"}}, {"name": "e", "projected": {"sources": [{"configMap": {"name": "rendered"}}, {"serviceAccountToken": {}}]}}]}`)
	if err := json.Unmarshal([]byte(`[{"metadata": {"name": "claim"}}]`), &w.Spec.VolumeClaimTemplates); err != nil {
		t.Fatal(err)
	}
	p := trialPod{name: "t", w: w, of: pod{Metadata: metadata{Name: "kafka-0", Labels: map[string]string{"app": "selected"}}}, programs: []string{"/jre/bin/java"},
		replaced: sources{{"ConfigMap", "rendered"}: {"file": nil}, {"Secret", "rendered"}: {"id": nil}}}
	manifest, secrets := p.objects()
	text, err := json.Marshal(manifest)
	if err != nil || len(secrets) != 3 {
		t.Fatalf("%d Secrets, %v", len(secrets), err)
	}
	for _, absent := range []string{"hostNetwork", "hostPort", "hostPath", "persistentVolumeClaim", "csi", "selected", "exporter", "proxy", "rendered", "configMap", "fieldRef",
		"privileged", "SYS_ADMIN", "mkfs", "serviceAccountToken"} {
		if strings.Contains(string(text), absent) {
			t.Errorf("the pod has %s: %s", absent, text)
		}
	}
	for _, present := range []string{`{"emptyDir":{},"name":"claim"}`, `{"name":"POD","value":"kafka-0"}`, `"name":"live"`, `"dnsPolicy":"None"`, "never-ready", `"automountServiceAccountToken":false`,
		`"secretRef":{"name":"t-1"}`, `{"name":"d","secret":{"secretName":"t-1"}}`, `"sources":[{"secret":{"name":"t-1"}}]`, `"secretKeyRef":{"key":"id","name":"t-0"}`} {
		if !strings.Contains(string(text), present) {
			t.Errorf("the pod lacks %s: %s", present, text)
		}
	}
	if got := strings.Count(string(text), `"mountPath":"/jre/bin/java"`); got != 3 {
		t.Errorf("java is replaced in %d of 3 containers", got)
	}
}

func TestParseRendered(t *testing.T) {
	const objects = `{"kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"x": "1"}}
		{"kind": "Secret", "metadata": {"name": "a"}, "data": {"x": "Mg=="}, "stringData": {"y": "3"}}
		{"kind": "StatefulSet", "metadata": {"name": "zookeeper"}} {"kind": "StatefulSet", "metadata": {"name": "kafka"}}`
	set, got, err := parseRendered([]byte(objects), "kafka")
	configMap, secret := got[source{"ConfigMap", "a"}], got[source{"Secret", "a"}]
	if err != nil || !strings.Contains(string(set), `"kafka"`) || string(configMap["x"])+string(secret["x"])+string(secret["y"]) != "123" {
		t.Errorf("%s, %q, %v", set, got, err)
	}
	if _, _, err := parseRendered([]byte(objects), "other"); err == nil || !strings.Contains(err.Error(), "does not render the StatefulSet other") {
		t.Errorf("another chart: %v", err)
	}
}

func TestSecretSize_CountsEveryPod(t *testing.T) {
	entries := map[string][]byte{"kafka-0.lines": make([]byte, 2000)}
	if err := checkSecretSize(entries, 500); err != nil {
		t.Error(err)
	}
	if err := checkSecretSize(entries, 600); err == nil || !strings.Contains(err.Error(), "each of 600 pods") {
		t.Errorf("600 pods: %v", err)
	}
}

const runningPod = `{"metadata": {"uid": "a"}, "spec": {"containers": [{"name": "kafka"}]}, "status": {"containerStatuses": [{"name": "kafka", "state": {"running": {}}}]}}`

// pendingPods is an API server whose pods never end. It fails after outageAt.
type pendingPods struct{ outageAt time.Time }

func (p pendingPods) RoundTrip(r *http.Request) (*http.Response, error) {
	code := http.StatusOK
	if r.Context().Err() != nil {
		return nil, r.Context().Err()
	}
	if time.Now().After(p.outageAt) {
		code = http.StatusServiceUnavailable
	}
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(runningPod))}, nil
}

func TestTrialPod_ThatHangsIsAFaultOnlyIfItWasSeenToHang(t *testing.T) {
	for name, tt := range map[string]struct {
		outageAfter, callerLimit time.Duration
		unfinished               bool
	}{
		"it hangs":             {time.Hour, time.Hour, true},
		"the API server fails": {time.Second, time.Hour, false},
		"the caller gives up":  {time.Hour, time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), tt.callerLimit)
				defer cancel()
				n := &Node{api: &client{http: &http.Client{Transport: pendingPods{time.Now().Add(tt.outageAfter)}}}}
				for range 2 { // an earlier trial must not use up the time of a later one
					if _, err := n.runTrial(ctx, trialPod{w: workloadOf(t, envSpec)}, podTrial{}); err == nil || errors.Is(err, errUnfinished) != tt.unfinished {
						t.Error(err)
					}
				}
			})
		})
	}
}

func TestTrialPod_EachHasItsOwnTimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Node{Pod: config.Pod{Container: "kafka"}, api: &client{http: &http.Client{Transport: pendingPods{time.Now().Add(time.Hour)}}}}
		n.exec = func(context.Context, config.Pod, ...string) ([]byte, error) {
			return []byte("/usr/bin/java\n\ncluster.id=a\nend of file"), nil
		}
		trials := make([]podTrial, 3) // the third starts when the first two have timed out
		faults, err := n.try(t.Context(), workloadOf(t, envSpec), []byte("log.dirs=/data\n"), trials)
		if err != nil || strings.Count(strings.Join(faults, "\n"), errUnfinished.Error()) != len(trials) {
			t.Errorf("faults %q, error %v; want a timeout of each trial", faults, err)
		}
	})
}

func TestEntries_RejectAFileThatTheControllerDoesNotRead(t *testing.T) {
	for file, accepted := range map[string]bool{ControllerFile("kraft-1"): true, ControllerFile("kraft-0"): false, "/etc/kafka/controller.properties": false} {
		w := workloadOf(t, `{"containers": [{"command": ["start", "`+startedFile()+`"], "env": [{"name": "KAFKA_HEAP_OPTS"}]}]}`)
		w.properties = file
		n := &Node{Pod: config.Pod{Name: "kraft-1", Properties: file}}
		if _, err := n.entries(w, "", nil, nil); (err == nil) != accepted {
			t.Errorf("%s: %v", file, err)
		}
	}
}
