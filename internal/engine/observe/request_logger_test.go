package observe

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// loggingBroker is broker 1 with a request log, which it writes only while its logger is on.
type loggingBroker struct {
	t        *testing.T
	o        *Observer
	file     string
	now      time.Time
	on       bool
	refusals int // of the next requests to turn it off
}

func newLoggingBroker(t *testing.T, file string) *loggingBroker {
	dir := t.TempDir()
	b := &loggingBroker{t: t, file: dir + "/" + file, now: time.Unix(1, 0)}
	m, s := threeAndThree(), healthy()
	m.WatchClients, m.Nodes[0].Logs.Files = time.Minute, []string{dir + "/server.log"}
	s.nodes.open = func(config.Node) (remote.Node, error) { return remote.NewLocal(), nil }
	s.brokers.sendDeprecated = func(context.Context, string) error { b.serve(kafkaread.ProbeClientID, 1); return nil }
	b.o = newObserver(m, Deps{Now: func() time.Time { return b.now }, SetRequestLogging: func(_ context.Context, on bool, _ []int32) error {
		if !on && b.refusals > 0 {
			b.refusals--
			return errors.New("timed out")
		}
		b.on = on
		return nil
	}}, s)
	b.o.watchClients(t.Context(), new(facts.Snapshot), Want{OldClients: true})
	return b
}

func (b *loggingBroker) serve(client string, kib int) {
	if !b.on {
		return
	}
	f, err := os.OpenFile(b.file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		line := fmt.Sprintf(`Completed request:{"requestHeader":{"clientId":%q,"requestApiVersionDeprecated":true}}`, client)
		_, err = f.WriteString(strings.Repeat(fmt.Sprintf("%-1023s\n", line), kib))
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		b.t.Error(err)
	}
}

func (b *loggingBroker) read(times int) (seen facts.OldClients) {
	for range times {
		b.now = b.now.Add(10 * time.Second)
		seen, _ = b.o.oldClients.Load().read(b.t.Context(), b.o, map[int32]string{1: "b1:9092"})
	}
	return seen
}

func TestClientWatch_TurnsOffTheLoggerOfABusyClient(t *testing.T) {
	const half = noderead.MaxRequestBytes / 1024 / 2
	b := newLoggingBroker(t, "kafka-request.log")
	b.read(1)
	b.serve(kafkaread.ProbeClientID, half)
	b.serve("billing", half+1)
	if seen := b.read(10); !b.on || seen.Watched[1] < time.Minute {
		t.Fatalf("within the limit, the logger is on: %t; %+v", b.on, seen)
	}
	b.serve("billing", half)
	b.refusals = 1
	if b.read(2); b.on {
		t.Error("the logger is still on")
	}
	if seen := b.read(20); b.on || len(seen.Clients) != 1 || !strings.Contains(seen.Blind[1], "16 MiB") {
		t.Errorf("later, the logger is on: %t; %+v", b.on, seen)
	}
}

func TestClientWatch_TurnsOffALoggerThatItCannotSee(t *testing.T) {
	b := newLoggingBroker(t, "elsewhere.log")
	if b.read(6); !b.on {
		t.Error("the logger is off before a minute has passed")
	}
	if seen := b.read(2); b.on || seen.Blind[1] == "" {
		t.Errorf("the logger is on: %t; %+v", b.on, seen)
	}
}

func TestClientWatch_EndsWithTheService(t *testing.T) {
	b := newLoggingBroker(t, "kafka-request.log")
	if b.read(1); !b.on {
		t.Error("a new service has not turned the logger on")
	}
	if err := b.o.Close(); err != nil || b.on {
		t.Errorf("the logger is on: %t; %v", b.on, err)
	}
}
