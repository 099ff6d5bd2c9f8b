package httpapi

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/buildinfo"
	"migrator/internal/engine/status"
	"migrator/internal/quorum"
)

// scrape requests /metrics as Prometheus does, and decompresses the response once.
func scrape(t *testing.T, h http.Handler) string {
	t.Helper()
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://localhost:8420/metrics", nil)
	r.Header.Set("Accept-Encoding", "gzip")
	h.ServeHTTP(w, r)
	body, err := gzip.NewReader(w.Body)
	if w.Code != http.StatusOK || err != nil {
		t.Fatalf("HTTP %d, %v", w.Code, err)
	}
	text, err := io.ReadAll(body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func wantSamples(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, sample := range want {
		if !strings.Contains(got, sample) {
			t.Errorf("missing %s in\n%.2000q", sample, got)
		}
	}
}

func TestMetrics_DescribeTheProcess(t *testing.T) {
	watch := QuorumMetrics("payments", func() (*quorum.Summary, time.Time) { return nil, time.Time{} })
	for _, h := range []http.Handler{newServer(t, waiting(), nil).Handler(), watch} {
		wantSamples(t, scrape(t, h), "\ngo_goroutines ", "\nprocess_start_time_seconds ", `version="`+buildinfo.Current().Release+`"} 1`)
	}
}

func TestMetrics_ReportSeverity(t *testing.T) {
	m := waiting()
	h := newServer(t, m, nil).Handler()
	m.publish(func(s *status.Status) { s.ObservedAt, s.Severity = nil, status.SeverityNone })
	if got := scrape(t, h); strings.Contains(got, "\nmigrator_severity") {
		t.Error("the severity has a sample before the first poll")
	}
	m.publish(func(s *status.Status) {
		s.Severity, s.Problems = status.SeverityCritical, []status.Problem{{ID: status.MigrationBroken, Raised: true}}
		s.Approvals = &status.Approvals{Given: []status.Approval{{By: "ann"}}}
	})
	wantSamples(t, scrape(t, h),
		`migrator_severity{migration="payments",severity="critical"} 1`,
		`migrator_severity{migration="payments",severity="none"} 0`,
		`migrator_condition{condition="migration-broken",migration="payments",severity="critical"} 1`,
		`migrator_approval_pending{migration="payments"} 1`)
}

// withNeighbor adds the migration "odd", which is collected before "payments".
type withNeighbor struct {
	Service
	odd Machine
}

func (w withNeighbor) Names() []string { return []string{"odd", "payments"} }

func (w withNeighbor) Machine(name string) (Machine, bool) {
	if name == "odd" {
		return w.odd, true
	}
	return w.Service.Machine(name)
}

func TestMetrics_IsolateAFailingMigration(t *testing.T) {
	invalid := waiting()
	invalid.publish(func(s *status.Status) { s.Soak = &status.Soak{Phase: "\xff"} })
	duplicate := waiting()
	duplicate.publish(func(s *status.Status) {
		s.Problems = []status.Problem{{ID: status.NodeDown, Raised: true}, {ID: status.NodeDown, Raised: true}}
	})
	for name, tt := range map[string]struct {
		odd  Machine
		want string
	}{
		"status panics":    {(*stub)(nil), `migrator_scrape_error{migration="odd"} 1`},
		"invalid label":    {invalid, `migrator_scrape_error{migration="odd"} 1`},
		"duplicate sample": {duplicate, `migrator_condition{condition="node-down",migration="odd"`},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := New(withNeighbor{one{waiting()}, tt.odd}, Options{Listen: "127.0.0.1:0"})
			if err != nil {
				t.Fatal(err)
			}
			wantSamples(t, scrape(t, s.Handler()), tt.want, `migrator_scrape_error{migration="payments"} 0`, `migrator_journal_seq{migration="payments"}`)
		})
	}
}
