package monitoring

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"migrator/test/monitoring/promtest"
)

func TestPrometheusGate_FailsClosed(t *testing.T) {
	if testing.Short() {
		t.Skip("starts Prometheus")
	}
	t.Parallel()
	serve := func(handler http.HandlerFunc) *httptest.Server {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server
	}
	exporter := serve(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		_, _ = io.WriteString(w, `lag{group="audit => 0 @[1]\n"} 9`+"\n"+`lag{group="billing"} 500`+"\n")
	})
	denying := serve(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
	hanging := serve(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	})
	prom := promtest.Start(t, promtest.Options{Target: exporter.URL})
	check := func(url, checks string, exit int, output string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "../../docs/examples/prometheus-gate", append([]string{url}, strings.Fields(checks)...)...)
		cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(promtoolPath(t))+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != exit || !strings.Contains(string(out), output) || strings.Contains(string(out), "hunter2") {
			t.Errorf("%s: got %v and %q, want exit code %d and %q", checks, err, out, exit, output)
		}
	}

	check(prom.URL, `lag < 1000 lag <= 500 lag >= 9 -lag > -1e3 lag != 10 scalar(up{job="migrator"}) == 1`, 0, "pass")
	check(prom.URL, "lag < 500", 1, `group="billing"`)
	check(prom.URL, "up == 1 lag > 9", 1, "=> 9, but the gate requires lag > 9")
	check(prom.URL, "lag == 9 up == 1", 1, "=> 500")
	check(prom.URL, "misspelled < 1", 2, "no data for misspelled")
	check(prom.URL, "lag*0/0 != 1", 2, "NaN")
	check(prom.URL, "lag/0 > 1", 2, "+Inf")
	check(prom.URL, "lag[1m] < 1000", 2, "did not return a finite number")
	check(prom.URL, "sum( < 1", 2, "parse error")
	check(prom.URL, "lag =< 1000", 2, "invalid comparison")
	check(prom.URL, "lag > 1k", 2, "invalid comparison")
	check(prom.URL, "lag<1000", 2, "usage")
	check(denying.URL, "lag < 1000", 2, "401")
	check(exporter.URL, "lag < 1000", 2, "cannot query Prometheus") // HTTP 200, like a login page
	check(hanging.URL, "lag < 1000", 2, "no response")

	exporter.Close()
	check(strings.Replace(exporter.URL, "//", "//user:hunter2@", 1), "lag < 1000", 2, "connection refused")
	prom.Wait("up == 0", limit)
	check(prom.URL, "lag < 1000", 2, "no data")
}
