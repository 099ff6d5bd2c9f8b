package record

import (
	"maps"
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
	for key := range cluster.ConnectionLimit() {
		if value, set := log.Image.BrokerConfigs[broker][key]; set {
			l.Previous[key] = value
		}
	}
	return &l
}

// ToRestore returns the values that replace the limit. One that an operator has set meanwhile is kept.
func (l Limit) ToRestore(log facts.Log, broker int32) map[string]string {
	values := map[string]string{}
	maps.Copy(values, l.Previous)
	for key, limited := range cluster.ConnectionLimit() {
		if value, set := log.Image.BrokerConfigs[broker][key]; set && value != *limited {
			values[key] = value
		}
	}
	return values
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
