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

// killed is a host whose broker was killed as it stopped.
type killed struct{ *host }

func (killed) ReadFile(context.Context, string) ([]byte, error) {
	return []byte("zookeeper.session.timeout.ms=6000\n"), nil
}

// A container ends a broker after ten seconds. Its next life was started at once, met the
// registration of the last one in ZooKeeper, and died of it.
func TestABrokerIsStartedOnceItsOldSessionHasEnded(t *testing.T) {
	s := server(t)
	s.PutEphemeral("/brokers/ids/7", []byte("{}"))
	h := &host{}
	e := h.on()
	e.m.Nodes[0].Role = cluster.Broker
	e.nodes[7] = killed{h}
	var err error
	if e.zk, err = zkread.Open(s.Addr(), 5*time.Second, zkread.Login{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.zk.Close)
	var told []string
	report := func(p Progress) {
		text := p.Text
		told = append(told, text)
		if text != "" {
			if slices.Contains(h.heard, "start") {
				t.Error("it was started beside its old session")
			}
			s.Delete("/brokers/ids/7")
		}
	}
	do := task(plan.Start, "start")
	do.Step.Mode, do.Report = cluster.ZK, report
	if _, err := e.start(t.Context(), do); err != nil || !slices.Contains(h.heard, "start") {
		t.Errorf("%v; the node was told %v", err, h.heard)
	}
	if len(told) != 2 || told[1] != "" {
		t.Errorf("the status said %q, want what is waited for, and its end", told)
	}
}

var _ remote.Node = killed{}
