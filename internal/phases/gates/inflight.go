package gates

import (
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// inFlight are the subjects that changed in the metadata log after the offset that ZooKeeper
// had reached when a scan began, each with the offset of its first such change. The scan may
// have seen any of their states, so a difference in them proves nothing yet.
type inFlight map[kraftlog.Subject]int64

// inFlightOf is empty if that is not known: everything is then compared with the head of the log.
func inFlightOf(zk facts.ZKTopics, log kraftlog.Image) inFlight {
	if zk.Offset == nil {
		return nil
	}
	return log.Recent.Since(*zk.Offset)
}

// Pending is a difference that a later scan must check.
type Pending struct {
	Text   string
	Offset int64 // of the change that explains it
}

// differenceID identifies what differs, without the values.
type differenceID struct {
	subject kraftlog.Subject
	key     string // a config, or an aspect of a topic
}

// difference is one finding of a comparison.
type difference struct {
	id      differenceID
	text    string // with the values of both sides; overrides in journals refer to it
	inZK    string // the value in ZooKeeper, only to detect that it has changed
	setting bool   // it is not about a topic or partition
	noState bool   // the partition has no state znode
	pending bool
	// onlyInLog means that ZooKeeper lacks the value, and that no tool is suspected of deleting it.
	onlyInLog bool
	// logMoved means that the value in ZooKeeper is known to be the older one.
	logMoved bool
	// staleQuota is the znode of a client ID or IP address that has no quota left in the metadata log.
	staleQuota string
}

// triage records a difference. It is pending if its subject or one of the parents is in flight.
func (c *Comparison) triage(d difference, parents ...kraftlog.Subject) {
	for _, subject := range append(parents, d.id.subject) {
		if offset, changed := c.inFlight[subject]; changed {
			c.Pending, d.pending = append(c.Pending, Pending{d.text, offset}), true
			break
		}
	}
	switch c.found = append(c.found, d); {
	case d.pending:
	case d.setting:
		c.Settings = append(c.Settings, d.text)
	default:
		c.Topics = append(c.Topics, d.text)
	}
}

// pendingUpTo are the pending differences whose change is at or before an offset.
func (c Comparison) pendingUpTo(offset int64) []string {
	var out []string
	for _, p := range c.Pending {
		if p.Offset <= offset {
			out = append(out, p.Text)
		}
	}
	return out
}
