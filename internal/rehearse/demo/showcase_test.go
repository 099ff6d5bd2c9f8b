package demo

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/report"
	"migrator/internal/server/httpapi"
)

var record = flag.Bool("record", false, "rewrite showcase.json.gz")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestShowcase_Record(t *testing.T) {
	if !*record {
		t.Skip("runs in `go generate`")
	}
	playScripts(t, Options{}, []script{showcase}, func(t *testing.T, d *Demo) {
		c := d.cluster(finished)
		for _, next := range []string{"load", "hybrid", "dual-write", "finalize", theEnd} {
			time.Sleep(4 * time.Minute) // an operator reads the plan
			must(t, c.approveUntil(t.Context(), func(s status.Status) bool {
				return s.RunStatus == status.Finished || s.Plan != nil && s.Plan.Name == next
			}))
		}
		entries, err := d.Service.Journal(finished, 0)
		must(t, err)
		series, err := c.machine.Series().Encode()
		must(t, err)
		r := recording{Entries: entries, Series: series}
		blobs, err := os.ReadDir(filepath.Join(d.Service.DataDir(), "blobs"))
		must(t, err)
		for _, file := range blobs {
			blob, err := d.Service.Blob(file.Name())
			must(t, err)
			r.Blobs = append(r.Blobs, string(blob))
		}
		var out bytes.Buffer
		zipped := gzip.NewWriter(&out)
		must(t, errors.Join(json.NewEncoder(zipped).Encode(r), zipped.Close()))
		must(t, os.WriteFile("showcase.json.gz", out.Bytes(), 0o644))
	})
}

func TestShowcase_IsHealthyAndHasAGreenReport(t *testing.T) {
	playScripts(t, Options{}, lineup(Options{Clusters: 4})[3:], func(t *testing.T, d *Demo) {
		time.Sleep(3 * time.Minute)
		s := d.cluster(finished).machine.Status()
		if s.RunStatus != status.Finished || len(s.Problems)+len(s.Reminders()) > 0 {
			t.Errorf("%s: %+v %v", s.RunStatus, s.Problems, s.Reminders())
		}
		for _, n := range s.Nodes {
			if health := s.HealthOf(n); health.State < status.NodeLeading {
				t.Errorf("node %d: %s", n.ID, health.Text)
			}
		}
		served := httpapi.Of(d.Service)
		must(t, served.Evidence(finished, io.Discard))
		pack, err := served.Pack(finished)
		must(t, err)
		page, err := report.Render(pack)
		must(t, err)
		for _, want := range []string{"r-result r-good", ">Simulated<"} {
			if !strings.Contains(string(page), want) {
				t.Errorf("the report has no %q", want)
			}
		}
		waits := map[float64]bool{}
		for _, w := range pack.ProduceWaits {
			if w.From.After(*pack.Started) && w.From.Before(*pack.Finished) {
				waits[w.MS] = true
			}
		}
		if len(waits) < 100 || pack.Soak.ElapsedSeconds < showcase.soak.Seconds() {
			t.Errorf("%d distinct produce waits, and a soak of %.0f s", len(waits), pack.Soak.ElapsedSeconds)
		}
	})
}
