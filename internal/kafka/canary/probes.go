package canary

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// Probing specifies when the canary also checks transactions and a consumer group.
type Probing int

const (
	// ProbeNever is the default.
	ProbeNever Probing = iota
	// ProbeIfUsed checks a feature only if its internal topic exists, so that the canary
	// does not make a production cluster create one.
	ProbeIfUsed
	// ProbeAlways is for a temporary cluster.
	ProbeAlways
)

const (
	probeEvery = 2 * time.Second
	// probeAtRest also keeps the ledger small: each transaction ends one of its spans.
	probeAtRest = time.Minute
	probeLimit  = 30 * time.Second
)

// probe checks one feature again and again, with a client that is replaced after any error.
type probe struct {
	name, internalTopic, permission string
	options                         []kgo.Opt
	check                           func(context.Context, *kgo.Client) error
	count                           func(*facts.Probes)

	client       *kgo.Client
	used, worked bool
}

// violation is a broken guarantee, as opposed to a request that failed.
type violation struct{ error }

func violated(format string, args ...any) error { return violation{fmt.Errorf(format, args...)} }

var errUnused = errors.New("no client of this cluster uses them")

func (c *Canary) startProbes(ctx context.Context) {
	if c.opts.Probing == ProbeNever {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, p := range []*probe{transactionProbe(c.opts.Topic, c.run, c.book.partitions(c.opts.Topic)), groupProbe(c.opts.Topic)} {
		p.used = c.opts.Probing == ProbeAlways
		c.book.counts.ProbeStates = append(c.book.counts.ProbeStates, facts.ProbeState{Name: p.name})
		c.loops.Go(func() {
			defer panics.Contain(ctx)
			defer p.close()
			c.runProbe(ctx, i, p)
		})
	}
}

func (c *Canary) runProbe(ctx context.Context, i int, p *probe) {
	for {
		begun := time.Now()
		err := p.once(ctx, c.opts.Cluster)
		if ctx.Err() != nil {
			return
		}
		c.noteProbe(i, p, begun, err)
		// A denied request is not repeated: each one is a line in the cluster's audit log.
		if denied(err) || !c.pause(ctx, begun, nil, func(now pace) time.Duration {
			if errors.Is(err, errUnused) || now.resting && (err == nil || !p.worked) {
				return probeAtRest
			}
			return probeEvery
		}) {
			return
		}
	}
}

func (c *Canary) noteProbe(i int, p *probe, begun time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	counts := &c.book.counts
	counts.ProbeStates = slices.Clone(counts.ProbeStates)
	old := counts.ProbeStates[i]
	next := facts.ProbeState{Name: p.name, Violation: old.Violation}
	switch {
	case err == nil:
		p.worked = true
		p.count(&counts.Probes)
	case errors.As(err, &violation{}):
		counts.Violations++
		next.Violation = sanitize.Line(err.Error())
	case denied(err):
		next.Skipped = "migrator's user needs " + p.permission
	case !p.worked:
		next.Skipped = sanitize.Line(err.Error())
	default:
		if next.Failing, next.Error = old.Failing, sanitize.Line(err.Error()); next.Failing.IsZero() {
			next.Failing = begun
		}
	}
	counts.ProbeStates[i] = next
}

func denied(err error) bool {
	return slices.ContainsFunc([]error{kerr.TransactionalIDAuthorizationFailed, kerr.GroupAuthorizationFailed}, func(e error) bool { return errors.Is(err, e) })
}

func (p *probe) once(ctx context.Context, cluster Cluster) (err error) {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	if !p.used {
		if p.used, err = internalTopicExists(ctx, cluster, p.internalTopic); err != nil {
			return err
		} else if !p.used {
			return errUnused
		}
	}
	if p.client == nil {
		if p.client, err = kgo.NewClient(slices.Concat(cluster.ClientOptions(), p.options)...); err != nil {
			return err
		}
	}
	// A produce request in flight ignores its context, and only closing the client ends it.
	abandon := context.AfterFunc(ctx, p.client.Close)
	err = p.check(ctx, p.client)
	if !abandon() {
		p.client = nil
	} else if err != nil {
		p.close()
	}
	return err
}

func (p *probe) close() {
	if p.client != nil {
		p.client.Close()
		p.client = nil
	}
}

func internalTopicExists(ctx context.Context, cluster Cluster, topic string) (bool, error) {
	admin, err := newAdmin(cluster)
	if err != nil {
		return false, err
	}
	defer admin.Close()
	topics, err := admin.ListTopicsWithInternal(ctx, topic)
	return topics.Has(topic), err
}
