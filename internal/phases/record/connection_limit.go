package record

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Limit announces that a stop disconnects its broker's clients with cluster.ConnectionLimit.
type Limit struct {
	// Previous are the broker's own dynamic configs that the limit replaces.
	Previous map[string]string `json:"previous,omitempty"`
}

// NewLimit returns the limit for a broker with these dynamic configs.
func NewLimit(log facts.Log, broker int32) *Limit {
	l := Limit{Previous: map[string]string{}}
	for key := range log.ConnectionLimit(broker)[0] {
		if value, set := log.Image.BrokerConfigs[broker][key]; set {
			l.Previous[key] = value
		}
	}
	return &l
}

// Undo returns the change that ends the limit, in which nil deletes a key. A value that an operator has set meanwhile is kept.
func (l Limit) Undo(log facts.Log, broker int32) map[string]*string {
	change := map[string]*string{}
	for key := range log.ConnectionLimit(broker)[0] {
		value, set := log.Image.BrokerConfigs[broker][key]
		if !set || cluster.IsConnectionLimit(key, value) {
			value, set = l.Previous[key]
		}
		if change[key] = nil; set {
			change[key] = &value
		}
	}
	return change
}

// NodeLimit is the last connection limit of a broker.
type NodeLimit struct {
	Limit
	// Active is true from the intent to set it until its removal is confirmed.
	Active  bool
	Changed time.Time
}

func (s *State) limitRemoved(id int32, at time.Time) {
	s.Nodes.update(id, func(n *Node) { n.Limit.Active, n.Limit.Changed = false, at })
	if s.Run != nil {
		s.Run.LastEffect = at // earlier facts can show the limit as the broker's config
	}
}
