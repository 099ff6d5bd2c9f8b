package steps

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// quorumOf is a quorum of the voters 1 to n, of which some respond. The leader is 0 if there is none.
func quorumOf(n, leader int32, up ...int32) quorum.Observation {
	o := quorum.Observation{Moves: leader != 0}
	answer := facts.Quorum{IsLeader: true, Leader: leader, Epoch: 17, HighWatermark: 100, HasHighWatermark: true}
	for id := int32(1); id <= n; id++ {
		c := quorum.Controller{ID: id, Voter: true, Reach: quorum.Refused}
		if slices.Contains(up, id) {
			c.Reach = quorum.Answers
		}
		o.Controllers, answer.Voters = append(o.Controllers, c), append(answer.Voters, facts.Replica{ID: id, LogEndOffset: 100})
	}
	if leader != 0 {
		o.Controllers[leader-1].Answer = answer
	}
	return o
}

// runningCluster has the controllers 1 to 5 and the broker 9. A node runs while the file "alive" exists.
func runningCluster(t *testing.T, o quorum.Observation, p recovery.Plan) *Runner {
	t.Helper()
	p.Places, p.Epoch = map[int32]recovery.Place{}, 17
	q := &Runner{Label: "test", Plan: p, Waits: func(string) {}, Cluster: config.Migration{Gates: config.Gates{StepTimeout: 2 * time.Second}},
		Blob: func(string) ([]byte, error) { return []byte("new"), nil }, observer: func(config.Migration) quorum.Observation { return o }}
	for _, id := range []int32{1, 2, 3, 4, 5, 9} {
		dir := t.TempDir()
		alive := filepath.Join(dir, "alive")
		n := config.Node{Node: cluster.Node{ID: id, Role: cluster.Controller}, Properties: filepath.Join(dir, "properties"),
			Access:   config.Access{Kind: config.Wrapper, Argv: []string{"env"}},
			Commands: config.Commands{Running: []string{"test", "-e", alive}, Stop: []string{"rm", alive}, Start: []string{"touch", alive}}}
		if id == 9 {
			n.Role = cluster.Broker
		}
		kraftlogtest.Log{}.Elect(1).Topic("orders").Write(t, dir, id, 17)
		if err := errors.Join(os.WriteFile(alive, nil, 0o600), os.WriteFile(n.Properties, []byte("old"), 0o600)); err != nil {
			t.Fatal(err)
		}
		q.Cluster.Nodes = append(q.Cluster.Nodes, n)
		q.Plan.Places[id] = recovery.Place{Bound: recovery.Bound(n), Dirs: []string{dir}, Keep: t.TempDir()}
	}
	return q
}

func nodeFile(q *Runner, id int32, name string) string {
	return filepath.Join(q.Plan.Places[id].Dirs[0], name)
}

func nodeHas(q *Runner, id int32, name string) bool {
	_, err := os.Stat(nodeFile(q, id, name))
	return err == nil
}

// closingListener accepts connections and closes them. The channel reports the first one.
func closingListener(t *testing.T) (string, <-chan struct{}) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	contacted := make(chan struct{}, 1)
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			select {
			case contacted <- struct{}{}:
			default:
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String(), contacted
}

