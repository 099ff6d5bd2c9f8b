package revert

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// Inputs are what a plan back is made from, beside the usual.
type Inputs struct {
	planner.Inputs
	State record.State
	// Content answers a kept file by its SHA-256.
	Content func(sha string) ([]byte, error)
}

// Build makes the plan of a way back. The facts choose which of its steps are
// needed; the original files come back byte for byte from what was kept.
func Build(in Inputs) (planner.Built, Choice, error) {
	choice, to := ChooseFor(in), in.Plan.To
	if choice.Refused != "" {
		return planner.Built{}, choice, fmt.Errorf("revert to %s: %s", choice.To, choice.Refused)
	}
	if in.Snapshot = in.settled(); in.Plan.Journey {
		return software(in, choice)
	}
	b := planner.Builder{In: in.Inputs, Contents: map[string][]byte{}, Back: true}
	back := backBuilder{Builder: &b, in: in, choice: choice, written: map[int32]string{}, reducedTo: map[int32]string{}}
	for _, s := range in.Plan.Steps {
		if !slices.Contains(choice.Steps, s.ID) {
			continue
		}
		if err := back.step(s); err != nil {
			return planner.Built{}, choice, fmt.Errorf("revert to %s by route %s: %w", to, choice.Route, err)
		}
	}
	back.warn()
	b.Freeze()
	sealed, err := b.Sealed()
	return planner.Built{Plan: sealed, Contents: b.Contents}, choice, err
}

// ChooseFor returns the choice from which Build makes its plan.
func ChooseFor(in Inputs) Choice {
	if in.Snapshot = in.settled(); in.Plan.Journey {
		return routeToSoftware(in)
	}
	choice := Choose(in.Snapshot, in.Migration.Inventory(), in.Plan.To, in.State)
	enablesMigration := slices.ContainsFunc(in.Plan.Steps, func(s catalog.Step) bool {
		return s.Kind == plan.FlagBack && slices.Contains(choice.Steps, s.ID)
	})
	if choice.Refused == "" && enablesMigration {
		choice.Refused, choice.Unknown = in.whyNoRestartWithFlag()
	}
	return choice
}

// whyNoRestartWithFlag protects the active controller, which is never restarted to enable migration again.
func (in Inputs) whyNoRestartWithFlag() (why string, unknown bool) {
	controllers := in.Migration.Inventory().Controllers
	leader, known := in.Snapshot.Leader(controllers).Get()
	for _, n := range controllers {
		switch {
		case FlagOf(in.Snapshot, n) != LacksRunning:
		case !known:
			return fmt.Sprintf("controller %d runs with migration disabled, and the active controller is unknown; "+
				"the active controller must not be restarted", n.ID), true
		case n.ID == leader.ID:
			return fmt.Sprintf("the active controller %d runs with migration disabled while ZkMigrationState is MIGRATION: "+
				"do not restart any node, and check its server log", n.ID), false
		}
	}
	return "", false
}

// settled leaves out how brokers ran before the last action of the running plan. A broker that it
// has just restarted would otherwise keep its new mode.
func (in Inputs) settled() facts.Snapshot {
	s := in.Snapshot
	if in.State.Run == nil {
		return s
	}
	s.API = maps.Clone(s.API)
	for _, n := range in.Migration.Inventory().Brokers {
		if f, ok := s.API[n.ID]; ok {
			s.API[n.ID] = f.Fresh(in.State.Run.LastEffect)
		}
	}
	return s
}

type backBuilder struct {
	*planner.Builder
	in     Inputs
	choice Choice
	// written is what an earlier step of this plan leaves in a node's file.
	written map[int32]string
	// reducedTo says of brokers whose original nobody kept what they get instead.
	reducedTo map[int32]string
}

func (b *backBuilder) step(s catalog.Step) error {
	switch s.Kind {
	case plan.FlagBack:
		return b.flagBack(s.Step)
	case plan.Roll:
		return b.roll(s)
	case plan.StopControllers:
		if err := b.requireListedDirs(); err != nil {
			return err
		}
		b.stopControllers(s.Step)
	case plan.Follow:
		b.follow(s.Step)
	default:
		return b.Builder.Step(s)
	}
	return nil
}

