// Package dryrun looks at a cluster without a service: nothing is written, no lock is
// taken, and no journal says what was done before.
package dryrun

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/restartorder"
	"migrator/internal/revert"
)

// Seen is what was found.
type Seen struct {
	Snapshot  facts.Snapshot
	ClusterID string
	Located   phases.Located
	Offered   cluster.Phase // whose plan comes next, by the facts alone
	Next      catalog.Plan  // that plan, or the one of a journey in its place
	Judgement gates.Judgement
	Holding   []gates.Judged // what keeps a phase that was begun from its end
}

const (
	leastRounds = 2 // the second finds connections open and the slow reads ended
	mostRounds  = 6
)

// Look observes until the gates pass or a few rounds have gone by: some gates
// need to see something move. kept are brokers whose earlier files are wanted.
func Look(ctx context.Context, m config.Migration, want cluster.Phase, kept []int32, log *slog.Logger) (Seen, error) {
	return look(ctx, m, want, kept, log, mostRounds)
}

// Glance is Look for a caller that needs no gate to pass, and expects that some reads fail.
func Glance(ctx context.Context, m config.Migration) (Seen, error) {
	return look(ctx, m, "", nil, slog.New(slog.DiscardHandler), leastRounds)
}

func look(ctx context.Context, m config.Migration, want cluster.Phase, kept []int32, log *slog.Logger, rounds int) (out Seen, err error) {
	o, err := observe.New(m, observe.Deps{Log: log})
	if err != nil {
		return Seen{}, err
	}
	defer func() {
		if closed := o.Close(); closed != nil {
			log.Warn("a reader did not stop", "error", closed.Error())
		}
	}()
	var memory gates.Memory
	for round := range sleep.Poll(ctx, m.Gates.PollInterval) {
		out.Snapshot = o.Round(ctx, observe.Want{Files: true, Meta: true, MinISR: true, Topics: true, Size: true, Placeholder: true,
			Restarts: m.Roll.RestartTime == 0, Quorum: true, Log: true, Kept: kept, Settings: responding(m, out.Snapshot)})
		if err := ctx.Err(); err != nil {
			return Seen{}, err
		}
		if m.Journey() && out.Snapshot.Ended() {
			out.Snapshot.LeaveZooKeeper()
		}
		out.ClusterID, _ = out.Snapshot.ClusterID.Get()
		assumeWritable(&out.Snapshot)
		out.Located = phases.LocateUnrecorded(out.Snapshot, m.Inventory())
		memory = out.judge(m, memory, want)
		if round+1 == rounds || round+1 >= leastRounds && out.settled(m) {
			return out, out.limitError(m)
		}
	}
	return Seen{}, ctx.Err()
}

// limitError names the cause of a broker's silence, which would look like a fault of the network or of TLS.
func (s Seen) limitError(m config.Migration) error {
	log, _ := s.Snapshot.Log.Get()
	if len(log.Limited()) == 0 {
		return nil
	}
	return fmt.Errorf("broker %s has the connection limit that precedes its stop, and serves no client: unless a service is running, run %s",
		humanize.Numbers(log.Limited()), cmdline.For(m.Name, "migrator node remove-limit").Code())
}

// assumeWritable: a server serves an ordinary session only within a quorum, so
// an answer is as much as can be known of a majority without a write.
func assumeWritable(s *facts.Snapshot) {
	if s.ClusterID.Known() && !s.Writable.Known() {
		s.Writable = facts.Known(true, "a regular ZooKeeper session (no write was attempted)", s.ClusterID.Begun())
	}
}

// judge judges the gates for leaving the located phase and for the next plan.
func (s *Seen) judge(m config.Migration, memory gates.Memory, want cluster.Phase) gates.Memory {
	here := s.Located.Phase
	if !s.Located.OK {
		here = cluster.Initial
	}
	state := s.state(m)
	state.Phase = here
	// Nothing is known of earlier approvals: a soak or drill that passed before counts for the service only.
	view := gates.View{Snapshot: s.Snapshot, Settings: phases.GateSettings(m, s.ClusterID, s.Snapshot, nil), Phase: here, Onward: state.Onward, DrillsWanted: m.Drill.Kinds, Now: time.Now(), Memory: memory,
		Soak: gates.Soak{Required: m.Soak(cluster.DualWrite)}}
	if here == cluster.Initial {
		view.Expected = s.provisioned(m)
	}
	done, memoryAfter := gates.Judge(memory, view, offlineSets(phases.Sets(state, s.Snapshot, m.Inventory(), restartorder.Ahead{}, config.Gates{GoodPolls: 1}, traffic.Summary{})))
	s.Offered, s.Holding = here, nil
	if phases.PhaseComplete(state, done, false) {
		if next, ok := catalog.Next(here); ok {
			s.Offered = next
		}
	}
	if s.Offered == here && (here == cluster.Load || here == cluster.Hybrid || len(view.Expected) > 0) {
		s.Holding = slices.DeleteFunc(done.Verdicts, func(v gates.Judged) bool {
			return v.Result == gates.Pass || !slices.Contains(v.Sets, phases.DoneKey(here))
		})
	}
	if want != "" {
		s.Offered = want
	}
	row, _ := catalog.To(s.Offered)
	if first, ok := phases.CourseOf(m, state, s.Snapshot).First(here); ok && want == "" && (here == cluster.Initial || state.Onward) {
		row = first
	}
	if a := phases.AdoptionOf(m, state, s.Snapshot, nil); a != nil && want == "" && s.showsManualSetup(*a) {
		row, s.Holding = a.Plan, nil // the plan is their remedy
	}
	s.Next, s.Offered = row, row.To
	enter := row.EnterAt(here, s.Snapshot.Migrated())
	switch { // no plan can start, and the remedies of its gates could do harm
	case s.Located.Refused != "":
		enter, s.Holding = []string{gates.MigrationOurs}, nil
	case !s.Located.OK && s.Snapshot.UnderWay(m.Inventory().Brokers):
		enter = nil
	}
	// The watch gates as of the service, the plan's own on top.
	sets := []gates.Set{{Key: phases.WatchSet, Blocks: "everything", Need: 1, Gates: []string{gates.ClusterID, gates.Inventory, gates.FilesOurs}},
		{Key: phases.EnterKey(row.Name), Blocks: "the plan " + row.Name, Need: 1, Gates: enter}}
	s.Judgement, _ = gates.Judge(memory, view, offlineSets(sets))
	return memoryAfter
}

