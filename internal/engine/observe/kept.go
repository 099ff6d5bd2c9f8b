package observe

import (
	"context"
	"errors"
	"sync"
	"time"

	"migrator/internal/kafka/facts"
)

// kept is a read too long for a round: it runs beside the rounds, and each
// takes the last finished answer with the time that one was begun.
type kept[T any] struct {
	mu    sync.Mutex
	last  facts.Fact[T] // zero until the first read ended
	begun time.Time     // of the newest read, finished or not; zero makes it due
	first chan struct{} // closed at the end of the first read; made by refresh

	discarded time.Time
	denied    bool // the last read ended with errDenied
}

// errDenied lasts until an operator acts, so a long read is not repeated sooner for it.
var errDenied = errors.New("permission denied")

// refresh starts a new read if the newest one is older than every. It returns
// a channel that is closed once any read has ended.
func (k *kept[T]) refresh(ctx context.Context, o *Observer, source string, every, limit time.Duration, ask func(context.Context) (T, error)) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.first == nil {
		k.first = make(chan struct{})
	}
	begun := o.deps.Now()
	if !k.last.Known() && !k.denied {
		every = min(every, retryEvery) // a failure is not kept as long as an answer
	}
	if !k.begun.IsZero() && begun.Sub(k.begun) < every {
		return k.first
	}
	_, started := o.running.start(ctx, source, begun, limit, func(ctx context.Context) func() {
		v, err := ask(ctx)
		return func() { k.finish(Fact(v, source, begun, err), errors.Is(err, errDenied)) }
	})
	if started {
		k.begun = begun
	}
	return k.first
}

func (k *kept[T]) finish(f facts.Fact[T], denied bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.last.Begun().IsZero() {
		close(k.first)
	}
	k.last, k.denied = f, denied
}

// forget makes the next refresh start a read, as soon as none runs. The answer
// that is there keeps its begun, which tells its age.
func (k *kept[T]) forget() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.begun = time.Time{}
}

// discard makes the last read unknown, and also one that is still under way.
func (k *kept[T]) discard(now time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.discarded, k.begun = now, time.Time{}
}

// hurry makes a read due that would be due later, if the newest is not quite new.
func (k *kept[T]) hurry(now time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if now.Sub(k.begun) >= retryEvery {
		k.begun = time.Time{}
	}
}

func (k *kept[T]) answer(source string, now time.Time) facts.Fact[T] {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.last.Begun().IsZero() || k.last.Begun().Before(k.discarded) {
		return facts.Unknown[T]("the first read has not finished", source, now)
	}
	return k.last
}

const (
	// topicsEvery is how old the topics in ZooKeeper may be at rest. A complete scan
	// of a large cluster waits a second for each topicsPace of partitions.
	// Gates take what is up to a minute old.
	topicsEvery  = 10 * time.Second
	topicsSeldom = 30 * time.Second
	topicsPace   = 500
	topicsSoon   = time.Second
	// What a KRaft broker's file must say changes with the dynamic settings.
	dynamicEvery = 10 * time.Second
	// A survey reads every znode and looks at every machine. While it finds
	// something that blocks, somebody is at work and waits for the next one.
	preflightEvery = 2 * time.Minute
	preflightSoon  = 15 * time.Second
	preflightLimit = 5 * time.Minute
	retryEvery     = 2 * time.Second // after a failure, or when something is missing

	topicsSource = "scan of /brokers/topics"

	dynamicSource = "znodes under /config/brokers"

	wayBackEvery  = time.Minute // each question about rights is a write for the ensemble
	noticesSource = "number of znodes under /config/changes"
	refusedSource = "no-op writes to ZooKeeper"

	preflightSource = "preflight survey of znodes, brokers and hosts"
)

// restful is how long topics at rest are taken as they were last seen.
func restful(topics facts.ZKTopics) time.Duration {
	if topics.Followed() {
		return topicsEvery
	}
	partitions := 0
	for _, topic := range topics.Topics {
		partitions += len(topic.Partitions)
	}
	return min(max(topicsEvery, time.Duration(partitions/topicsPace)*time.Second), topicsSeldom)
}

// ScanZooKeeper waits for a new scan of the topics, configs and ACLs, which a round does not.
func (o *Observer) ScanZooKeeper(ctx context.Context) facts.Fact[facts.ZKTopics] {
	ctx, cancel := context.WithTimeout(ctx, scanLimit)
	defer cancel()
	begun := o.deps.Now()
	scan, err := o.sources.zk.topics(ctx, true)
	return Fact(scan, topicsSource, begun, err)
}

