package simcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/facts"
)

// client is our own client as it would fare: it produces to its topic and
// writes a setting of it, twice a second.
type client struct {
	owner   *Life // the service that started it
	running bool
	quiet   bool      // no metadata writes
	quietAt time.Time // its last beat without them
	run     int
	stats   canary.Stats

	headroom int // see LimitHeadroom

	lifelike bool  // see LifelikeCanary
	epochs   int32 // the sum of its partitions' leader epochs
}

func (c *Cluster) startClient() error {
	if c.topics[c.cfg.Canary.Topic] == nil {
		return fmt.Errorf("topic %s does not exist", c.cfg.Canary.Topic)
	}
	if !slices.ContainsFunc(c.brokers(), (*node).serves) {
		return errors.New("no broker is reachable")
	}
	c.client.running = true
	c.client.run++
	c.client.stats = canary.Stats{Since: c.now}
	return nil
}

// stopClient leaves a canary alone that another service has started.
func (l *Life) stopClient() {
	if l.c.client.owner == l {
		l.c.client.running = false
	}
}

// clientBeat is half a second of the client's life.
func (c *Cluster) clientBeat() {
	t := c.topics[c.cfg.Canary.Topic]
	s := &c.client.stats
	if !c.client.running || t == nil {
		return
	}
	s.Sent += uint64(5 * len(t.partitions))
	from := s.LastAck
	if from.IsZero() {
		from = s.Since
	}
	s.LongestStall = max(s.LongestStall, c.now.Sub(from))
	if !slices.ContainsFunc(t.partitions, func(p *partition) bool { return !c.takes(p, t.minISR) }) {
		s.Acked, s.LastAck = s.Sent, c.now
		if c.client.lifelike {
			from = c.lifelikeAck(t, from)
		}
		s.ProduceWaits = waited(s.ProduceWaits, from, c.now)
	}
	if c.client.quiet {
		c.client.quietAt = c.now
		return
	}
	from = c.metadataWaitBegun()
	s.LongestMetadataStall = max(s.LongestMetadataStall, c.now.Sub(from))
	s.MetadataSent++
	if c.writeMetadata() {
		s.MetadataAccepted++
		s.MetadataWaits = waited(s.MetadataWaits, from, c.now)
		s.LastMetadataAccepted = c.now
		s.LastMetadataWrite = canary.Marker{Key: markerKey, Value: t.marker, At: c.now}
	}
}

// metadataWaitBegun leaves out the time in which nobody writes, as the real canary does.
func (c *Cluster) metadataWaitBegun() time.Time {
	s := c.client.stats
	return slices.MaxFunc([]time.Time{s.LastMetadataAccepted, s.Since, c.client.quietAt}, time.Time.Compare)
}

// waited remembers the waits of the last minute: nobody looks more seldom.
func waited(kept []facts.Wait, from, now time.Time) []facts.Wait {
	kept = append(kept, facts.Wait{End: now, Took: now.Sub(from)})
	return kept[max(len(kept)-120, 0):]
}

const markerKey = canary.MetadataKey

// writeMetadata sets the marker if anybody can take it.
func (c *Cluster) writeMetadata() bool {
	t := c.topics[c.cfg.Canary.Topic]
	if t == nil || c.acting() == byNobody || !slices.ContainsFunc(c.brokers(), (*node).serves) {
		return false
	}
	t.marker = strconv.FormatInt(c.now.UnixMilli(), 10)
	c.changed(t)
	if c.acting() == byQuorum {
		c.quorum.record()
	}
	return true
}

// takes says that a record for the partition would be acknowledged by all.
func (c *Cluster) takes(p *partition, minISR int) bool {
	if p.leader == 0 || len(p.isr) < minISR {
		return false
	}
	return !slices.ContainsFunc(p.isr, func(id int32) bool { return !c.nodes[id].serves() })
}

func (c *Cluster) clientFact(begun time.Time) facts.Fact[facts.Canary] {
	s := c.client.stats
	if c.client.run == 0 {
		return facts.Unknown[facts.Canary]("the canary does not run yet", "canary", begun)
	}
	var stall, metadata time.Duration
	if c.client.running && !c.client.quiet && !s.LastMetadataAccepted.IsZero() {
		metadata = c.now.Sub(c.metadataWaitBegun())
	}
	switch {
	case !c.client.running:
	case c.client.lifelike && c.now.Sub(s.LastAck) <= tick:
	case s.LastAck.IsZero():
		stall = c.now.Sub(s.Since)
	default:
		stall = c.now.Sub(s.LastAck)
	}
	return facts.Known(facts.Canary{Client: s.Client, Latency: c.latency(), Stall: stall, LastAck: s.LastAck, MetadataStall: metadata, Waits: s.ProduceWaits, MetadataWaits: s.MetadataWaits, MarkerKey: s.LastMetadataWrite.Key,
		MarkerValue: s.LastMetadataWrite.Value, MarkerAt: s.LastMetadataWrite.At}, "canary", begun)
}

// Start begins producing; it is an error when the topic does not exist.
func (l *Life) Start(context.Context) error {
	if l.AwaitRunning() != nil || l.Killed() {
		return errKilled
	}
	defer l.c.hold()()
	if l.superseded() {
		return nil // there is one simulated canary, and it belongs to the standby
	}
	if err := l.c.startClient(); err != nil {
		return fmt.Errorf("start the canary: %w", err)
	}
	l.c.client.owner = l
	return nil
}

// Stop ends it; its figures stay.
func (l *Life) Stop(context.Context) error {
	defer l.c.hold()()
	l.stopClient()
	return nil
}

// Run names the newest run and what it saw; ok is false while nothing has run.
func (l *Life) Run() (id string, seen canary.Stats, ok bool) {
	defer l.c.still()()
	if l.c.client.run == 0 {
		return "", canary.Stats{}, false
	}
	return fmt.Sprintf("run-%d", l.c.client.run), l.c.client.stats, true
}

var errKilled = errors.New("the service was killed")

// Quiet stops its metadata writes, not its records, while it is on.
func (l *Life) Quiet(on bool) {
	defer l.c.still()()
	if !l.superseded() {
		l.c.client.quiet = on
	}
}

// SetPace has no effect on the simulated canary.
func (*Life) SetPace(canary.Pace) {}

// Finish ends the canary, which has lost no record.
func (l *Life) Finish(context.Context) (canary.Verification, error) {
	defer l.c.hold()()
	l.stopClient()
	return canary.Verification{Acked: l.c.client.stats.Acked, ReadBack: l.c.client.stats.Acked}, nil
}