func TestQuorumStop_ChecksTheCurrentQuorum(t *testing.T) {
	step := func(kind recovery.Kind, id int32) recovery.Step {
		return recovery.Step{Kind: kind, Node: id, Before: remote.Sum([]byte("old")), After: remote.Sum([]byte("new"))}
	}
	planOf := func(verb string, steps ...recovery.Step) recovery.Plan {
		return recovery.Plan{Verb: verb, Steps: steps}
	}
	forced := planOf(recovery.VerbRecover, step(recovery.Stop, 1), step(recovery.Backup, 1), step(recovery.Start, 1), step(recovery.Stop, 1))
	abort := planOf(recovery.VerbRecover, step(recovery.Restore, 1))
	joining := planOf(recovery.VerbReplace, step(recovery.SetAside, 3))
	joint := planOf(recovery.VerbReplace, step(recovery.Stop, 1), step(recovery.Stop, 2), step(recovery.Stop, 3), step(recovery.Stop, 4), step(recovery.Start, 5))
	rolling := planOf(recovery.VerbReturn, recovery.Step{Kind: recovery.Await, Voters: []int32{1, 2, 3}}, step(recovery.Configure, 1))
	partitioned := quorumOf(3, 0, 1)
	partitioned.Witnesses = []int32{9}
	for name, tt := range map[string]struct {
		plan  recovery.Plan
		index int
		now   quorum.Observation
		edit  func(*testing.T, *Runner)
		err   string
		runs  bool
	}{
		"recover, no leader":            {plan: forced, now: quorumOf(3, 0, 1)},
		"recover, healed":               {plan: forced, now: quorumOf(3, 2, 1, 2), err: "has become the leader", runs: true},
		"recover, healed before backup": {plan: forced, index: 1, now: quorumOf(3, 1, 1, 2), err: "has become the leader", runs: true},
		"recover, healed out of reach":  {plan: forced, now: partitioned, err: "receives new metadata", runs: true},
		"recover, the seed relists":     {plan: forced, index: 3, now: quorumOf(1, 1, 1)},
		"recover, a lost node is back": {plan: forced, now: quorumOf(3, 0, 1), err: "address of a lost controller", runs: true,
			edit: func(t *testing.T, q *Runner) {
				address, _ := closingListener(t)
				q.Plan.Off, q.lostNodesChecked = []string{address}, true
			}},
		"abort, no leader":            {plan: abort, now: quorumOf(1, 0, 1)},
		"abort, the seed leads":       {plan: abort, now: quorumOf(1, 1, 1), err: "Nothing was restored", runs: true},
		"joiner, still failed":        {plan: joining, now: quorumOf(3, 1, 1, 2)},
		"joiner, healthy again":       {plan: joining, now: quorumOf(3, 1, 1, 3), err: "healthy voter again", runs: true},
		"joint, all follow":           {plan: joint, now: quorumOf(5, 2, 1, 2, 3, 4)},
		"joint, another has failed":   {plan: joint, now: quorumOf(5, 2, 1, 2, 3), err: "controller 4 has failed", runs: true},
		"joint, second of four":       {plan: joint, index: 1, now: quorumOf(5, 2, 2, 3, 4)},
		"joint, the outage has begun": {plan: joint, index: 2, now: quorumOf(5, 0, 3)},
		"joint, a host is unreachable": {plan: joint, now: quorumOf(5, 2, 1, 2, 3, 4), err: "controller 5", runs: true,
			edit: func(_ *testing.T, q *Runner) {
				q.Cluster.Nodes[4].Commands.Running = []string{"sh", "-c", "exit 9"}
			}},
		"rolling, all follow":         {plan: rolling, index: 1, now: quorumOf(3, 2, 1, 2, 3)},
		"rolling, another has failed": {plan: rolling, index: 1, now: quorumOf(3, 2, 1, 2), err: "controller 3 has failed", runs: true},
		"rolling, already restarted": {plan: rolling, index: 1, now: quorumOf(3, 2, 1, 2, 3), runs: true, edit: func(t *testing.T, q *Runner) {
			if err := os.WriteFile(nodeFile(q, 1, "properties"), []byte("new"), 0o600); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := runningCluster(t, tt.now, tt.plan)
			if q.Index = tt.index; tt.edit != nil {
				tt.edit(t, q)
			}
			// A check that fails is repeated until the timeout. Counting polls ends that at any machine speed.
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var polls atomic.Int32
			q.Cluster.Gates.StepTimeout = time.Minute
			q.observer = func(config.Migration) quorum.Observation {
				if polls.Add(1) > 3 && tt.err != "" {
					cancel()
				}
				return tt.now
			}
			step := q.Plan.Steps[q.Index]
			_, err := q.Do(ctx, step)
			if runs := nodeHas(q, step.Node, "alive"); runs != tt.runs || (err == nil) != (tt.err == "") || err != nil && !strings.Contains(err.Error(), tt.err) {
				t.Errorf("running %t, error %v; want %t, %q", runs, err, tt.runs, tt.err)
			}
		})
	}
}

