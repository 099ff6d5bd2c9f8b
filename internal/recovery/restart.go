package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// RestartStalled plans the restart of a quorum whose majority is running but commits nothing.
func RestartStalled(s Survey, opts Options) (Plan, error) {
	health := quorum.Judge(s.Assessed())
	if err := cmp.Or(CheckStalled(health, opts), s.guardBlockers()); err != nil {
		return Plan{}, err
	}
	voters := restartOrder(s, health)
	for _, c := range voters {
		if err := s.CheckRestartable(c.ID, opts); err != nil {
			return Plan{}, err
		}
	}
	source, _ := s.referenceHost() // every voter has a log
	b := newBuilder(VerbRestart, s, opts, source, nil)
	b.Found = append(b.Found, health.Headline)
	b.Price = append(b.Price, "No metadata log or properties file is changed. Once the quorum commits again, controllers that respond are not restarted.",
		"A controller that has not stopped after 20 s is killed with the `kill` command of migrations.yaml. Without that command, the step waits for the controller to exit.")
	for _, c := range voters {
		m := s.Machine(c.ID)
		if m.writesNoIdleRecords() {
			b.refuse("%s has metadata.max.idle.interval.ms=0, so an idle quorum cannot be told apart from a stalled one. Change a topic config to test the quorum. If that fails, restart the controllers manually, one at a time, the leader last", m.Name())
		}
		text := "start " + m.Name() + ", which is not running"
		if m.Running {
			text = "restart " + m.Name() + ", unless it responds and the quorum commits"
		}
		b.addStep(RestartController, m, text)
		b.Found = append(b.Found, fmt.Sprintf("%s: %s.", m.Name(), c.State()))
		if m.Combined() {
			b.Price = append(b.Price, fmt.Sprintf("%s is also a broker. That broker goes down with it, and may not return before the quorum works. Until then, the partitions that it leads are unavailable.", m.Name()))
			b.Sentences = append(b.Sentences, fmt.Sprintf("broker %d may stay down", m.ID))
		}
	}
	b.Steps = append(b.Steps, Step{Kind: VerifyCommits, Text: "check that the quorum commits"})
	image, _ := b.log.ImageWithoutACLs() // without an image, hooks are told that a migration may be unfinished
	b.state, b.metadataLevel = image.State, image.Features[cluster.MetadataVersion]
	return b.build()
}

// restartOrder returns the voters in the order of what their restart can cost: stopped ones,
// unresponsive ones, followers, and the leader.
func restartOrder(s Survey, health quorum.Health) []quorum.Controller {
	rank := func(c quorum.Controller) int {
		return slices.Index([]bool{!s.Machine(c.ID).Running, c.Reach != quorum.Answers, !c.Leads, true}, true)
	}
	voters := slices.DeleteFunc(slices.Clone(health.Controllers), func(c quorum.Controller) bool { return !c.Voter })
	slices.SortStableFunc(voters, func(a, b quorum.Controller) int { return rank(a) - rank(b) })
	return voters
}

// CheckStalled refuses every verdict for which a restart is the wrong action.
func CheckStalled(health quorum.Health, opts Options) error {
	next := "Run " + opts.command("status") + " for the next step"
	switch health.Verdict {
	case quorum.Wedged:
		return nil
	case quorum.Healthy:
		next = "No restart is needed"
	case quorum.Lost:
		next = "To plan a recovery, run " + opts.command("recover")
	}
	return RefuseAs(NotStalled, "restart is only for a quorum whose majority is running but commits nothing, and the verdict is %s. %s %s", health.Verdict, health.Headline, next)
}

// CheckRestartable refuses a controller that could not safely start again.
func (s Survey) CheckRestartable(id int32, opts Options) error {
	if err := s.guardHistory(opts); err != nil {
		return err
	}
	m := s.Machine(id)
	switch a := s.Assess(id); {
	case a.Problem == quorum.NotInspected:
		return Refuse("the host of %s was not inspected (%s), so it is unknown whether that controller can safely start. Restore access to the host, or run %s for the manual steps", m.Name(), a.Reason, opts.command("status"))
	case !a.MayStart():
		return Refuse("it is not safe to start %s Run %s for the next step", strings.TrimSpace(describeAssessment(m, a)), opts.command("status"))
	}
	return s.checkKeepsMigrating(m)
}

func (m Host) writesNoIdleRecords() bool {
	return slices.Equal(m.File.List("metadata.max.idle.interval.ms"), []string{"0"})
}

// startHazard is checkKeepsMigrating for advice. A stopped controller's log proves nothing about
// the migration state if the quorum has a leader whose log was not read.
func (s Survey) startHazard(m Host) string {
	if leader, led := s.leader(); led && !leader.Folder.HasLog() {
		return ""
	}
	if err := s.checkKeepsMigrating(m); err != nil {
		return err.Error()
	}
	return ""
}

// checkKeepsMigrating refuses a controller that would end a migration by becoming the leader. The
// running process may have been started with an earlier version of its file.
func (s Survey) checkKeepsMigrating(m Host) error {
	if mode, _ := configgen.Mode(m.File.Bytes(), cluster.Controller); mode == cluster.KRaftMigrating {
		return nil
	}
	source, _ := s.referenceHost()
	if err := source.ReplayError(); err != nil {
		return Refuse("the metadata log of %s cannot be replayed (%v), so it is unknown whether a restart would finalize a migration. Compare the logs with `migrator quorum inspect`", source.Name(), err)
	}
	// The only remaining error is a log from a newer Kafka release, which cannot migrate.
	if image, _ := source.Folder.Log.ImageWithoutACLs(); image.State == cluster.StatePreMigration || image.State == cluster.StateMigration {
		return Refuse("the migration state is %s, but %s of %s lacks zookeeper.metadata.migration.enable=true. Starting that controller could finalize the migration, which cannot be undone. Restore the property and the ZooKeeper configs in that file, and repeat this command", image.State, m.Properties, m.Name())
	}
	return nil
}
