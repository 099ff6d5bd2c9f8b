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

// triage adds differences to list, or to Pending if one of the subjects is in flight.
func (c *Comparison) triage(list *[]string, differences []string, subjects ...kraftlog.Subject) {
	if len(differences) == 0 {
		return
	}
	for _, subject := range subjects {
		if offset, changed := c.inFlight[subject]; changed {
			for _, text := range differences {
				c.Pending = append(c.Pending, Pending{text, offset})
			}
			return
		}
	}
	*list = append(*list, differences...)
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
