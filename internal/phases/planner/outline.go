package planner

import (
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// Route is all plans that are left, in short: their files cannot be made yet.
type Route struct {
	Name            string  `json:"name"`
	Closed          string  `json:"closed"` // why this cluster cannot take it; empty: it can
	Legs            []Leg   `json:"plans"`
	BrokerRestarts  int     `json:"restarts_of_each_broker"`
	RestartsToKRaft int     `json:"restarts_to_kraft"` // those before finalize
	Seconds         float64 `json:"seconds"`           // without waiting
}

// Leg is one of its plans.
type Leg struct {
	Plan        string  `json:"plan"`
	What        string  `json:"what"`
	Brokers     int     `json:"broker_restarts"`
	Controllers int     `json:"controller_restarts"`
	Seconds     float64 `json:"seconds"`
	WaitSeconds float64 `json:"wait_seconds"` // a soak, or a watch for clients
	Rest        bool    `json:"rest"`         // one may rest after it
	Final       bool    `json:"final"`        // it cannot be taken back
	Optional    bool    `json:"optional"`
	WayBack     string  `json:"way_back"`
}

// Outline sums up rows for a cluster on the route of its migration. restart is what a
// broker takes from its stop until it is in sync.
func Outline(m config.Migration, snap facts.Snapshot, rows []catalog.Plan, restart time.Duration) Route {
	b := Builder{In: Inputs{Migration: m, Snapshot: snap}}
	out := Route{Name: m.Route, Legs: []Leg{}, Closed: b.closed()}
	for _, row := range rows {
		l := b.leg(row, restart)
		out.Legs, out.Seconds = append(out.Legs, l), out.Seconds+l.Seconds
		if l.Brokers == 0 {
			continue
		}
		if out.BrokerRestarts++; row.To != cluster.Finalize {
			out.RestartsToKRaft++
		}
	}
	return out
}

func (b *Builder) leg(row catalog.Plan, restart time.Duration) Leg {
	m := b.In.Migration
	l := Leg{Plan: row.Name, What: catalog.Summary(row.Name), Rest: row.To != cluster.Hybrid, Final: row.Confirm, Optional: row.Optional, WayBack: wayBack(m, row)}
	if version := m.Installs(row.Installs); row.Journey && version != "" {
		l.What = "Kafka " + version
	} else if version != "" && row.To == cluster.Load && m.Route == config.Express {
		l.What += ", with Kafka " + version
	}
	proving := time.Duration(m.Gates.GoodPolls-1)*m.Gates.PollInterval + b.pollDelay()
	for _, s := range row.Steps {
		each, _ := typical(s.Kind)
		times := 1
		switch {
		case s.Kind == plan.Roll && s.Role == cluster.Broker:
			l.Brokers, times, each = len(m.Inventory().Brokers), len(b.forecast(m, s.Step, cluster.IDs(m.Inventory().Brokers))), (restart + proving + m.Roll.WarmUp).Seconds()
		case s.Kind == plan.Roll:
			times = len(restartorder.Batches(b.In.Migration, b.In.Snapshot, s.Role))
			l.Controllers += times
		case s.Kind == plan.DrillStep && row.To == m.Drill.Phase:
			times = len(m.Drill.Kinds)
			l.Controllers += times
		case s.Kind == plan.DrillStep:
			times = 0
		case s.Kind == plan.SoakEnd:
			l.WaitSeconds = m.Soak(row.To).Seconds()
		case s.Kind == plan.Watch:
			l.WaitSeconds = m.WatchClients.Seconds()
		case s.Kind == plan.Retire:
			l.WaitSeconds = m.ZooKeeper.Retire.Quiet.Seconds()
		}
		l.Seconds += float64(times) * each
	}
	return l
}

func wayBack(m config.Migration, row catalog.Plan) string {
	switch {
	case row.Back != "" && row.Journey:
		return "to Kafka " + m.Before(row.Installs)
	case row.Back != "" && m.Route == config.Express:
		return "to ZooKeeper and Kafka " + m.Kafka.Version
	case row.Back != "":
		return "to ZooKeeper"
	case row.Name == catalog.Protocol:
		return "ENDS: no revert to the previous Kafka version"
	case row.Name == catalog.Features:
		return "ENDS: no revert to Kafka " + m.Bridge()
	case row.Journey:
		return "none"
	default:
		return "ENDS: no revert to ZooKeeper"
	}
}

// closed says why the brokers cannot migrate at the protocol version that they have, as
// the express route wants. Preflight has a finding for each of these.
func (b *Builder) closed() string {
	m := b.In.Migration
	if m.Route != config.Express {
		return ""
	}
	if v, _ := cluster.ParseVersion(m.Kafka.Version); !v.AtLeast(3, 6) {
		return "it keeps the protocol version of Kafka " + v.Release() + ", which does not support migration"
	}
	ibp, err := b.agreedIBP()
	if err == nil {
		_, err = b.formatValues(ibp)
	}
	if err != nil {
		return err.Error()
	}
	before := func(version string) bool {
		have, _ := configgen.FeatureLevel(ibp)
		need, _ := configgen.FeatureLevel(version)
		return have < need
	}
	if before("3.6-IV1") {
		return "inter.broker.protocol.version " + ibp + " does not support migration (MIG272)"
	}
	for _, n := range m.Inventory().Brokers {
		if dirs, _ := b.In.Snapshot.Meta[n.ID].Get(); len(dirs) > 1 && before("3.7-IV2") {
			return fmt.Sprintf("%s has %d log directories, which inter.broker.protocol.version %s cannot migrate (MIG273)", n.Name(), len(dirs), ibp)
		}
	}
	return ""
}