// stopControllers stops all, the active one last by waiting for the others
// first, keeps what the log held, and sees to it that none starts again.
func (b *backBuilder) stopControllers(step plan.Step) {
	controllers := b.in.Migration.Inventory().Controllers
	step.Sentence = fmt.Sprintf("stop controllers %s permanently, the active controller last, and archive their log directories", humanize.Numbers(cluster.IDs(controllers)))
	if !b.choice.Down {
		step.Actions = append(step.Actions, plan.Action{ID: "save-image", Kind: plan.SaveImage, Stage: 0})
	}
	leader, known := b.in.Snapshot.Leader(controllers).Get()
	if known && len(controllers) > 1 {
		step.Actions = append(step.Actions, plan.Action{ID: "await-dual-write", Kind: plan.AwaitDualWrite, Stage: 2})
	}
	for _, n := range b.in.Migration.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		stage := 1
		if known && leader.ID == n.ID {
			stage = 3
		}
		step.Batch = append(step.Batch, n.ID)
		step.Actions = append(step.Actions, plan.Action{ID: fmt.Sprintf("stop-%d", n.ID), Kind: plan.Stop, Stage: stage, Node: &n.ID, Argv: n.Commands.Stop})
		if len(n.Commands.Disable) > 0 {
			step.Actions = append(step.Actions, plan.Action{ID: fmt.Sprintf("disable-%d", n.ID), Kind: plan.Disable, Stage: 4, Node: &n.ID, Argv: n.Commands.Disable})
		}
		for i, dir := range n.LogDirs {
			step.Actions = append(step.Actions, plan.Action{ID: fmt.Sprintf("archive-%d-%d", n.ID, i), Kind: plan.Archive, Stage: 5, Node: &n.ID, Path: dir,
				Argv: []string{"mv", "-T", "--", dir, dir + ".migrator-reverted-" + b.mark(n.ID, dir)}})
		}
	}
	// Until its directory is archived, a controller can be started again and commit further changes.
	step.Actions = append(step.Actions, plan.Action{ID: "save-final-image", Kind: plan.SaveFinalImage, Stage: 6})
	b.Add(step)
}

// mark ends the name under which a controller's folder is kept aside. No earlier
// way back may have used it, whatever journal that had: the move would fail with
// all controllers down. Formatting gives each folder an id of its own; without
// one the journal's beginning and the attempt tell.
func (b *backBuilder) mark(id int32, dir string) string {
	metas, _ := b.in.Snapshot.Meta[id].Get()
	for _, m := range metas {
		if m.Dir == dir && m.DirectoryID != "" && !strings.Contains(m.DirectoryID, "/") {
			return m.DirectoryID
		}
	}
	if s := b.in.State; !s.Started.IsZero() {
		return fmt.Sprintf("%s-%d", s.Started.UTC().Format("20060102T150405"), s.Attempt)
	}
	return fmt.Sprint(b.in.State.Attempt)
}

// follow ends the time without a controller; where our own topic is there, a
// metadata write of ours shows that it has ended.
func (b *backBuilder) follow(step plan.Step) {
	if gates.OnlyBrokerDown(b.in.Snapshot, b.in.Migration.Inventory()) && !slices.Contains(b.choice.Steps, catalog.BackToMigration) {
		return // the broker becomes the controller when it starts in ZooKeeper mode
	}
	if c := b.in.Migration.Canary; !c.Off && b.canaryThere() {
		step.Actions = []plan.Action{{ID: "write-metadata", Kind: plan.MetadataWrite, Topic: c.Topic}}
	}
	b.Add(step)
}

// canaryThere: our topic exists, by the journal or, where the journal was lost,
// by what the cluster shows.
func (b *backBuilder) canaryThere() bool {
	md, ok := b.in.Snapshot.Metadata.Get()
	return b.in.State.CanaryTopic || ok && slices.ContainsFunc(md.Partitions, func(p facts.Partition) bool { return p.Topic == b.in.Migration.Canary.Topic })
}

// flagBack gives each controller the flag that it lacks, never touching the
// leader. One that runs with the flag and whose file lacks it gets the file only.
func (b *backBuilder) flagBack(of plan.Step) error {
	for _, n := range stoppedFirst(b.in.Migration.Nodes, b.in.Snapshot) {
		if n.Role != cluster.Controller {
			continue
		}
		lack := FlagOf(b.in.Snapshot, n.Node)
		if lack == LacksNothing {
			continue
		}
		before, after, diff, err := b.Undoing(b.lastMigratingFile(n)).Render(n, cluster.KRaftMigrating)
		if err != nil {
			return err
		}
		step := of
		step.ID, step.Batch, step.Diffs = fmt.Sprintf("%s-%d", of.ID, n.ID), []int32{n.ID}, []plan.Diff{diff}
		write := plan.Action{ID: fmt.Sprintf("write-%d", n.ID), Kind: plan.Write, Stage: 1, Node: &n.ID, Path: n.Properties, Before: before, After: after}
		if lack == LacksInFile {
			step.Sentence = fmt.Sprintf("enable migration again in the properties file of controller %d, without a restart", n.ID)
			step.Actions, step.Before, step.Done = []plan.Action{write}, []string{gates.StateMigration}, []string{gates.StateMigration}
		} else {
			step.Sentence = fmt.Sprintf("restart controller %d with migration enabled again", n.ID)
			step.Actions = []plan.Action{{ID: fmt.Sprintf("stop-%d", n.ID), Kind: plan.Stop, Stage: 0, Node: &n.ID, Argv: n.Commands.Stop}, write,
				{ID: fmt.Sprintf("start-%d", n.ID), Kind: plan.Start, Stage: 2, Node: &n.ID, Argv: n.Commands.Start}}
			step.Done = catalog.AfterRestart(cluster.Controller, cluster.KRaftMigrating)
		}
		if !b.choice.migrated { // that gate could never pass
			waitsForMigration := func(g string) bool { return g == gates.StateMigration }
			step.Before, step.Done = slices.DeleteFunc(slices.Clone(step.Before), waitsForMigration), slices.DeleteFunc(step.Done, waitsForMigration)
		}
		b.Add(step)
	}
	return nil
}

