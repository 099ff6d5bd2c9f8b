package httpapi

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/remote/noderead"
	"migrator/internal/server/service"
)

// stub is a machine that answers as told and publishes what it is given.
type stub struct {
	mu   sync.Mutex
	now  status.Status
	subs map[chan struct{}]struct{}
	got  []orchestrate.Command
	do   func(orchestrate.Command) error
}

func (s *stub) Do(_ context.Context, c orchestrate.Command) error {
	s.mu.Lock()
	s.got = append(s.got, c)
	s.mu.Unlock()
	if s.do == nil {
		return nil
	}
	return s.do(c)
}

func (s *stub) Audit(context.Context) gates.Audit {
	return gates.Audit{Compared: []gates.Count{{What: "topics", Number: 2}}, Differences: []string{"topic a is only in ZooKeeper"}}
}

func (s *stub) Status() status.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

func (s *stub) Facts() facts.Snapshot {
	return facts.Snapshot{Files: map[int32]facts.Fact[facts.File]{1: facts.Known(facts.File{Exists: true, SHA256: "ab", Content: []byte(secretFile)}, "file", epoch)}}
}

func (s *stub) PlannedFile(sha string) ([]byte, bool) {
	return []byte("broker.id=2\n"), sha == "c0ffee"
}

func (s *stub) Subscribe() (<-chan struct{}, func()) {
	box := make(chan struct{}, 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.subs == nil {
		s.subs = map[chan struct{}]struct{}{}
	}
	s.subs[box] = struct{}{}
	box <- struct{}{}
	return box, func() { s.mu.Lock(); defer s.mu.Unlock(); delete(s.subs, box) }
}

func (s *stub) publish(change func(*status.Status)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.now)
	s.now.Edition++
	for box := range s.subs {
		select {
		case box <- struct{}{}:
		default:
		}
	}
}

func (s *stub) commands() []orchestrate.Command {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]orchestrate.Command(nil), s.got...)
}

// one is a service of a single migration.
type one struct{ m *stub }

func (o one) Names() []string { return []string{"payments"} }

func (o one) Machine(name string) (Machine, bool) { return o.m, name == "payments" }

func (o one) Journal(string, uint64) ([]journal.Entry, error) {
	return []journal.Entry{{V: 1, Seq: 7, Kind: "bound", Body: []byte(`{"bound":{"cluster_id":"<script>"}}`)}}, nil
}

func (o one) Diagnose(_ context.Context, name string) (diagnosis.Result, bool) {
	_, known := o.Machine(name)
	return diagnosis.Checker{}.Compare(quorum.Judge(quorum.Observation{Controllers: []quorum.Controller{{ID: 1, Voter: true, Reach: quorum.Refused}}}), nil), known
}

func (o one) RecentDiagnosis(string) *quorum.Report { return nil }

func (o one) Log(_ context.Context, _ string, node int32, _ int) ([]noderead.LastLines, error) {
	if node != 2 {
		return nil, &service.LogError{Why: "migration payments has no node 9"}
	}
	return []noderead.LastLines{{Path: "/var/log/kafka/server.log", Lines: []string{"no space left on device"}}}, nil
}

func (o one) Pack(name string) (evidence.Pack, error) {
	return evidence.Pack{Name: name, Plans: []evidence.Plan{{Name: "load", ApprovedBy: "anna"}}}, nil
}

func (o one) Evidence(_ string, w io.Writer) error { _, err := io.WriteString(w, "tar"); return err }

var epoch = time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)

// waiting is a migration whose plan waits for a person.
func waiting() *stub {
	phase, at := cluster.Initial, epoch
	return &stub{now: status.Status{Name: "payments", Edition: 1, Phase: &phase, RunStatus: status.NeedsApproval, Seq: 7, ObservedAt: &at,
		Story:        status.Story{State: status.StoryYourTurn, Act: &status.Act{Verb: "advance"}},
		CommandTable: commands.Table{{Name: commands.Approve, Possible: true, Suggested: true, Label: "Review the plan", Basis: "7"}},
		Gates:        []status.Gate{}, Nodes: []status.Node{}, Plan: &status.Plan{Phase: cluster.Load, Digest: "d1", Approval: true,
			Steps: []status.StepView{{Step: plan.Step{ID: "roll-broker-1", Kind: plan.Roll, Sentence: "restart broker 1", Batch: []int32{1}}, State: "planned"}}}}}
}

// offeringFinalize is waiting with an irreversible plan.
func offeringFinalize() *stub {
	m := waiting()
	m.now.Plan.Phase, m.now.CommandTable[0].Approver = cluster.Finalize, true
	return m
}

func (s *stub) allow(name commands.Name, on string) {
	s.now.CommandTable = append(s.now.CommandTable, commands.Command{Name: name, On: on, Possible: true})
}

func newServer(t *testing.T, m *stub, change func(*Options)) *Server {
	t.Helper()
	o := Options{Listen: "127.0.0.1:0", Now: func() time.Time { return epoch }}
	if change != nil {
		change(&o)
	}
	s, err := New(one{m}, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func withToken(o *Options) { o.Token = config.NewSecret("s3cret") }

// secretFile is the properties file of broker 1.
const secretFile = "sasl.jaas.config=hunter2"

func (o one) Config(name string) (config.Migration, bool) { return config.Migration{Name: name}, true }
