package planner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// BuildRestart makes the plan that restarts nodes with their current files, the controllers first.
func BuildRestart(in Inputs, s record.State, ids []int32, stored Contents) (Built, error) {
	in.Plan = catalog.Plan{Name: plan.NodeRestart, From: s.Phase, To: s.Phase, OnDemand: true}
	in.Nodes = s.Nodes
	b := Builder{In: in, Contents: map[string][]byte{}}
	dualWrite, err := b.dualWriting()
	if err != nil {
		return Built{}, err
	}
	flagless := gates.FlagOnlyInFile(in.Snapshot, in.Migration.Inventory().Controllers)
	switch {
	case dualWrite && len(lists.Without(ids, flagless)) == 0:
		ids, err = flagless, b.restartWithFlag(flagless)
	case dualWrite && len(ids) == 1 && in.Snapshot.MissedTakeover(ids[0]):
		err = b.restartIntoMigration(ids[0], s)
	default:
		err = b.restartByMode(ids, s, stored, dualWrite)
	}
	if err != nil {
		return Built{}, err
	}
	if !betweenHooks(s.Run) {
		b.Freeze()
	}
	b.keepFiles()
	p, err := b.Sealed()
	p.Restarts = ids
	return Built{Plan: p, Contents: b.Contents}, err
}

// CheckRestart repeats the checks of BuildRestart that parse no file, so that a status can afford them.
func CheckRestart(in Inputs, s record.State, ids []int32) error {
	b, expected := Builder{In: in}, s.Expected()
	_, err := b.dualWriting()
	for _, id := range ids {
		if err == nil {
			_, _, err = b.acceptedFile(id, expected)
		}
	}
	return err
}

// EditedError is the refusal to restart a node whose file has an edit that was not accepted.
type EditedError struct{ Node cluster.Node }

func (e *EditedError) Error() string {
	return "the properties file of " + e.Node.Name() + " was edited"
}

// restartWithFlag restarts all controllers that run with migration disabled, because the alarm
// holds every other step until none is left.
func (b *Builder) restartWithFlag(ids []int32) error {
	b.only = map[int32]bool{}
	for _, id := range ids {
		b.only[id] = true
	}
	return b.Roll(catalog.RestartWithFlag(), b.unchanged)
}

// restartIntoMigration gives a broker the file and the Kafka version of the plan load.
func (b *Builder) restartIntoMigration(id int32, s record.State) error {
	n, file, err := b.acceptedFile(id, s.Expected())
	switch {
	case err != nil:
		return err
	case file.Mode == cluster.KRaft:
		return wrongMode(n, cluster.ZK)
	}
	b.only, b.In.Plan.Installs = map[int32]bool{id: true}, cluster.Bridge
	return b.Roll(catalog.RestartIntoMigration(), b.Render)
}

func (b *Builder) restartByMode(ids []int32, s record.State, stored Contents, dualWrite bool) error {
	type group struct {
		role cluster.Role
		mode cluster.Mode
	}
	groups := map[group]map[int32]bool{}
	for _, id := range ids {
		n, mode, err := b.restartable(id, s)
		if err = cmp.Or(err, b.requirePinnedKeys(n, s, stored)); err != nil {
			return err
		}
		g := group{n.Role, mode}
		if groups[g] == nil {
			groups[g] = map[int32]bool{}
		}
		groups[g][id] = true
	}
	controllers := group{cluster.Controller, cluster.KRaftMigrating}
	if b.In.Snapshot.Ended() {
		controllers.mode = cluster.KRaft
	}
	for _, g := range []group{controllers, {cluster.Broker, cluster.KRaft}, {cluster.Broker, cluster.ZKMigrating}, {cluster.Broker, cluster.ZK}} {
		if b.only = groups[g]; b.only == nil {
			continue
		}
		delete(groups, g)
		roll := catalog.Restart(g.role, g.mode, dualWrite)
		if err := b.Roll(roll, b.unchanged); err != nil {
			return err
		}
		b.Add(catalog.AfterRestarts(roll, dualWrite))
	}
	if len(groups) > 0 {
		return errors.New("zookeeper.metadata.migration.enable on a controller does not match the phase: follow " + cmdline.For(b.In.Migration.Name, "migrator status").Code() + " first")
	}
	mayChangeConfigs := func(id int32) bool {
		comparedLater := slices.ContainsFunc(s.Starts(), func(a plan.Action) bool { return *a.Node == id }) // by the interrupted step
		return comparedLater || b.editedFreely(id, s)
	}
	for i, step := range b.Steps {
		if slices.ContainsFunc(step.Batch, mayChangeConfigs) {
			b.Steps[i].Done = lists.Without(step.Done, []string{gates.SettingsInForce})
			b.Steps[i].Before = lists.Without(step.Before, []string{gates.SettingsKnown})
		}
	}
	return nil
}

