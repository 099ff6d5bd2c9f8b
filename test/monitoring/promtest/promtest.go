// Package promtest runs a real Prometheus server for tests. The server listens on
// loopback, scrapes one migrator service, and evaluates the shipped alert rules.
package promtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"migrator/internal/rehearse/lab/porttest"
)

// Options describe what Prometheus scrapes.
type Options struct {
	Target   string        // base URL of the service, such as http://127.0.0.1:8420
	Token    string        // bearer token; empty for none
	Interval time.Duration // scrape and evaluation interval; default 1 s
}

// Server is a running Prometheus. It stops when the test ends.
type Server struct {
	URL string

	t       testing.TB
	log     string
	started time.Time
	exited  chan struct{}
}

// Sample is one element of an instant vector.
type Sample struct {
	Labels map[string]string
	Value  float64
}

// Alert is a firing alert.
type Alert struct {
	Name, Severity string
	Labels         map[string]string
}

// Start starts Prometheus and returns after its first successful scrape, which takes
// about 5 s plus one interval. A missing binary fails the test.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	dir, address := t.TempDir(), porttest.Reserve(t)
	o.Interval = cmp.Or(o.Interval, time.Second)
	s := &Server{URL: "http://" + address, t: t, log: filepath.Join(dir, "prometheus.log"), started: time.Now(), exited: make(chan struct{})}
	log, err := os.Create(s.log)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }() // the child has its own descriptor
	cmd := exec.Command(binary(t), "--config.file="+writeConfig(t, dir, o), "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatalf("start Prometheus: %v", err)
	}
	go func() {
		_ = cmd.Wait() // poll reports an early exit, with the log
		close(s.exited)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-s.exited
	})
	s.poll("the first successful scrape", time.Minute+o.Interval, func() bool {
		up, err := s.query("up == 1") // fails until the server is ready
		return err == nil && len(up) > 0
	})
	return s
}

// Query evaluates an expression that returns an instant vector.
func (s *Server) Query(expr string) []Sample {
	s.t.Helper()
	samples, err := s.query(expr)
	if err != nil {
		s.t.Fatalf("query %s: %v", expr, err)
	}
	return samples
}

// Firing lists the alerts that are firing now. With arguments, it lists only the alerts
// that have one of these severities.
func (s *Server) Firing(severities ...string) []Alert {
	s.t.Helper()
	return s.alerts(`ALERTS{alertstate="firing"}`, severities)
}

// Fired is like Firing, but also lists the alerts that have resolved since Start.
func (s *Server) Fired(severities ...string) []Alert {
	s.t.Helper()
	return s.alerts(fmt.Sprintf(`max_over_time(ALERTS{alertstate="firing"}[%ds])`, int(time.Since(s.started).Seconds())+1), severities)
}

// Wait waits until an expression returns at least one sample, and returns the samples.
// To wait for an alert to resolve, use absent(ALERTS{alertname="..."}).
func (s *Server) Wait(expr string, limit time.Duration) []Sample {
	s.t.Helper()
	var samples []Sample
	s.poll(expr, limit, func() bool {
		samples = s.Query(expr)
		return len(samples) > 0
	})
	return samples
}

func (s *Server) alerts(expr string, severities []string) []Alert {
	s.t.Helper()
	var out []Alert
	for _, sample := range s.Query(expr) {
		if l := sample.Labels; len(severities) == 0 || slices.Contains(severities, l["severity"]) {
			out = append(out, Alert{Name: l["alertname"], Severity: l["severity"], Labels: l})
		}
	}
	return out
}

func (s *Server) poll(what string, limit time.Duration, done func() bool) {
	s.t.Helper()
	timeout := time.After(limit)
	for !done() {
		select {
		case <-time.After(100 * time.Millisecond):
		case <-s.exited:
			log, _ := os.ReadFile(s.log)
			s.t.Fatalf("Prometheus exited while the test waited for %s:\n%s", what, log)
		case <-timeout:
			alerts, _ := s.query("ALERTS")
			s.t.Fatalf("timed out after %s waiting for %s\ntargets: %s\nalerts: %v", limit, what, s.targets(), alerts)
		}
	}
}

// targets describes the last scrape, for failure messages.
func (s *Server) targets() string {
	var data struct {
		ActiveTargets []struct{ ScrapeURL, Health, LastError string }
	}
	if err := s.get("/api/v1/targets", &data); err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%+v", data.ActiveTargets)
}

func (s *Server) query(expr string) ([]Sample, error) {
	var data struct {
		Result []struct {
			Metric map[string]string
			Value  [2]any // timestamp, value as a string
		}
	}
	if err := s.get("/api/v1/query?query="+url.QueryEscape(expr), &data); err != nil {
		return nil, err
	}
	var out []Sample
	for _, r := range data.Result {
		value, err := strconv.ParseFloat(fmt.Sprint(r.Value[1]), 64)
		if err != nil {
			return nil, err
		}
		out = append(out, Sample{Labels: r.Metric, Value: value})
	}
	return out, nil
}

func (s *Server) get(path string, data any) error {
	client := http.Client{Timeout: 30 * time.Second}
	resp, err := client.Get(s.URL + path)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	body := struct {
		Error string
		Data  any
	}{Data: data}
	err = json.NewDecoder(resp.Body).Decode(&body)
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("HTTP %d %s", resp.StatusCode, body.Error)
	}
	return err
}

func writeConfig(t testing.TB, dir string, o Options) string {
	t.Helper()
	target, err := url.Parse(o.Target)
	if err != nil || target.Host == "" {
		t.Fatalf("target %q is not a URL such as http://127.0.0.1:8420", o.Target)
	}
	type object = map[string]any
	job := object{"job_name": "migrator", "scheme": target.Scheme, "metrics_path": filepath.Join("/", target.Path, "metrics"),
		"static_configs": []object{{"targets": []string{target.Host}}}}
	if o.Token != "" {
		job["authorization"] = object{"credentials": o.Token}
	}
	interval := fmt.Sprintf("%dms", o.Interval.Milliseconds())
	data, err := json.Marshal(object{ // JSON is YAML
		"global":         object{"scrape_interval": interval, "evaluation_interval": interval},
		"rule_files":     []string{filepath.Join(root(), "deploy", "prometheus", "migrator.rules.yml")},
		"scrape_configs": []object{job},
	})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func binary(t testing.TB) string {
	t.Helper()
	for _, name := range []string{filepath.Join(root(), ".lab", "prometheus"), "prometheus"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatal("prometheus is not installed: run make promtool")
	return ""
}

// root is the root directory of the repository, seen from a package directly below test/.
func root() string {
	dir, _ := filepath.Abs(filepath.Join("..", "..")) // without a working directory, nothing is found there
	return dir
}
