package httpapi

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"migrator/internal/history/series"
)

// Series returns two samples in which the metadata write latency is unknown.
func (s *stub) Series() series.Curves {
	var r series.Recorder
	r.See(series.Sample{At: epoch, Values: series.Values{series.Write: 4.5}, Marks: []series.Mark{{At: epoch, Kind: series.Started}}})
	r.See(series.Sample{At: epoch.Add(time.Second), Values: series.Values{series.Write: 812}})
	return r.Curves(series.Values{series.Write: 15_000})
}

// Scripts depend on these field names.
func TestSeries_JSONFormat(t *testing.T) {
	w := get(newServer(t, waiting(), nil), "/api/v1/migrations/payments/series")
	const want = `{"name":"payments","from":"2027-01-02T03:04:05Z","until":"2027-01-02T03:04:06Z","step_seconds":1,"times":["2027-01-02T03:04:05Z","2027-01-02T03:04:06Z"],` +
		`"series":[{"name":"write_ms","limit":15000,"worst":{"at":"2027-01-02T03:04:06Z","value":812},"values":[4.5,812]},` +
		`{"name":"metadata_write_ms","limit":null,"worst":null,"values":[null,null]},{"name":"zookeeper_behind","limit":null,"worst":null,"values":[null,null]},` +
		`{"name":"out_of_sync","limit":null,"worst":null,"values":[null,null]},{"name":"soak_stopped","limit":null,"worst":null,"values":[null,null]},` +
		`{"name":"differences","limit":null,"worst":null,"values":[null,null]}],"marks":[{"at":"2027-01-02T03:04:05Z","kind":"service","node":null,"count":1}]}`
	if got := strings.TrimSpace(w.Body.String()); w.Code != http.StatusOK || got != want || !json.Valid(w.Body.Bytes()) {
		t.Errorf("HTTP %d\n got %s\nwant %s", w.Code, got, want)
	}
	if w := get(newServer(t, waiting(), nil), "/api/v1/migrations/nobody/series"); w.Code != http.StatusNotFound {
		t.Errorf("unknown migration: HTTP %d", w.Code)
	}
}

func TestSoakPage_SelectsMigration(t *testing.T) {
	for path, row := range map[string]struct {
		code int
		want string
	}{
		"/timeline?name=payments": {http.StatusOK, "Maximum 812 ms"},
		"/timeline":               {http.StatusOK, "<h1>Timeline</h1>"}, // defaults to the first migration, like every page
		"/timeline?name=nobody":   {http.StatusNotFound, "nobody"},
	} {
		if w := get(newServer(t, waiting(), nil), path); w.Code != row.code || !strings.Contains(w.Body.String(), row.want) {
			t.Errorf("%s: HTTP %d, want %d and %q:\n%s", path, w.Code, row.code, row.want, w.Body)
		}
	}
}
