package execute

import (
	"context"
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/zkread"
)

// killedBrokerHost is a host whose broker was killed during shutdown.
type killedBrokerHost struct{ *host }

func (killedBrokerHost) ReadFile(context.Context, string) ([]byte, error) {
	return []byte("zookeeper.session.timeout.ms=6000\n"), nil
}

// A container runtime kills a stopping broker after ten seconds. A process that starts immediately
// afterward would find the old registration in ZooKeeper and exit.
func TestStart_WaitsForOldSessionToExpire(t *testing.T) {
	s := server(t)
	s.PutEphemeral("/brokers/ids/7", []byte("{}"))
	h := &host{}
	e := h.on()
	e.m.Nodes[0].Role = cluster.Broker
	e.nodes[7] = killedBrokerHost{h}
	var err error
	if e.zk, err = zkread.Open(s.Addr(), 5*time.Second, zkread.Login{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.zk.Close)
	var reports []string
	report := func(p Progress) {
		text := p.Text
		reports = append(reports, text)
		if text != "" {
			if slices.Contains(h.heard, "start") {
				t.Error("the broker was started before its old session expired")
			}
			s.Delete("/brokers/ids/7")
		}
	}
	do := task(plan.Start, "start")
	do.Step.Mode, do.Report = cluster.ZK, report
	if _, err := e.Do(t.Context(), do); err != nil || !slices.Contains(h.heard, "start") {
		t.Errorf("got error %v and commands %v, want a successful start", err, h.heard)
	}
	if len(reports) != 2 || reports[1] != "" {
		t.Errorf("got progress reports %q, want a wait message and then an empty report", reports)
	}
}

var _ remote.Node = killedBrokerHost{}
