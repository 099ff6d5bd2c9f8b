package client

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"migrator/internal/base/buildinfo"
)

func TestClient_WarnsOnceOfAnotherRelease(t *testing.T) {
	own := buildinfo.Current().Release
	for name, tt := range map[string]struct {
		header, body string
		code         int
		want         string // empty: no warning
	}{
		"same release":  {own, "{}", http.StatusOK, ""},
		"later release": {"99.0.0", "{}", http.StatusOK, "runs 99.0.0."},
		"no header":     {"", "{}", http.StatusOK, "runs 1.2.0 or earlier."},
		"refusal":       {"99.0.0", `{"code":"usage","exit":2}`, http.StatusBadRequest, "runs 99.0.0."},
		"proxy error":   {"", "<h1>nginx</h1>", http.StatusBadGateway, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := serve(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set(releaseHeader, tt.header)
				w.WriteHeader(tt.code)
				fmt.Fprint(w, tt.body)
			})
			var warnings strings.Builder
			c.WarnTo(&warnings)
			for range 2 {
				if _, err := c.Status(t.Context(), "payments"); (err == nil) != (tt.code == http.StatusOK) {
					t.Fatalf("HTTP %d returned %v", tt.code, err)
				}
			}
			got := warnings.String()
			namesBoth := strings.Count(got, "this CLI is migrator "+own) == 1 && strings.Contains(got, tt.want)
			if silent := tt.want == ""; silent != (got == "") || !silent && !namesBoth {
				t.Errorf("warnings = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestClient_NamesAMissingRouteAndTheRelease(t *testing.T) {
	c := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"title":"Not Found","status":404,"detail":"Not Found","code":"http","exit":1}`)
	})
	err := c.Withdraw(t.Context(), "payments", Command{})
	want := "(migrator 1.2.0 or earlier) has no route POST /api/v1/migrations/payments/withdraw"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want %q", err, want)
	}
}