// dualWriting fails while it is unclear which controller would handle a restart.
func (b *Builder) dualWriting() (bool, error) {
	snap := b.In.Snapshot
	holder, known := snap.Holder.Get()
	switch {
	case snap.Migrated():
		return !snap.Ended(), nil
	case !known:
		return false, fmt.Errorf("/controller is unknown: %s", snap.Holder.Cause())
	case holder.KRaft():
		return false, errors.New("the metadata migration is in progress, or the quorum is unreachable: follow " + cmdline.For(b.In.Migration.Name, "migrator status").Code() + " first")
	default:
		return false, nil
	}
}

// restartable returns the mode in which a node runs and would start again.
func (b *Builder) restartable(id int32, s record.State) (config.Node, cluster.Mode, error) {
	n, file, err := b.acceptedFile(id, s.Expected())
	mode, _ := b.In.Snapshot.Mode(n.Node).Get()
	switch {
	case err != nil:
		return n, "", err
	case b.In.Snapshot.MissedTakeover(id):
		command := cmdline.For(b.In.Migration.Name, "migrator node restart --node %v", id).Code()
		return n, "", fmt.Errorf("%s runs in ZooKeeper mode under a KRaft controller: run %s first", n.Name(), command)
	case file.Mode != mode:
		return n, "", wrongMode(n, mode)
	}
	return n, mode, cmp.Or(requireStartable(n, file.Content), b.requireDynamicConfigs(n, file))
}

func wrongMode(n config.Node, running cluster.Mode) error {
	return fmt.Errorf("%s runs in %s mode, but its properties file is not for that mode: restore the file first", n.Name(), running)
}

// acceptedFile returns the file of a responding node, unless it has an edit that needs acceptance.
func (b *Builder) acceptedFile(id int32, recorded map[int32]string) (n config.Node, file facts.File, err error) {
	n, listed := b.In.Migration.Node(id)
	file, read := b.In.Snapshot.Files[id].Get()
	expected, watched := recorded[id]
	switch {
	case !listed:
		err = fmt.Errorf("node %d is not in migrations.yaml, or is lost", id)
	case !b.In.Snapshot.Mode(n.Node).Known():
		err = fmt.Errorf("%s does not respond: follow %s to bring it back", n.Name(), cmdline.For(b.In.Migration.Name, "migrator status").Code())
	case !read:
		err = fmt.Errorf("%s of %s cannot be read: %s", n.Properties, n.Name(), b.In.Snapshot.Files[id].Cause())
	case watched && file.SHA256 != expected:
		err = &EditedError{n.Node}
	}
	return n, file, err
}

// unchanged keeps a node's file. The step still writes it, because that delivers it to a container or pod.
func (b *Builder) unchanged(n config.Node, _ cluster.Mode) (before, after string, diff plan.Diff, err error) {
	file, _ := b.In.Snapshot.Files[n.ID].Get()
	return file.SHA256, file.SHA256, plan.Diff{}, nil
}

// editedFreely reports a file that no plan has written, and that may have changed since its node started.
func (b *Builder) editedFreely(id int32, s record.State) bool {
	file, _ := b.In.Snapshot.Files[id].Get()
	unwatched := s.Phase == cluster.Initial && s.Nodes[id].BeforeEdit == ""
	return !s.Nodes[id].Wrote && (unwatched || file.SHA256 != s.Nodes[id].File)
}

// requirePinnedKeys applies the rule of `node accept` to a file that needs no acceptance.
func (b *Builder) requirePinnedKeys(n config.Node, s record.State, stored Contents) error {
	if s.Phase == cluster.Initial || !b.editedFreely(n.ID, s) {
		return nil
	}
	before, err := stored(s.Nodes[n.ID].File)
	if err != nil {
		return fmt.Errorf("the journal has no properties file of %s: %w", n.Name(), err)
	}
	file, _ := b.In.Snapshot.Files[n.ID].Get()
	keys, err := configgen.Endangering(before, file.Content)
	if len(keys) > 0 {
		return fmt.Errorf("%s of %s must not change during the migration: restore its properties file", humanize.List(keys, maxNamedKeys), n.Name())
	}
	return err
}
