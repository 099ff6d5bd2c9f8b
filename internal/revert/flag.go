package revert

import (
	"fmt"
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Lack says where a controller lacks the migration flag.
type Lack string

const (
	LacksNothing Lack = ""
	LacksInFile  Lack = "file"    // it runs with the flag or not at all; its next start would be without
	LacksRunning Lack = "running" // it runs, or is starting, without the flag
)

// FlagOf answers what a controller lacks, as far as it is known. One that gives
// no answer yet may be starting with what its file says.
func FlagOf(s facts.Snapshot, n cluster.Node) Lack {
	mode, answers := s.Mode(n).Get()
	if answers && mode == cluster.KRaft {
		return LacksRunning
	}
	file, read := s.Files[n.ID].Get()
	if !read || !file.Exists || file.Mode != cluster.KRaft {
		return LacksNothing
	}
	if running, known := s.Running[n.ID].Get(); answers || known && !running {
		return LacksInFile
	}
	return LacksRunning
}

// unknownFlag names a controller that cannot be read while the running plan changes its flag. A
// revert without a step for it would leave a controller that finalizes the migration if elected.
func unknownFlag(s record.State, snap facts.Snapshot, inv cluster.Inventory) string {
	for _, n := range inv.Controllers {
		if f := snap.Files[n.ID]; s.Run != nil && !f.Known() && slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool {
			return step.Writes(n.ID) != "" && (step.Kind == plan.FlagBack && s.Pending(step) || step.Kind == plan.Roll && !s.Run.OpenedAtOf[step.ID].IsZero())
		}) {
			return fmt.Sprintf("it is unknown whether controller %d has migration enabled (%s): pause the migration, and restore the connection to its host", n.ID, f.Cause())
		}
	}
	return ""
}

// lastMigratingFile returns a controller's newest saved file with migration enabled, or nil. That is
// the expected file if an operator has removed the flag, and otherwise the one that finalize has replaced.
func (b *backBuilder) lastMigratingFile(n config.Node) []byte {
	known := b.in.State.Nodes[n.ID]
	for _, sha := range []string{known.File, known.Migrating} {
		file, _ := b.in.Content(sha) // a file that was not saved has no mode
		if mode, _ := configgen.Mode(file, n.Role); mode == cluster.KRaftMigrating {
			return file
		}
	}
	return nil
}

// stoppedFirst orders the nodes for flagBack. No controller can restart until the stopped ones are
// back, and those must not start before their files have the flag.
func stoppedFirst(nodes []config.Node, snap facts.Snapshot) []config.Node {
	var stopped, others []config.Node
	for _, n := range nodes {
		if snap.Stopped(n.ID) {
			stopped = append(stopped, n)
		} else {
			others = append(others, n)
		}
	}
	return append(stopped, others...)
}
