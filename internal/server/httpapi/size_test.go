package httpapi

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// largeClusterInput returns the status input during a rolling restart of 1,000 brokers.
func largeClusterInput() status.Input {
	const brokers, partitions = 1000, 200_000
	markRunning := func(s *facts.Snapshot, n cluster.Node) {
		s.Running[n.ID] = facts.Known(true, "process", epoch)
		s.API[n.ID] = facts.Known(facts.API{UpdateMetadata: true, ZkMigrationReady: true}, "broker", epoch)
	}
	snap := facts.Snapshot{Begun: epoch, Running: map[int32]facts.Fact[bool]{}, API: map[int32]facts.Fact[facts.API]{}}
	m := config.Migration{Name: "payments", Approve: cluster.Phases()}
	p := plan.Plan{Phase: cluster.Hybrid, Digest: "d1"}
	var registered []facts.Registration
	for id := int32(1); id <= brokers; id++ {
		n := cluster.Node{ID: id, Role: cluster.Broker, Host: fmt.Sprintf("kafka-%d.example.org", id), Rack: fmt.Sprintf("r%d", id%4)}
		m.Nodes = append(m.Nodes, config.Node{Node: n})
		registered = append(registered, facts.Registration{ID: id})
		markRunning(&snap, n)
		p.Steps = append(p.Steps, plan.Step{ID: fmt.Sprintf("roll-broker-%d", id), Kind: plan.Roll, Batch: []int32{id}, Mode: cluster.KRaft, Sentence: fmt.Sprintf("restart broker %d in KRaft mode", id),
			Actions: []plan.Action{{ID: fmt.Sprintf("stop-%d", id)}, {ID: fmt.Sprintf("write-%d", id)}, {ID: fmt.Sprintf("start-%d", id)}},
			Diffs:   []plan.Diff{{Node: id, Path: "/etc/kafka/server.properties", Unified: strings.Repeat(fmt.Sprintf("+log.dirs=/data/%d\n", id), 20)}}})
	}
	parts := make([]facts.Partition, partitions)
	for i := range parts {
		ids := []int32{int32(i%brokers) + 1, int32((i+1)%brokers) + 1, int32((i+2)%brokers) + 1}
		parts[i] = facts.Partition{Topic: "orders", Partition: int32(i), Replicas: ids, ISR: ids}
	}
	snap.Registered = facts.Known(registered, "zookeeper", epoch)
	snap.Metadata = facts.Known(facts.Metadata{Partitions: parts}, "broker", epoch)
	state := record.New()
	state.Phase, state.PhaseAt, state.ClusterID = cluster.Load, epoch, "abc"
	state.Run = &record.Run{Plan: p, Approved: epoch, Open: "roll-broker-1", OpenedAt: epoch, Done: map[string]time.Time{}, OpenedAtOf: map[string]time.Time{}, Actions: map[string]record.ActionState{}}
	return status.Input{Name: m.Name, Config: m, State: state, Situation: phases.Situation{Snapshot: snap}, Seen: true, Now: epoch,
		Decision: phases.Decision{Verb: phases.Wait, Why: "broker 1 starts"}}
}

// uncachedStub disables the response cache by reporting edition 0.
type uncachedStub struct{ *stub }

func (a uncachedStub) Status() status.Status {
	s := a.stub.Status()
	s.Edition = 0
	return s
}

type machineService struct {
	one
	machine Machine
}

func (s machineService) Machine(name string) (Machine, bool) { return s.machine, name == "payments" }

// tab simulates a browser tab that fetches its page after each status event.
type tab struct {
	url    string
	client *http.Client
	events *bufio.Reader
}

func openTab(b *testing.B, ctx context.Context, url, stream string) tab {
	b.Helper()
	t := tab{url: url, client: &http.Client{Transport: &http.Transport{DisableCompression: true}}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+stream, nil)
	if err != nil {
		b.Fatal(err)
	}
	resp, err := t.client.Do(r)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { resp.Body.Close() })
	t.events = bufio.NewReaderSize(resp.Body, 64<<10)
	return t
}

// readEvent reads up to the end of the next event.
func (t tab) readEvent() error {
	for {
		line, err := t.events.ReadSlice('\n')
		if err == nil && len(line) == 1 {
			return nil
		}
		if err != nil && err != bufio.ErrBufferFull {
			return err
		}
	}
}

func (t tab) fetch(path string) (int64, error) {
	r, err := http.NewRequest(http.MethodGet, t.url+path, nil)
	if err != nil {
		return 0, err
	}
	r.Header.Set("Accept-Encoding", "gzip")
	resp, err := t.client.Do(r)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	return io.Copy(io.Discard, resp.Body)
}

// timeTabs calls do for all tabs concurrently and returns the latency of each.
func timeTabs(b *testing.B, tabs []tab, do func(tab) error) []time.Duration {
	b.Helper()
	latencies, start := make([]time.Duration, len(tabs)), time.Now()
	var wg sync.WaitGroup
	for i, t := range tabs {
		wg.Go(func() {
			if err := do(t); err != nil {
				b.Error(err)
			}
			latencies[i] = time.Since(start)
		})
	}
	wg.Wait()
	return latencies
}

func p99(all []time.Duration) float64 {
	slices.Sort(all)
	return float64(all[len(all)*99/100].Microseconds()) / 1000
}

// BenchmarkTwoHundredPages measures 200 browsers that watch a cluster of 1,000 brokers. Each
// browser fetches its page after every status event.
func BenchmarkTwoHundredPages(b *testing.B) {
	in := largeClusterInput()
	for _, variant := range []struct {
		name, stream string
		machine      func(*stub) Machine
	}{
		{"uncached", "/api/v1/events", func(m *stub) Machine { return uncachedStub{m} }},
		{"cached", "/api/v1/events?of=news", func(m *stub) Machine { return m }},
	} {
		b.Run(variant.name, func(b *testing.B) {
			m := &stub{now: status.Build(in)}
			m.now.Edition = 1
			srv, err := New(machineService{one{m}, variant.machine(m)}, Options{Listen: "127.0.0.1:0"})
			if err != nil {
				b.Fatal(err)
			}
			web := httptest.NewServer(srv.Handler())
			ctx, cancel := context.WithCancel(b.Context())
			defer web.Close()
			defer cancel()
			tabs := make([]tab, 200)
			for i := range tabs {
				tabs[i] = openTab(b, ctx, web.URL, variant.stream)
			}
			timeTabs(b, tabs, tab.readEvent)
			var buildTimes, eventTimes, pageTimes []time.Duration
			var size int64
			for b.Loop() {
				m.publish(func(now *status.Status) {
					edition := now.Edition
					start := time.Now()
					*now = status.Build(in)
					buildTimes = append(buildTimes, time.Since(start))
					now.Edition = edition
				})
				eventTimes = append(eventTimes, timeTabs(b, tabs, tab.readEvent)...)
				pageTimes = append(pageTimes, timeTabs(b, tabs, func(t tab) error { _, err := t.fetch("/"); return err })...)
				if size, err = tabs[0].fetch("/"); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(p99(buildTimes), "build-p99-ms")
			b.ReportMetric(p99(eventTimes), "event-p99-ms")
			b.ReportMetric(p99(pageTimes), "page-p99-ms")
			b.ReportMetric(float64(size), "page-B")
		})
	}
}
