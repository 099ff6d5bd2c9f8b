package rehearse

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/churn"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/noderead"
	"migrator/internal/zkread/double"
)

// Seen is what is there after the migration, looked at from outside.
type Seen struct {
	Took     time.Duration // the whole rehearsal, cluster start included
	Pack     evidence.Pack // what the journal says
	Nodes    []Node        // brokers, then controllers
	Alone    Alone
	Witness  canary.Verification // of our own client, which ran from before the first step until after the last
	Stats    canary.Stats        // of the same
	Churn    *churn.Result       // nil without --churn
	Remedied []int32             // nodes, once for each restart that repaired a Kafka fault
	Detour   *detour             // nil: straight forward
	Double   *double.Double      // nil: of no other cluster
	Journey  *Journey            // nil: a migration alone
	Found    []findings.Finding  // by preflight, of a double
}

// Node is one node as the lab and its own logs show it.
type Node struct {
	ID      int32
	Role    cluster.Role
	Starts  int                    // processes made for it, the first included
	Running bool                   //
	KRaft   bool                   // its last "started" line is that of a KRaft node
	Version string                 // of Kafka, as it logged last
	State   cluster.MigrationState // the last one a controller logged; empty: none
}

// Alone is what our own client got through after ZooKeeper was stopped.
type Alone struct {
	Records, Writes uint64 // acknowledged records, accepted metadata writes
	Why             string // what kept it from more
}

const (
	aloneLimit   = 30 * time.Second
	aloneRecords = 50 // about a second of the workload: every topic and partition
	aloneWrites  = 2
	verifyLimit  = 2 * time.Minute
)

// look gathers what the promises are judged by. ZooKeeper is stopped on the
// way: what a cluster without it serves needs no further proof. keep starts it
// again, for who goes on looking at the page.
func (s *stage) look(ctx context.Context, keep bool) (Seen, error) {
	var seen Seen
	entries, err := s.client.Journal(ctx, Name, 0)
	if err != nil {
		return seen, err
	}
	if seen.Pack, err = evidence.Build(entries, s.cfg); err != nil {
		return seen, err
	}
	for _, id := range s.cluster.BrokerIDs() {
		seen.Nodes = append(seen.Nodes, Node{ID: id, Role: cluster.Broker})
	}
	for _, id := range s.cluster.ControllerIDs() {
		seen.Nodes = append(seen.Nodes, Node{ID: id, Role: cluster.Controller})
	}
	if seen.Journey, err = s.inspectUpgrade(ctx); err != nil {
		return seen, err
	}
	if seen.Alone, err = s.withoutZooKeeper(ctx, keep); err != nil {
		return seen, err
	}
	for i := range seen.Nodes {
		if err := s.lookAt(ctx, &seen.Nodes[i]); err != nil {
			return seen, err
		}
	}
	limited, cancel := context.WithTimeout(ctx, verifyLimit)
	defer cancel()
	if err := s.witness.Stop(limited); err != nil {
		return seen, err
	}
	seen.Stats = s.witness.Stats()
	seen.Witness, err = s.witness.Verify(limited)
	return seen, err
}

// withoutZooKeeper stops every ZooKeeper server and lets the workload go on for
// a while.
func (s *stage) withoutZooKeeper(ctx context.Context, keep bool) (Alone, error) {
	for _, name := range s.cluster.ZooKeeperNames() {
		if err := s.cluster.Stop(ctx, name); err != nil {
			return Alone{}, err
		}
	}
	alone := s.watchAlone(ctx)
	if !keep {
		return alone, ctx.Err()
	}
	for _, name := range s.cluster.ZooKeeperNames() {
		if err := s.cluster.Start(ctx, name); err != nil {
			return alone, err
		}
	}
	return alone, ctx.Err()
}

func (s *stage) watchAlone(ctx context.Context) Alone {
	before := s.witness.Stats()
	now := before
	var a Alone
	for range sleep.PollFor(ctx, 100*time.Millisecond, aloneLimit) {
		now = s.witness.Stats()
		a = Alone{Records: now.Acked - before.Acked, Writes: now.MetadataAccepted - before.MetadataAccepted}
		probed := len(now.ProbeStates) == 0 || now.Transactions > before.Transactions && now.OffsetCommits > before.OffsetCommits
		if a.Records >= aloneRecords && a.Writes >= aloneWrites && probed {
			return a
		}
	}
	a.Why = fmt.Sprintf("no further progress within %s; last error: %s", aloneLimit, cmp.Or(now.LastError, "none"))
	if err := ctx.Err(); err != nil {
		a.Why = err.Error()
	}
	return a
}

// lookAt asks the lab, not the service, what became of a node.
func (s *stage) lookAt(ctx context.Context, n *Node) error {
	var err error
	if n.Starts, err = s.cluster.Starts(n.ID); err != nil {
		return err
	}
	if n.Running, err = s.cluster.Running(ctx, strconv.Itoa(int(n.ID))); err != nil {
		return err
	}
	if err := readLog(s.cluster.LogPath(n.ID, "server.log"), n.see); err != nil {
		return err
	}
	if n.Role == cluster.Broker {
		return nil
	}
	return readLog(s.cluster.LogPath(n.ID, "controller.log"), n.see)
}

// see takes one log line; the last of each kind counts, since a node that
// starts again repeats old changes of state while it replays its log.
func (n *Node) see(line []byte) {
	e, ok := noderead.Parse(line)
	if !ok {
		return
	}
	switch e.Kind {
	case noderead.StartedKRaft:
		n.KRaft = true
	case noderead.StartedZK:
		n.KRaft = false
	case noderead.Version:
		n.Version = e.Fields["version"]
	case noderead.StateChanged:
		n.State = cluster.MigrationState(e.Fields["to"])
	default:
	}
}

// readLog shows the first part of each line: with 10,000 partitions Kafka writes
// lines of two megabytes ("fails to send request").
func readLog(path string, see func([]byte)) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("read a node's server log: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	lines := bufio.NewReaderSize(f, 64<<10)
	for rest := false; ; {
		part, err := lines.ReadSlice('\n')
		if !rest && len(part) > 0 {
			see(part)
		}
		rest = errors.Is(err, bufio.ErrBufferFull)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !rest:
			return fmt.Errorf("read %s: %w", path, err)
		}
	}
}
