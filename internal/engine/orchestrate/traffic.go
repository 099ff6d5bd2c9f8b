package orchestrate

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// watchTraffic passes the snapshot and the open step to the watch.
func (e *evaluator) watchTraffic(now time.Time) {
	s := e.rec.state
	m := traffic.Migration{UnderWay: s.Phase.Index() > cluster.Initial.Index()}
	if s.Run != nil {
		m.PlanApproved = s.Run.Approved
	}
	if step, open := s.OpenStep(); open && step.AffectsClients() && !phases.AwaitsAdmission(s) && step.Kind != plan.Provision {
		e.watch.Note(traffic.Disturbance{Kind: e.disturbanceOf(step), Nodes: step.Batch, From: s.Run.OpenedAt, To: now})
	}
	e.watch.Dismiss(s.Dismissed)
	e.watch.See(e.Snapshot.Offsets, m)
	e.Traffic = e.watch.Summary()
}

func (e *evaluator) disturbanceOf(step plan.Step) traffic.DisturbanceKind {
	switch {
	case step.TakesOver():
		return traffic.Takeover
	case step.Kind == plan.DrillStep || step.Kind == plan.StopControllers || len(step.Batch) == 0:
		return traffic.Failover
	case slices.Contains(cluster.IDs(e.rec.inv.Controllers), step.Batch[0]):
		return traffic.ControllerRestart
	default:
		return traffic.BrokerRestart
	}
}

// restoreTraffic continues the watch of the previous machine or service. Only the former has
// the history that identifies batch jobs.
func (e *evaluator) restoreTraffic(predecessor *Machine) {
	if predecessor != nil {
		e.watch = predecessor.eval.watch
		e.watch.SetCritical(e.cfg.Gates.CriticalGroups, e.cfg.Gates.CriticalTopics)
		e.Traffic = e.watch.Summary()
		return
	}
	s, brokers := e.rec.state, cluster.IDs(e.rec.inv.Brokers)
	for _, id := range slices.SortedFunc(maps.Keys(s.Nodes.Restarts()), func(a, b int32) int {
		return cmp.Or(s.Nodes[a].Restarted.Compare(s.Nodes[b].Restarted), cmp.Compare(a, b))
	}) {
		if slices.Contains(brokers, id) {
			e.watch.Note(traffic.Disturbance{Kind: traffic.BrokerRestart, Nodes: []int32{id}, From: s.Nodes[id].Restarted, To: s.Nodes[id].Restarted})
		}
	}
	e.watchTraffic(e.deps.Now()) // for the open step
	if s.Traffic == nil {
		return
	}
	var baseline []traffic.Steady
	if s.Traffic.Baseline != "" {
		data, err := e.deps.Blobs.Get(s.Traffic.Baseline)
		if err == nil {
			err = json.Unmarshal(data, &baseline)
		}
		if err != nil {
			e.deps.Log.Warn("cannot load the list of steady applications; learning it again", "cluster", e.cfg.Name, "error", err.Error())
		}
	}
	e.watch.Restore(baseline, s.Traffic.Incidents)
	e.Traffic = e.watch.Summary()
}

// The counts of a large cluster change at every sample, and its baseline has about a megabyte.
const (
	incidentsEvery = 30 * time.Second
	baselineEvery  = 10 * time.Minute
	baselineRetry  = time.Minute
)

// trafficLog journals the state of the applications, for the report and for the next service.
type trafficLog struct {
	eval    *evaluator
	written time.Time
	failed  time.Time // when a baseline could not be saved
}

// record writes an entry if one is due. With flush, any change is.
func (l *trafficLog) record(flush bool) {
	e := l.eval
	s, now := e.rec.state, e.deps.Now()
	e.watch.Dismiss(s.Dismissed) // no further poll may follow the override
	last, next := *cmp.Or(s.Traffic, &record.Traffic{}), record.Traffic{Summary: e.watch.Summary()}
	size := func(t record.Traffic) int { return t.Groups + t.Topics + t.Denied }
	needsBaseline := now.Sub(e.watch.DisturbedUntil()) <= traffic.Aftermath || s.Run != nil && now.Sub(s.Run.Approved) <= traffic.Aftermath
	waited := func(d time.Duration) bool { return flush || now.Sub(l.written) >= d }
	incidentsDue := !slices.EqualFunc(last.Incidents, next.Incidents, sameIncident) && (needsBaseline && waited(incidentsEvery) || waited(baselineEvery))
	countsDue := needsBaseline && (size(next) > size(last)*11/10 || size(next) != size(last) && waited(baselineEvery))
	due := incidentsDue || countsDue || needsBaseline != (last.Baseline != "")
	if !e.Snapshot.Offsets.Known() { // a new service knows the incidents, but has not counted the applications
		due, needsBaseline = incidentsDue, needsBaseline || last.Baseline != ""
		next.Groups, next.Topics, next.Denied = max(next.Groups, last.Groups), max(next.Topics, last.Topics), max(next.Denied, last.Denied)
		next.Learning = next.Learning && last.Learning
	}
	if !due || size(next) == 0 || !e.lock.Owned(s, e.Judgement) {
		return
	}
	if needsBaseline {
		saved := l.saveBaseline(now)
		if saved == "" && !incidentsDue {
			return
		}
		next.Baseline = cmp.Or(saved, last.Baseline)
	}
	l.written = now
	e.rec.append(record.KindTraffic, service, record.Body{Traffic: &next})
}

// saveBaseline returns the hash of the blob, or nothing after a recent failure.
func (l *trafficLog) saveBaseline(now time.Time) (sha string) {
	if now.Sub(l.failed) < baselineRetry {
		return ""
	}
	e := l.eval
	data, err := json.Marshal(e.watch.Baseline())
	if err == nil {
		sha, err = e.deps.Blobs.Put(data)
	}
	if err != nil {
		l.failed = now
		e.deps.Log.Warn("cannot save the list of steady applications", "cluster", e.cfg.Name, "error", err.Error())
		return ""
	}
	return sha
}

func sameIncident(a, b traffic.Incident) bool {
	return a.Application == b.Application && a.Since.Equal(b.Since) && a.Ended == b.Ended && a.Dismissed == b.Dismissed
}
