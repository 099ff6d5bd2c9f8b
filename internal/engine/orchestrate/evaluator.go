package orchestrate

import (
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/schema"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/restartorder"
	"migrator/internal/quorum"
)

// evaluator derives the inputs of a decision from the state and the newest snapshot. It does not
// write to the journal or contact the cluster.
type evaluator struct {
	*env
	rec *recorder // read-only
	// Situation is passed on to the decision and to the status.
	phases.Situation
	planFit

	seen         bool // a snapshot was taken since the start
	lock         phases.Lock
	memory       gates.Memory
	evaluatedSeq uint64 // the state.Seq for which Judgement was computed
	offer        offer
	progress     progress
	meter        restartorder.Meter
	pulse        quorum.Pulse
	planned      planned
	kept         *kraftlog.Image // the last known metadata image, for a revert
	keptIn       int             // the attempt that kept belongs to
	memo         planner.Memo
	watch        *traffic.Watch

	expectedFiles map[int32]string
	editRisks     []gates.EditRisk
	editsSeq      uint64 // the state.Seq for which editRisks were computed

	size config.Size // last known values
}

func newEvaluator(shared *env, rec *recorder) *evaluator {
	limits := shared.cfg.Gates
	return &evaluator{env: shared, rec: rec, watch: traffic.New(limits.CriticalGroups, limits.CriticalTopics),
		Situation: phases.Situation{Migration: shared.cfg.Name, Located: phases.Located{Why: "the cluster has not been polled yet"}, StepTimeout: limits.StepTimeout,
			PollInterval: limits.PollInterval, MaxFactAge: limits.MaxFactAge},
		progress: progress{at: shared.deps.Now()}} // service downtime does not count toward a timeout
}

// see completes a snapshot and makes it the current one.
func (e *evaluator) see(s facts.Snapshot, now time.Time) {
	e.leaveZooKeeper(&s)
	e.carryOverConfigs(&s)
	s.KeepPartitions()
	e.Snapshot, e.seen = s, true
	if partitions, known := s.Partitions().Get(); known {
		e.size.Partitions = len(partitions)
	}
	if log, known := s.Log.Get(); known {
		e.size.TopicConfigs = len(log.Image.TopicConfigs)
	}
	limits := e.cfg.Gates.For(e.size)
	e.StepTimeout, e.MaxFactAge = limits.StepTimeout, limits.MaxFactAge

	// These depend only on the snapshot and their own past, so their order does not matter.
	e.lock = e.lock.See(s)
	e.Deaths = e.Deaths.See(e.rec.state, s)
	e.pulse = e.pulse.See(s, e.rec.inv.Controllers)
	if step, open := e.rec.state.OpenStep(); open {
		e.progress.follow(step.Batch, e.rec.state.Run.LastEffect)
	} else {
		e.progress.follow(nil, time.Time{})
	}
	e.progress.see(s, now)
	e.meter.See(e.rec.state, s)
	e.LogsLoaded = e.progress.batch.loadedAt
	e.checkPlanFit(s)
	e.cacheImage(s)
	e.watchTraffic(now)
}

// judge evaluates the gates, once for each combination of snapshot and state.
func (e *evaluator) judge() {
	if !e.seen || e.evaluatedSeq == e.rec.state.Seq && e.Judgement.At.Equal(e.Snapshot.Begun) {
		return
	}
	now := e.deps.Now()
	e.Ahead, e.Course = restartorder.Ahead{}, phases.CourseOf(e.rec.live, e.rec.state, e.Snapshot)
	e.Course.Adoption = phases.AdoptionOf(e.rec.live, e.rec.state, e.Snapshot, &e.memo)
	e.judgeEdits()
	view := e.view(now)
	j, memory := gates.Judge(e.memory, view, e.gateSets())
	view.Memory = memory
	if e.Ahead.With = restartorder.Widen(e.rec.state, e.rec.live, view); e.Ahead.With == nil {
		e.Ahead = restartorder.GoesAhead(e.rec.state, e.rec.inv, view, j)
	}
	if e.Ahead.Step != "" || e.Ahead.With != nil {
		j, memory = gates.Judge(e.memory, e.view(now), e.gateSets())
	}
	j.At = e.Snapshot.Begun
	e.Judgement, e.memory, e.evaluatedSeq = j, memory, e.rec.state.Seq
	if j.Sync.Running() && j.Sync.Writes > 0 {
		e.progress.at = phases.Latest(e.progress.at, j.Sync.Moved)
	}
	locate := phases.Locate
	if e.rec.state.Phase == "" || e.Course.Adoption != nil {
		locate = phases.LocateUnrecorded
	}
	e.Located = locate(e.Snapshot, e.rec.inv)
	e.Owed = phases.OwesPlan(e.rec.state, e.rec.live, e.Snapshot)
	e.offer = e.makeOffer()
	e.judgeRestoration()
}

func (e *evaluator) gateSets() []gates.Set {
	sets := phases.Sets(e.rec.state, e.Snapshot, e.rec.inv, e.Ahead, e.cfg.Gates, e.Traffic)
	if len(e.editRisks) > 0 { // it holds only the acceptance
		sets = append(sets, gates.Set{Key: phases.EditSet, Gates: []string{gates.EditsSafe}, Need: 1})
	}
	return append(sets, e.Course.Sets(e.rec.state, e.cfg.Gates.GoodPolls)...)
}

// leaveZooKeeper removes the dependency on ZooKeeper from the snapshot of a finished migration.
func (e *evaluator) leaveZooKeeper(s *facts.Snapshot) {
	if e.rec.state.Onward || e.cfg.Journey() && s.Ended() {
		s.LeaveZooKeeper()
	}
}

// cacheImage retains the latest metadata image. Once all controllers are down, a revert has nothing
// else to compare ZooKeeper with.
func (e *evaluator) cacheImage(s facts.Snapshot) {
	if e.keptIn != e.rec.state.Attempt { // that quorum is gone, and its offsets say nothing about the next one
		e.kept, e.keptIn = nil, e.rec.state.Attempt
	}
	l, ok := s.Log.Get()
	// A slow poll can end after the final image was read from disk.
	late := len(e.rec.state.Down) == len(e.rec.inv.Controllers) && e.kept != nil && l.Image.Offset < e.kept.Offset
	if ok && !late {
		e.kept = &l.Image
	}
}

// loadKept reads the image that a revert has saved.
func (e *evaluator) loadKept() error {
	if e.rec.state.Image == "" || !e.rec.state.Runs(plan.RevertRole) {
		return nil
	}
	raw, err := e.deps.Blobs.Get(e.rec.state.Image)
	if err != nil {
		return fmt.Errorf("saved metadata image of %s: %w", e.cfg.Name, err)
	}
	image, err := schema.Image(raw)
	if err != nil {
		return fmt.Errorf("saved metadata image of %s: %w", e.cfg.Name, err)
	}
	e.kept, e.keptIn = image, e.rec.state.Attempt
	return nil
}
