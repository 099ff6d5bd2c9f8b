package planner

import (
	"errors"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// WillRestart reports whether a remaining step of the running plan restarts the node.
func WillRestart(s record.State, id int32) bool {
	if s.Run == nil || len(s.Left([]int32{id})) == 0 {
		return false
	}
	return slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool {
		return slices.Contains(step.Batch, id) && s.Run.Done[step.ID].IsZero() && step.Stops(id)
	})
}

// newcomers are the brokers that were listed after the last approval. No plan has read their files.
func newcomers(s record.State, m config.Migration) []int32 {
	all := cluster.IDs(m.Inventory().Brokers)
	if ids := slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return s.Nodes[id].File != "" }); len(ids) < len(all) {
		return ids
	}
	return nil
}

// CanJoin reports that migrator can prepare the files of this broker while it is stopped.
func CanJoin(n config.Node) bool {
	return !n.Access.IsManual() && !n.Access.IsPod() && n.Deliver == nil
}

type memberBuilder struct {
	*Builder
	state  record.State
	stored Contents
	node   config.Node
	member plan.Member
}

// BuildMember makes the named plan for one broker. m includes the lost and the absent brokers.
func BuildMember(name string, id int32, m config.Migration, s record.State, snap facts.Snapshot, stored Contents) (Built, error) {
	n, listed := m.Node(id)
	switch {
	case !listed:
		return Built{}, fmt.Errorf("the service does not know node %d: list it in migrations.yaml, and reload the service", id)
	case n.Role != cluster.Broker:
		return Built{}, fmt.Errorf("node %d is a controller: use %s", id, cmdline.For(m.Name, "migrator quorum replace").Code())
	case !CanJoin(n) && (name != plan.NodeRemove || !s.Nodes[id].Lost):
		return Built{}, fmt.Errorf("broker %d is operated manually, is a pod, or uses `deliver`, which this command does not support", id)
	}
	in := Inputs{Migration: m, Snapshot: snap, ClusterID: s.ClusterID, Plan: catalog.Plan{Name: name, From: s.Phase, To: s.Phase, OnDemand: true}}
	b := memberBuilder{Builder: &Builder{In: in, Contents: map[string][]byte{}}, state: s, stored: stored, node: n, member: plan.Member{Node: id}}
	build := b.join
	if name == plan.NodeRemove {
		build = b.leave
	}
	if err := build(); err != nil {
		return Built{}, err
	}
	if !betweenHooks(s.Run) {
		b.Freeze()
	}
	b.keepFiles()
	p, err := b.Sealed()
	if p.Member = &b.member; err == nil {
		p, err = p.Seal()
	}
	return Built{Plan: p, Contents: b.Contents}, err
}

// betweenHooks reports that a plan has run its freeze hook and will run its thaw hook, so that a
// plan that suspends it needs neither.
func betweenHooks(run *record.Run) bool {
	if run == nil {
		return false
	}
	_, freezes := run.Plan.Step("freeze")
	frozen := !freezes || run.Actions["freeze"].Succeeded() || !run.Done["freeze"].IsZero()
	return frozen && run.OpenedAtOf["thaw"].IsZero()
}

func (b *memberBuilder) action(kind plan.ActionKind, stage int, argv []string) plan.Action {
	return plan.Action{ID: fmt.Sprintf("%s-%d", kind, b.node.ID), Kind: kind, Stage: stage, Node: &b.node.ID, Argv: argv}
}

func (b *memberBuilder) leave() error {
	n := b.node
	md, _ := b.In.Snapshot.Metadata.Get() // the gates wait for what is unknown
	on := gates.OnBroker(md, n.ID)
	switch log, known := b.In.Snapshot.Log.Get(); {
	case b.state.Nodes[n.ID].Absent != "" && known && log.Image.Brokers[n.ID].Incarnation == "":
		return fmt.Errorf("broker %d is not part of the cluster: delete it from migrations.yaml, and reload the service", n.ID)
	case known && log.Image.State != cluster.StateMigration:
		return errors.New("a broker cannot be unregistered until Kafka has migrated the metadata: let the plan load restart all brokers first")
	case len(on) > 0:
		return fmt.Errorf("broker %d still has replicas (%d, such as %s). %s", n.ID, len(on), sanitize.Line(on[0]), gates.Remedy(gates.NoReplicas))
	}
	stop, unregister := catalog.Leave()
	if !b.state.Nodes[n.ID].Lost {
		file, read := b.In.Snapshot.Files[n.ID].Get()
		if !read {
			return fmt.Errorf("the host of broker %d cannot be read: if it is gone, first run %s", n.ID, cmdline.For(b.In.Migration.Name, "migrator node declare-lost --node %v --reason TEXT", n.ID).Code())
		}
		b.member.Found = file.SHA256
		stop.Sentence, stop.Batch, stop.Actions = "stop "+n.Name()+" permanently", []int32{n.ID}, []plan.Action{b.action(plan.Stop, 0, n.Commands.Stop)}
		stop.Warnings = []string{"Disable the broker's service afterward: it registers again if it is started. Its data is not deleted."}
		b.Add(stop)
	}
	unregister.Sentence, unregister.Actions = "unregister "+n.Name(), []plan.Action{{ID: "unregister", Kind: plan.Unregister}}
	b.Add(unregister)
	return nil
}