// MarkTopics makes the next round that wants topics begin a new scan at once:
// after a write, an earlier scan says nothing.
func (o *Observer) MarkTopics() { o.topics.forget() }

// keptReads refreshes what lives beside the rounds. A round never waits for a
// scan; it waits for the very first answer of the short ones only.
func (o *Observer) keptReads(ctx context.Context, want Want) []read {
	var reads []read
	if want.Files { // which say only in part what a broker runs with
		first := o.dynamic.refresh(ctx, o, dynamicSource, dynamicEvery, scanLimit, o.sources.zk.dynamic)
		reads = append(reads, taken(o, &o.dynamic, dynamicSource, first, func(s *facts.Snapshot, f facts.Fact[map[string]map[string]*string]) { s.Dynamic = f }))
	}
	if want.Size {
		var first <-chan struct{}
		if !want.Yield || !o.size.answer(sizeSource, o.deps.Now()).Known() {
			first = o.size.refresh(ctx, o, sizeSource, sizeEvery, scanLimit, o.sources.zk.size)
		}
		reads = append(reads, taken(o, &o.size, sizeSource, first, func(s *facts.Snapshot, f facts.Fact[facts.ZKSize]) { s.ZKSize = f }))
	}
	if want.ZKCommits {
		first := o.zkCommits.refresh(ctx, o, zkCommitsSource, zkCommitsEvery, preflightLimit, o.sources.zk.commits)
		reads = append(reads, taken(o, &o.zkCommits, zkCommitsSource, first, func(s *facts.Snapshot, f facts.Fact[facts.ZKCommits]) { s.ZKCommits = f }))
	} else {
		o.zkCommits.discard(o.deps.Now()) // a group may begin to commit during a plan
	}
	if want.WayBack {
		o.notices.refresh(ctx, o, noticesSource, wayBackEvery, scanLimit, o.sources.zk.notices)
		reads = append(reads, taken(o, &o.notices, noticesSource, nil, func(s *facts.Snapshot, f facts.Fact[int]) { s.Notices = f }))
	}
	if want.Topics {
		last, _ := o.topics.answer(topicsSource, o.deps.Now()).Get()
		every := restful(last)
		if want.TopicsSoon || want.CompleteScan && last.Followed() {
			every = topicsSoon
		}
		o.topics.refresh(ctx, o, topicsSource, every, scanLimit, func(ctx context.Context) (facts.ZKTopics, error) {
			return o.sources.zk.topics(ctx, want.CompleteScan)
		})
		reads = append(reads, taken(o, &o.topics, topicsSource, nil, func(s *facts.Snapshot, f facts.Fact[facts.ZKTopics]) { s.ZKTopics = f }))
	}
	return reads
}

// taken puts a kept answer into the snapshot, after ready if that is not nil.
func taken[T any](o *Observer, k *kept[T], source string, ready <-chan struct{}, set func(*facts.Snapshot, facts.Fact[T])) read {
	now := func(string, time.Time) put {
		return func(s *facts.Snapshot) { set(s, k.answer(source, o.deps.Now())) }
	}
	return read{
		name: "take: " + source,
		wait: o.limit,
		ask: func(ctx context.Context, begun time.Time) put {
			if ready != nil {
				select {
				case <-ready:
				case <-ctx.Done():
				}
			}
			return now("", begun)
		},
		missing: now,
	}
}

// mayGoBack has rights tried on znodes of partitions that this round saw, and takes
// the last answer.
func (o *Observer) mayGoBack(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.WayBack || ctx.Err() != nil {
		return
	}
	seen := *s
	s.Refused = o.refused.answer(refusedSource, o.deps.Now())
	o.refused.refresh(ctx, o, refusedSource, wayBackEvery, scanLimit, func(ctx context.Context) ([]string, error) {
		return o.sources.zk.refused(ctx, seen)
	})
}

// preflight begins a survey when one is due, on top of what this round saw, and
// takes the last finished one.
func (o *Observer) preflight(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Preflight || ctx.Err() != nil {
		o.finding.discard(o.deps.Now()) // the next plan needs a survey from after this one
		return
	}
	if o.deps.Preflight == nil {
		s.Preflight = facts.Unknown[facts.Preflight]("this service does not run preflight", preflightSource, o.deps.Now())
		return
	}
	seen, every := *s, preflightEvery
	s.Preflight = o.finding.answer(preflightSource, o.deps.Now())
	if last, ok := s.Preflight.Get(); ok && len(last.Blocks) > 0 {
		every = preflightSoon
	}
	o.finding.refresh(ctx, o, preflightSource, every, preflightLimit, func(ctx context.Context) (facts.Preflight, error) {
		return o.deps.Preflight(ctx, o.m, seen)
	})
}