func TestQuorumSetAside_KeepsTheLogAfterAnotherFailure(t *testing.T) {
	t.Parallel()
	step := recovery.Step{Kind: recovery.SetAside, Node: 3}
	q := runningCluster(t, quorumOf(3, 0, 1), recovery.Plan{Verb: recovery.VerbReplace, Steps: []recovery.Step{step}})
	if err := os.Remove(nodeFile(q, 3, "alive")); err != nil {
		t.Fatal(err)
	}
	if _, err := q.Do(t.Context(), step); err == nil || !nodeHas(q, 3, metadir.Meta) || !nodeHas(q, 3, kraftlog.Folder) {
		t.Errorf("the only voter that could restore the majority can no longer start: %v", err)
	}
}

func TestQuorumForce_WaitsWhileBrokersReceiveMetadata(t *testing.T) {
	t.Parallel()
	log := kraftlogtest.Log{}.Elect(1).Topic("orders")
	q := newRecoveryFixture(t, log, log)
	q.Cluster.Gates.StepTimeout = 2 * time.Second
	q.observer = func(config.Migration) quorum.Observation { return quorum.Observation{Witnesses: []int32{9}} }
	q.Index = slices.IndexFunc(q.Plan.Steps, func(s recovery.Step) bool { return s.Kind == recovery.Force })
	if _, err := q.Do(t.Context(), q.Plan.Steps[q.Index]); err == nil || !strings.Contains(err.Error(), "receives new metadata") {
		t.Errorf("got %v", err)
	}
}

func TestQuorumRequests_AreNotSentOnOldChecks(t *testing.T) {
	remove := recovery.Step{Kind: recovery.Remove, Node: 3, Directory: kraftlog.Voter{Directory: [16]byte{1}}.DirectoryID()}
	upgrade := recovery.Step{Kind: recovery.Upgrade, Node: 1}
	for name, tt := range map[string]struct {
		step recovery.Step
		up   []int32
		sent bool
	}{
		"remove a failed voter":       {remove, []int32{1, 2}, true},
		"remove a voter that is back": {remove, []int32{1, 3}, false},
		"upgrade a healthy quorum":    {upgrade, []int32{1, 2, 3}, true},
		"upgrade after a failure":     {upgrade, []int32{1, 2}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address, contacted := closingListener(t)
			o := quorumOf(3, 1, tt.up...)
			o.Controllers[0].Address = address
			q := runningCluster(t, o, recovery.Plan{Verb: recovery.VerbReturn, Steps: []recovery.Step{tt.step}})
			q.Cluster.Kafka.Bootstrap = []string{address}
			if _, err := q.Do(t.Context(), tt.step); (len(contacted) > 0) != tt.sent {
				t.Errorf("sent %t, want %t: %v", !tt.sent, tt.sent, err)
			}
		})
	}
}

func TestQuorumFork_HealthyBrokerIsNotStoppedUnchecked(t *testing.T) {
	for _, kind := range []recovery.Kind{recovery.RestartFork, recovery.SetForkAside} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			step := recovery.Step{Kind: kind, Node: 9}
			q := runningCluster(t, quorumOf(3, 1, 1, 2, 3), recovery.Plan{Verb: recovery.VerbReturn, Steps: []recovery.Step{step}})
			q.Cluster.Nodes[5].Commands.Start = []string{"false"} // so that a stop stays visible
			address, _ := closingListener(t)                      // so the ISR is unknown
			q.Cluster.Kafka.Bootstrap = []string{address}
			if _, err := q.Do(t.Context(), step); err == nil || !nodeHas(q, 9, "alive") {
				t.Errorf("the broker was stopped: %v", err)
			}
		})
	}
}