func (b *memberBuilder) join() error {
	n, snap := b.node, b.In.Snapshot
	found, read := snap.Files[n.ID].Get()
	if !read {
		return fmt.Errorf("%s of broker %d cannot be read: %s", n.Properties, n.ID, snap.Files[n.ID].Cause())
	}
	running, serving := snap.Mode(n.Node).Get()
	file, notes, err := b.wantedFile(found, serving)
	if err != nil {
		return err
	}
	mode, err := configgen.Mode(file, n.Role)
	if err != nil {
		return err
	}
	if file, err = b.withDynamicConfigs(file, found.Mode, mode); err != nil {
		return err
	}
	b.member.Found, b.member.File = found.SHA256, b.keep(file)
	metas, err := b.metaActions(file)
	if err != nil {
		return err
	}
	for _, a := range metas {
		notes = append(notes, sanitize.Line(a.Path)+" gets version 0 of meta.properties, which works in every mode.")
	}
	emptied := slices.ContainsFunc(metas, func(a plan.Action) bool { return a.Kind == plan.CreateMeta })
	switch {
	case serving && emptied:
		return fmt.Errorf("broker %d is running, but the meta.properties of a log directory is missing or unreadable: stop the broker first", n.ID)
	case serving && running == mode && b.member.Found == b.member.File:
		b.Add(plan.Step{ID: "convert", Kind: plan.Membership, Sentence: "make " + n.Name() + " revertible, without a restart", Actions: metas, Warnings: notes, Undo: "nothing to undo"})
		return nil
	}
	step := catalog.Join(mode, serving)
	if len(b.In.Migration.Gates.Command) == 0 {
		step.Before = slices.DeleteFunc(step.Before, func(g string) bool { return g == gates.OwnCommand })
	}
	verb := "start"
	if serving {
		verb = "restart"
		one := []plan.Step{{Batch: []int32{n.ID}, Actions: []plan.Action{{Kind: plan.Write, Node: &n.ID, After: b.member.File}}}}
		if err := b.addImpact(one); err != nil {
			return err
		}
		step.Impact, step.MinISR = one[0].Impact, one[0].MinISR
	}
	if emptied {
		notes = append(notes, "Check that the broker's volumes are mounted. It copies its replicas into each directory that has no meta.properties.")
	}
	write := b.action(plan.Write, 2, nil)
	write.Path, write.Before, write.After = n.Properties, b.member.Found, b.member.File
	step.ID, step.Sentence, step.Batch, step.Warnings = fmt.Sprint("join-", n.ID), fmt.Sprintf("%s %s in %s", verb, n.Name(), mode.Name()), []int32{n.ID}, notes
	step.Actions = slices.Concat([]plan.Action{b.action(plan.Stop, 0, n.Commands.Stop)}, metas, []plan.Action{write, b.action(plan.Start, 3, n.Commands.Start)})
	step.Diffs = []plan.Diff{{Node: n.ID, Host: n.Host, Path: n.Properties, Unified: configgen.Diff(n.Properties, found.Content, file), Reasons: []plan.Reason{}, Notes: []string{}}}
	b.Add(step)
	return nil
}

func (b *memberBuilder) wantedFile(found facts.File, serving bool) (file []byte, notes []string, err error) {
	id := b.node.ID
	known := b.state.Nodes[id].File != "" && b.state.Nodes[id].Absent == ""
	switch {
	case b.In.Plan.Name == plan.NodeAdd && WillRestart(b.state, id):
		return nil, nil, fmt.Errorf("the running plan already includes broker %d: if its disk is empty, use %s", id, cmdline.For(b.In.Migration.Name, "migrator node replace").Code())
	case b.In.Plan.Name == plan.NodeAdd:
		return b.deriveFiles(found)
	case !known:
		return nil, nil, fmt.Errorf("broker %d is new to this migration: use %s", id, cmdline.For(b.In.Migration.Name, "migrator node add").Code())
	case serving:
		return nil, nil, fmt.Errorf("broker %d is running: stop it, replace its disk, and repeat the command", id)
	}
	file, err = b.stored(b.state.Nodes[id].File)
	if mode, _ := configgen.Mode(file, cluster.Broker); b.state.Expected()[id] == "" && found.Mode == mode {
		file = found.Content // no plan has written it, so its operator may have edited it
	}
	if err == nil && b.state.Nodes[id].Lost { // its peers may have moved on without it
		return b.deriveFiles(facts.File{Exists: true, Content: file})
	}
	return file, nil, err
}

func (b *memberBuilder) keep(file []byte) string {
	b.Contents[Hash(file)] = file
	return Hash(file)
}

// metaActions treat a directory as empty unless its meta.properties was seen.
func (b *memberBuilder) metaActions(file []byte) (actions []plan.Action, err error) {
	dirs := b.node.LogDirs
	if len(dirs) == 0 {
		if dirs, err = configgen.LogDirs(file); err != nil {
			return nil, err
		}
	}
	seen, _ := b.In.Snapshot.Meta[b.node.ID].Get()
	for i, dir := range dirs {
		a := b.action(plan.CreateMeta, 1, nil)
		if at := slices.IndexFunc(seen, func(m facts.MetaProperties) bool { return m.Dir == dir && m.Exists }); at >= 0 {
			if m := seen[at]; m.ClusterID != b.state.ClusterID || m.NodeID != fmt.Sprint(b.node.ID) {
				return nil, fmt.Errorf("%s belongs to node %s of cluster %s: check the host and its volumes", sanitize.Line(dir), m.NodeID, sanitize.Line(m.ClusterID))
			}
			a = b.action(plan.ConvertMeta, 1, nil)
		}
		a.ID, a.Path = fmt.Sprint(a.ID, "-", i), dir
		actions = append(actions, a)
	}
	return actions, nil
}
