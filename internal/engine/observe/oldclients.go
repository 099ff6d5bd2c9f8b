package observe

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/remote/noderead"
)

const (
	oldClientsSource = "the brokers' request logs"
	// probeOverdue is how long a broker may take to log the observer's own deprecated request.
	probeOverdue = 20 * time.Second
	// Bounds of what untrusted clients can make the service remember.
	maxOldClients = 1000
	maxListed     = 5
)

// clientWatch reads the request logs beside the rounds. A log counts as watched only
// between two of the observer's own deprecated requests: silence alone proves nothing.
type clientWatch struct {
	answer kept[facts.OldClients]

	mu      sync.Mutex // held for a whole reading
	closed  bool
	brokers map[int32]*brokerWatch
	clients map[[2]string]facts.OldClient // by ID and principal
}

type brokerWatch struct {
	log         *noderead.RequestLog
	first, last time.Time // probes seen without a gap
	unanswered  time.Time // the oldest probe that has not been seen
	problem     error
	requests    []noderead.Request // of the newest reading
	logger      requestLogger
}

func (o *Observer) watchClients(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.OldClients {
		if w := o.oldClients.Swap(nil); w != nil {
			go func() {
				defer panics.Contain(ctx)
				w.close()
			}()
		}
		return
	}
	o.oldClients.CompareAndSwap(nil, &clientWatch{brokers: map[int32]*brokerWatch{}, clients: map[[2]string]facts.OldClient{}})
	w := o.oldClients.Load()
	s.OldClients = w.answer.answer(oldClientsSource, o.deps.Now())
	md, ok := s.Metadata.Get()
	if !ok {
		return
	}
	addresses := map[int32]string{}
	for _, b := range md.Brokers {
		if api, _ := s.API[b.ID].Get(); api.Series != cluster.Series4 {
			addresses[b.ID] = net.JoinHostPort(b.Host, strconv.Itoa(b.Port))
		}
	}
	every := min(max(o.m.WatchClients/100, time.Second), probeOverdue/2)
	w.answer.refresh(ctx, o, oldClientsSource, every, 2*scanLimit, func(ctx context.Context) (facts.OldClients, error) { return w.read(ctx, o, addresses) })
}

func (w *clientWatch) read(ctx context.Context, o *Observer, addresses map[int32]string) (facts.OldClients, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return facts.OldClients{}, errors.New("the watch has ended")
	}
	var reads errgroup.Group
	reads.SetLimit(nodesAtOnce)
	for _, n := range o.m.Nodes {
		if address, live := addresses[n.ID]; live {
			b := cmp.Or(w.brokers[n.ID], new(brokerWatch))
			w.brokers[n.ID] = b
			reads.Go(func() error {
				defer panics.Contain(ctx)
				b.problem = b.watch(ctx, o, n, address)
				return nil
			})
		}
	}
	err := reads.Wait()
	now := o.deps.Now()
	out := facts.OldClients{Watched: map[int32]time.Duration{}, Blind: map[int32]string{}}
	// Once a logger is off, silence does not show that a client has been upgraded.
	complete := !slices.ContainsFunc(slices.Collect(maps.Values(w.brokers)), func(b *brokerWatch) bool { return b.logger.stopped != nil })
	maps.DeleteFunc(w.clients, func(_ [2]string, c facts.OldClient) bool { return complete && now.Sub(c.Last) > o.m.WatchClients })
	for id, b := range w.brokers {
		if _, live := addresses[id]; !live {
			continue
		}
		for _, r := range b.requests {
			w.add(r, now)
		}
		switch {
		case b.problem != nil:
			out.Blind[id] = cause(b.problem)
		case b.first.IsZero() && now.Sub(b.unanswered) > probeOverdue:
			out.Blind[id] = "a deprecated request from migrator did not appear in its logs"
		default:
			out.Watched[id] = b.last.Sub(b.first)
		}
	}
	out.Clients = slices.SortedFunc(maps.Values(w.clients), func(a, b facts.OldClient) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Principal, b.Principal))
	})
	return out, err
}

// read takes in the log, and sends the probe that the next reading looks for.
func (b *brokerWatch) read(ctx context.Context, o *Observer, n config.Node, address string) (err error) {
	if b.log == nil {
		host, err := o.machine(n)
		if err == nil {
			b.log, err = noderead.OpenRequestLog(ctx, host, n.Logs)
		}
		if err != nil {
			return err
		}
	}
	b.requests, err = b.log.Poll(ctx)
	if b.logger.logged += b.log.TakeSize(); err != nil {
		err = errors.Join(err, b.log.Close())
		*b = brokerWatch{requests: b.requests, logger: b.logger}
		return err
	}
	now := o.deps.Now()
	switch {
	case slices.ContainsFunc(b.requests, func(r noderead.Request) bool { return r.ClientID == kafkaread.ProbeClientID }):
		b.first, b.last, b.unanswered, b.logger.heard = cmp.Or(b.first, now), now, now, now
	case b.unanswered.IsZero():
		b.unanswered = now
	case now.Sub(b.unanswered) > probeOverdue:
		b.first, b.last = time.Time{}, time.Time{}
	}
	return o.sources.brokers.sendDeprecated(ctx, address)
}

// add never modifies a list in place, because earlier facts share them.
func (w *clientWatch) add(r noderead.Request, now time.Time) {
	key := [2]string{r.ClientID, r.Principal}
	c, known := w.clients[key]
	if r.ClientID == kafkaread.ProbeClientID || !known && len(w.clients) >= maxOldClients {
		return
	}
	with := func(list []string, item string) []string {
		return slices.Compact(slices.Sorted(slices.Values(append(slices.Clip(list), item))))
	}
	c.ID, c.Principal, c.Software, c.Last = r.ClientID, r.Principal, cmp.Or(r.Software, c.Software), now
	if len(c.Requests) < maxListed {
		c.Requests = with(c.Requests, r.Name)
	}
	if len(c.Addresses) < maxListed {
		c.Addresses = with(c.Addresses, r.Address)
	}
	w.clients[key] = c
}

func (w *clientWatch) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	for _, b := range w.brokers {
		if b.log != nil {
			_ = b.log.Close() // the command ends with its input in any case
		}
	}
}
