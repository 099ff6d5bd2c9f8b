package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/quorum"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

// readOnlyCalls are the paths and the commands that a running service answers.
var readOnlyCalls = strings.Split("/,/all,/checks,/nodes,/node?id=2,/plan,/journal,/back,/timeline,/report,/readiness,/quorum,/metrics,"+
	"/api/v1/migrations,/api/v1/fleet,/api/v1/fleet/plans,/api/v1/fleet/readiness,/api/v1/fleet/findings.csv,"+
	"API/facts,API/series,API/applications,API/journal,API/evidence,API/report,API/quorum,API/back?to=initial,"+
	"status c0,status c0 --json,status,gate list c0,migration history c0,migration applications c0,migration rehearsal list c0,"+
	"node logs c0 --node 2,advance c0,fleet status,fleet readiness,fleet calendar,fleet review", ",")

// workload is a service whose first cluster, c0, has reached the offer of a plan.
type workload struct {
	clusters, brokers, topics, partitions int
	offer                                 string
	byRack                                bool
}

// BenchmarkEveryCall times each call once, on a status that no earlier call has cached.
func BenchmarkEveryCall(b *testing.B) {
	for name, w := range map[string]workload{
		"3-brokers":         {1, 3, 10, 6, "finalize", false},
		"20000-partitions":  {1, 1000, 2000, 10, "load", false},
		"200000-partitions": {1, 1000, 20_000, 10, "load", false},
		"2000-restarts":     {1, 1000, 4, 997, "finalize", true},
		"100-clusters":      {100, 12, 20, 10, "load", false},
	} {
		b.Run(name, func(b *testing.B) { w.timeCalls(b) })
	}
}

func (w workload) open(b *testing.B) *service.Service {
	sims, file := map[string]*simcluster.Cluster{}, config.File{}
	for i := range w.clusters {
		o := simcluster.Options{Name: fmt.Sprint("c", i), Domain: fmt.Sprint(".c", i), ClusterID: fmt.Sprintf("simulatedTiming%06dA", i),
			Brokers: w.brokers, ByRack: w.byRack, Racks: min(w.brokers, 4), Soak: time.Second, Speed: 50, Seed: 1}
		for t := range w.topics {
			o.Topics = append(o.Topics, simcluster.Topic{Name: fmt.Sprint("topic-", t), Partitions: w.partitions, Replicas: 3, MinISR: 2})
		}
		sims[o.Name] = simcluster.New(o)
		m := sims[o.Name].Migration()
		m.Gates.GoodPolls, m.Gates.DerivesFactAge = 1, true
		file.Migrations = append(file.Migrations, m)
	}
	var svc *service.Service
	svc, err := service.OpenWith(service.Options{File: file, DataDir: b.TempDir(), Log: slog.New(slog.DiscardHandler),
		QuorumHealth: func(name string) quorum.Health { m, _ := svc.Machine(name); return m.QuorumHealth() },
		ServerLog:    func(name string, id int32, most int) []string { return sims[name].ServerLog(id, most) }},
		func(m config.Migration, _ func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := sims[m.Name].Live(following(func(after uint64) ([]journal.Entry, error) { return svc.Journal(m.Name, after) }), blobs)
			b.Cleanup(life.End)
			return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
		})
	if err != nil {
		b.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- svc.Run(b.Context(), nil) }()
	b.Cleanup(func() {
		if err := errors.Join(<-ended, svc.Close()); err != nil {
			b.Error(err)
		}
	})
	return svc
}

// following reads each entry once. The simulator audits every action against the whole journal.
func following(read func(after uint64) ([]journal.Entry, error)) simcluster.RecordFunc {
	var mu sync.Mutex
	var all []journal.Entry
	return func() ([]journal.Entry, error) {
		mu.Lock()
		defer mu.Unlock()
		more, err := read(uint64(len(all)))
		all = append(all, more...)
		return all, err
	}
}

func (w workload) timeCalls(b *testing.B) {
	svc := w.open(b)
	m, _ := svc.Machine("c0")
	news, unsubscribe := m.Subscribe()
	defer unsubscribe()
	for s := m.Status(); s.RunStatus != status.NeedsApproval || s.Plan.Name != w.offer; s = m.Status() {
		if s.Blocked != nil {
			b.Fatal(s.Detail)
		}
		if s.RunStatus == status.NeedsApproval { // a rejected approval is repeated with the next status
			_ = m.Do(b.Context(), orchestrate.Command{Verb: orchestrate.Advance, Actor: "ann", Digest: s.Plan.Digest})
		}
		<-news
	}
	server, err := httpapi.New(httpapi.Of(svc), httpapi.Options{Listen: "127.0.0.1:0"})
	if err != nil {
		b.Fatal(err)
	}
	web := httptest.NewServer(server.Handler())
	defer web.Close()
	b.Setenv("MIGRATOR_SERVER", web.URL)

	type result struct {
		line string
		took time.Duration
	}
	var results []result
	for _, call := range readOnlyCalls {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		begun := time.Now()
		outcome, size := perform(b, web.URL, call)
		took := time.Since(begun)
		runtime.ReadMemStats(&after)
		results = append(results, result{fmt.Sprintf("%6d ms %5d MiB allocated %6d kB  %s: %s",
			took.Milliseconds(), (after.TotalAlloc-before.TotalAlloc)>>20, size/1000, call, outcome), took})
	}
	slices.SortFunc(results, func(a, b result) int { return cmp.Compare(b.took, a.took) })
	for _, r := range results {
		fmt.Fprintln(b.Output(), r.line)
	}
	b.ReportMetric(results[0].took.Seconds(), "slowest-s")
}

func perform(b *testing.B, url, call string) (outcome string, size int64) {
	path := strings.Replace(call, "API", "/api/v1/migrations/c0", 1)
	if !strings.HasPrefix(path, "/") {
		var out bytes.Buffer
		root := newRootCommand()
		root.SetArgs(strings.Fields(call))
		root.SetIn(strings.NewReader(""))
		root.SetOut(&out)
		root.SetErr(&out)
		return fmt.Sprintf("%.70v", root.ExecuteContext(b.Context())), int64(out.Len())
	}
	resp, err := http.Get(url + path)
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	if size, err = io.Copy(io.Discard, resp.Body); err != nil {
		b.Fatal(err)
	}
	return resp.Status, size
}
