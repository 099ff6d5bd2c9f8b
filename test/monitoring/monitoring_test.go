// Package monitoring checks the Prometheus rules and the Grafana dashboard in deploy/ against the
// metrics that the service exports.
package monitoring

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/quorum"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/notify"
	"migrator/test/docgen"
)

var update = flag.Bool("update", false, "regenerate the metrics reference")

const (
	rules     = "../../deploy/prometheus/migrator.rules.yml"
	ruleTests = "../../deploy/prometheus/migrator.rules.test.yml"
	dashboard = "../../deploy/grafana/migrator.json"
)

// stubMachine implements only the Status method of a state machine.
type stubMachine struct {
	httpapi.Machine
	status status.Status
}

func (s stubMachine) Status() status.Status { return s.status }

type service struct {
	httpapi.Service
	stubMachine
}

func (service) Names() []string { return []string{"payments"} }

func (s service) Machine(string) (httpapi.Machine, bool) { return s.stubMachine, true }

// scrapeMetrics returns the /metrics response for a status in which every value is known.
func scrapeMetrics(t *testing.T) string {
	t.Helper()
	phase, at, zero, margin := cluster.DualWrite, time.Now(), 0.0, 1
	s := status.Status{Name: "payments", Phase: &phase, RunStatus: status.Executing, ObservedAt: &at, ClientStall: &zero, Story: status.Story{State: status.StoryWorking},
		Quorum: &quorum.Summary{Verdict: quorum.Healthy}, Soak: &status.Soak{Phase: phase}, Canary: &facts.Felt{}, Epochs: &status.Epochs{Margin: &margin},
		Severity: status.SeverityCritical,
		Problems: []status.Problem{{ID: status.QuorumUnavailable, Raised: true}, {ID: status.NodeDown, Raised: true}}}
	server, err := httpapi.New(service{stubMachine: stubMachine{status: s}}, httpapi.Options{Listen: "127.0.0.1:0",
		Messages: func() []notify.Count { return []notify.Count{{Migration: "payments", Receiver: "pager"}} }})
	if err != nil {
		t.Fatal(err)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/metrics", nil)
	r.Host = "127.0.0.1"
	server.Handler().ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		t.Fatalf("HTTP %d: %s", w.Code, w.Body)
	}
	return w.Body.String()
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func find(text, pattern string) []string {
	var out []string
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		out = append(out, m[1])
	}
	return out
}

// A renamed metric would leave a panel empty or prevent an alert from firing.
func TestQueries_UseExportedMetrics(t *testing.T) {
	samples := strings.Split(scrapeMetrics(t), "\n")
	exprs := slices.Concat(dashboardQueries(t), find(read(t, rules), `(?m)^\s+expr: (.*)$`))
	if len(exprs) < 20 {
		t.Fatalf("only %d expressions found", len(exprs))
	}
	selector := regexp.MustCompile(`(migrator_\w+)(\{[^}]*\})?`)
	for _, expr := range exprs {
		for _, m := range selector.FindAllStringSubmatch(expr, -1) {
			wanted := regexp.MustCompile(`\w+="[^"]*"`).FindAllString(m[2], -1)
			if !slices.ContainsFunc(samples, func(line string) bool {
				name, labels, _ := strings.Cut(line, "{")
				return name == m[1] && !slices.ContainsFunc(wanted, func(label string) bool { return !strings.Contains(labels, label) })
			}) {
				t.Errorf("the service does not export %s%s, which is used in\n%s", m[1], m[2], expr)
			}
		}
	}
}

func TestMetricsReference_IsUpToDate(t *testing.T) {
	var file struct {
		Groups []struct{ Rules []docgen.Alert }
	}
	if err := yaml.Unmarshal([]byte(read(t, rules)), &file); err != nil || len(file.Groups) != 1 {
		t.Fatalf("%d groups, %v", len(file.Groups), err)
	}
	docgen.Check(t, "metrics.md", docgen.Metrics(scrapeMetrics(t), file.Groups[0].Rules), *update)
}

func TestAlerts_EachHasFiringTest(t *testing.T) {
	tests := read(t, ruleTests)
	for _, alert := range find(read(t, rules), `- alert: (\w+)`) {
		if !regexp.MustCompile(`alertname: ` + alert + `\n\s+exp_alerts:`).MatchString(tests) {
			t.Errorf("%s: no rule test makes this alert fire", alert)
		}
	}
}

func promtoolPath(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("promtool")
	if err != nil {
		path, err = filepath.Abs("../../.lab/promtool")
	}
	if err == nil {
		_, err = os.Stat(path)
	}
	switch {
	case err != nil && testing.Short():
		t.Skip("promtool is missing: make promtool")
	case err != nil:
		t.Fatalf("promtool is missing (make promtool): %v", err)
	}
	return path
}

// promtool runs promtool with the given standard input, and fails the test on any error.
func promtool(t *testing.T, stdin string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), promtoolPath(t), args...)
	cmd.Stdin = strings.NewReader(stdin)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

func TestMetrics_PassPromtool(t *testing.T) { promtool(t, scrapeMetrics(t), "check", "metrics") }

func TestAlerts_PassRuleTests(t *testing.T) {
	promtool(t, "", "check", "rules", rules)
	promtool(t, "", "test", "rules", ruleTests)
}

func TestDashboard_QueriesAreValid(t *testing.T) {
	type rule struct {
		Record string `json:"record"`
		Expr   string `json:"expr"`
	}
	type group struct {
		Name  string `json:"name"`
		Rules []rule `json:"rules"`
	}
	g := group{Name: "dashboard"}
	for _, expr := range dashboardQueries(t) {
		g.Rules = append(g.Rules, rule{Record: "panel:" + strconv.Itoa(len(g.Rules)), Expr: expr})
	}
	data, err := json.Marshal(map[string]any{"groups": []group{g}}) // JSON is YAML
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "rules.yml")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	promtool(t, "", "check", "rules", path)
}