// provisioned returns the file hashes of the controllers that run in migration mode. Without a
// journal, they count as migrator's, and the gates of initial report what their quorum lacks.
func (s *Seen) provisioned(m config.Migration) map[int32]string {
	hashes := map[int32]string{}
	for _, n := range m.Inventory().Controllers {
		running, _ := s.Snapshot.Running[n.ID].Get()
		if file, _ := s.Snapshot.Files[n.ID].Get(); running && file.Mode == cluster.KRaftMigrating {
			hashes[n.ID] = file.SHA256
		}
	}
	return hashes
}

func offlineSets(sets []gates.Set) []gates.Set {
	for i := range sets {
		sets[i].Gates = slices.DeleteFunc(slices.Clone(sets[i].Gates), func(name string) bool { return gates.ProfileOf(name).Has(gates.Served) })
	}
	return sets
}

// settled: looking again can change nothing for the better.
func (s *Seen) settled(m config.Migration) bool {
	if !s.Snapshot.ClusterID.Known() || s.Snapshot.Begun.IsZero() {
		return true
	}
	unknown := slices.ContainsFunc(s.Judgement.Verdicts, func(v gates.Judged) bool { return v.Result == gates.Unknown })
	early := s.Located.Phase == cluster.Initial || s.Offered != s.Located.Phase
	return !unknown && s.Snapshot.MinISR.Known() && (early || s.Located.Phase == cluster.DualWrite || s.Next.Journey)
}

// Build makes the plan of the phase that comes next, as the service would.
func (s *Seen) Build(m config.Migration) (planner.Built, error) {
	if s.ClusterID == "" {
		return planner.Built{}, fmt.Errorf("/cluster/id cannot be read: %s", s.Snapshot.ClusterID.Cause())
	}
	if !s.Located.OK {
		return planner.Built{}, fmt.Errorf("%s", s.Located.Why)
	}
	next := s.Next
	if next.Journey && next.To != s.Located.Phase {
		return planner.Built{}, fmt.Errorf("the plan %s is built in phase %s, but the cluster is in %s", next.Name, next.To, s.Located.Phase)
	}
	return planner.Build(planner.Inputs{Migration: m, Snapshot: s.Snapshot, ClusterID: s.ClusterID, Attempt: 1, Plan: next, Located: s.Located.Phase})
}

// BuildBack makes the plan of a way back. Without a journal the original files
// are those found beside the present ones, and controllers that do not run
// count as stopped on a way back.
func (s *Seen) BuildBack(m config.Migration, to cluster.Phase) (planner.Built, error) {
	if s.ClusterID == "" {
		return planner.Built{}, fmt.Errorf("/cluster/id cannot be read: %s", s.Snapshot.ClusterID.Cause())
	}
	state, row := s.state(m), catalog.RevertTo(to)
	if to == plan.FormerSoftware {
		row = catalog.Downgrade(state.Phase)
	}
	for _, n := range m.Inventory().Controllers {
		if running, known := s.Snapshot.Running[n.ID].Get(); known && !running {
			state.Down[n.ID] = true
		}
	}
	built, _, err := revert.Build(revert.Inputs{State: state, Content: func(string) ([]byte, error) { return nil, errors.New("there is no journal") },
		Inputs: planner.Inputs{Migration: m, Snapshot: s.Snapshot, ClusterID: s.ClusterID, Plan: row, Located: s.Located.Phase}})
	return built, err
}

// responding returns the controllers that can be asked for their configs.
func responding(m config.Migration, last facts.Snapshot) []int32 {
	return slices.DeleteFunc(cluster.IDs(m.Inventory().Controllers), func(id int32) bool { return !last.API[id].Known() })
}

// showsManualSetup replaces the journal: only a known fault shows that the controllers are not migrator's.
func (s *Seen) showsManualSetup(a phases.Adoption) bool {
	log, _ := s.Snapshot.Log.Get()
	neverMigrates := log.Image.HasState && log.Image.State == cluster.StateNone
	return neverMigrates || len(a.Nodes(planner.Correction.Differs)) > 0
}