// saved answers the file that a broker had in a mode, byte for byte. One that
// is in that mode and that we never wrote is its operator's and stays as it is.
func (b *backBuilder) saved(n config.Node, mode cluster.Mode) (before, after string, diff plan.Diff, err error) {
	before, now, err := b.present(n)
	if err != nil {
		return "", "", plan.Diff{}, err
	}
	e, known, err := b.recorded(n, mode)
	if err == nil && !known {
		e, known, err = b.unrecorded(n, mode, before, now)
	}
	if err != nil {
		return "", "", plan.Diff{}, err
	}
	if !known {
		return b.reduced(n, mode, before, now)
	}
	reason := "the previous file, byte for byte"
	if e.source == convertedSource {
		reason = "the current file, with the configs for ZooKeeper"
	}
	if relisted, changed := b.relisted(e, mode, now); changed {
		e, reason = relisted, "the previous file, updated with the controllers that replaced lost ones"
	}
	b.Contents[before], b.Contents[e.sha] = now, e.data
	b.written[n.ID] = e.sha
	return before, e.sha, plan.Diff{Node: n.ID, Host: n.Host, Path: n.Properties, Unified: configgen.Diff(n.Properties, now, e.data),
		Reasons: []plan.Reason{{Key: "(whole file)", Op: "restore", Reason: reason, Source: e.source}}, Notes: []string{}}, nil
}

// unrecorded is the file where the journal does not know it; not found where
// the present one can be reduced to it.
func (b *backBuilder) unrecorded(n config.Node, mode cluster.Mode, before string, now []byte) (earlier, bool, error) {
	is, err := configgen.Mode(now, n.Role)
	if err != nil {
		return earlier{}, false, fmt.Errorf("%s of broker %d: %w", n.Properties, n.ID, err)
	}
	if is == mode {
		return earlier{before, now, "on the node"}, true, nil
	}
	e, known, err := b.copied(n, mode, now)
	if err == nil && !known && is == cluster.KRaft {
		if derived, ok := b.fromPeers(n, mode); ok {
			return derived, true, nil
		}
		converted, why := b.converted(n, mode, now)
		if why == nil {
			return converted, true, nil
		}
		err = fmt.Errorf("the journal does not contain the properties file that broker %d had in %s mode, and there is no current backup next to %s.%s It cannot be derived, because %v: "+
			"get that file from configuration management or a backup, put it on the node as `%s.migrator-<first 12 digits of its SHA-256>.bak`, and repeat the command", n.ID, mode, n.Properties, b.outdatedBackups(n, mode, now), why, n.Properties)
		if planner.CanJoin(n) && !b.in.State.Adopt {
			err = fmt.Errorf("%w. If the broker was added during the migration and no revert has begun, run %s instead", err, cmdline.For(b.In.Migration.Name, "migrator node add --node %v", n.ID).Code())
		}
	}
	return e, known, err
}

// present is a broker's file as this plan will find it.
func (b *backBuilder) present(n config.Node) (sha string, content []byte, err error) {
	if sha, ok := b.written[n.ID]; ok {
		return sha, b.Contents[sha], nil
	}
	f := b.in.Snapshot.Files[n.ID]
	file, ok := f.Get()
	switch {
	case !ok:
		return "", nil, fmt.Errorf("%s of broker %d cannot be read: %s", n.Properties, n.ID, f.Cause())
	case !file.Exists:
		return "", nil, fmt.Errorf("%s of broker %d does not exist: first restore the file that the broker is running with", n.Properties, n.ID)
	default:
		return file.SHA256, file.Content, nil
	}
}

// reduced is the present file without what a plan forward adds: all that can be
// done for a broker whose original nobody kept.
func (b *backBuilder) reduced(n config.Node, mode cluster.Mode, before string, now []byte) (string, string, plan.Diff, error) {
	out, err := b.RenderFrom(n, mode, before, now)
	if err != nil {
		return "", "", plan.Diff{}, err
	}
	b.Contents[before], b.Contents[out.After] = now, out.File
	b.written[n.ID] = out.After
	b.reducedTo[n.ID] = fmt.Sprintf("The original properties file of broker %d is unknown: it is not in the journal, and there is no current backup next to %s.%s The broker gets its current file without the lines that %s mode rejects, which may differ from the original. "+
		"To restore the original instead, put it on the node as `%s.migrator-<first 12 digits of its SHA-256>.bak`.", n.ID, n.Properties, b.outdatedBackups(n, mode, now), mode, n.Properties)
	return before, out.After, out.Diff, nil
}
