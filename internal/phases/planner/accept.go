package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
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

const maxNamedKeys = 10

type acceptBuilder struct {
	Builder
	state  record.State
	stored Contents
}

// BuildAccept describes edited files for a review. It also applies each edit to the files that a
// revert restores, so that a revert never brings back an old value.
func BuildAccept(in Inputs, s record.State, edits map[int32]gates.Edit, stored Contents) (Built, []record.Edit, error) {
	in.Plan = catalog.Plan{Name: plan.NodeAccept, From: s.Phase, To: s.Phase, OnDemand: true}
	b := acceptBuilder{Builder{In: in, Contents: map[string][]byte{}}, s, stored}
	var accepted []record.Edit
	for _, id := range slices.Sorted(maps.Keys(edits)) {
		n, _ := in.Migration.Node(id)
		e, err := b.accept(n, edits[id])
		if err != nil {
			return Built{}, nil, err
		}
		accepted = append(accepted, e)
	}
	p, err := b.Sealed()
	return Built{Plan: p, Contents: b.Contents}, accepted, err
}

// CheckHarmless rejects an edit that endangers the migration.
func CheckHarmless(m config.Migration, id int32, e gates.Edit) error {
	if e.Harmless {
		return nil
	}
	why := "it is missing or cannot be compared"
	if len(e.Endangering) > 0 {
		why = humanize.List(e.Endangering, maxNamedKeys) + " must not change during the migration"
	}
	n, _ := m.Node(id)
	return fmt.Errorf("the properties file of %s cannot be accepted, because %s: %s prints the recorded content",
		n.Name(), why, cmdline.For(m.Name, "migrator node file --node %v", id).Code())
}

func (b *acceptBuilder) accept(n config.Node, e gates.Edit) (record.Edit, error) {
	if err := CheckHarmless(b.In.Migration, n.ID, e); err != nil {
		return record.Edit{}, err
	}
	file, _ := b.In.Snapshot.Files[n.ID].Get()
	before, err := b.stored(e.Before)
	if err != nil {
		return record.Edit{}, err
	}
	delta, err := configgen.DeltaOf(before, file.Content)
	delta = delta.WithoutPinned()
	if err = cmp.Or(err, requireStartable(n, file.Content), requireSameSettings(n, delta), b.requireDynamicConfigs(n, file)); err != nil {
		return record.Edit{}, err
	}
	b.Contents[e.After] = file.Content
	out := record.Edit{Node: n.ID, File: e.After, Keys: append([]string{}, delta.StandardKeys()...)}
	if out.Original, err = b.carry(b.state.Nodes[n.ID].Original, e, delta); err != nil {
		return out, err
	}
	if out.Migrating, err = b.carry(b.state.Nodes[n.ID].Migrating, e, delta); err != nil {
		return out, err
	}
	b.Steps = append(b.Steps, b.whole(plan.Step{ID: fmt.Sprintf("accept-%d-%.16s", n.ID, e.After), Kind: plan.Edit, Batch: []int32{n.ID},
		Sentence: "accept the edited properties file of " + n.Name() + "; it takes effect at the next restart", Undo: "edit the file again, and accept it",
		Warnings: b.controllerWarnings(n, before, file.Content),
		Diffs:    []plan.Diff{{Node: n.ID, Host: n.Host, Path: n.Properties, Unified: configgen.Diff(n.Properties, before, file.Content), Reasons: []plan.Reason{}, Notes: []string{}}}}))
	return out, nil
}

// carry applies an edit to a saved file, and returns the new hash.
func (b *acceptBuilder) carry(saved string, e gates.Edit, delta configgen.Delta) (string, error) {
	switch saved {
	case "":
		return "", nil
	case e.Before:
		return e.After, nil
	}
	file, err := b.stored(saved)
	if err == nil {
		file, err = delta.Apply(file)
	}
	if err != nil {
		return "", fmt.Errorf("apply the edit to the file for a revert: %w", err)
	}
	b.Contents[Hash(file)] = file
	return Hash(file), nil
}

func (b *acceptBuilder) controllerWarnings(n config.Node, before, after []byte) []string {
	for _, c := range b.In.Migration.Inventory().Controllers {
		file, _ := b.In.Snapshot.Files[c.ID].Get()
		if n.Role != cluster.Broker || !file.Exists {
			continue
		}
		if keys := configgen.Inherited(before, after, file.Content); len(keys) > 0 {
			return []string{"The controllers need the same change to " + sanitize.Line(humanize.List(keys, maxNamedKeys)) + ". Edit their files, accept them, and run " + cmdline.For(b.In.Migration.Name, "migrator node restart").Code() + " for the controllers."}
		}
	}
	return nil
}

// requireDynamicConfigs keeps the values that a KRaft broker needs before it has read its dynamic configs.
func (b *Builder) requireDynamicConfigs(n config.Node, file facts.File) error {
	all, _ := b.In.Snapshot.Dynamic.Get() // every plan checks them again
	if n.Role != cluster.Broker || file.Mode != cluster.KRaft {
		return nil
	}
	dynamic := configgen.EffectiveDynamic(n.ID, all)
	if why := dynamicConfigConflict(file.Content, file.Mode, file.Mode, dynamic, b.In.Migration.QuorumConfigs()); why != "" {
		return fmt.Errorf("with its properties file, %s %s. Set the effective value in the file", n.Name(), why)
	}
	return nil
}

// requireSameSettings rejects an edit that the next plan would overwrite.
func requireSameSettings(n config.Node, delta configgen.Delta) error {
	for _, key := range delta.Keys() {
		if values := n.SettingValues(key); len(values) > 0 && !slices.Contains(values, strings.TrimSpace(delta.Set[key])) {
			return fmt.Errorf("migrations.yaml sets %s of %s to another value: change it there too, and restart the service", sanitize.Line(key), n.Name())
		}
	}
	return nil
}

func requireStartable(n config.Node, file []byte) error {
	doc, err := configgen.Parse(file)
	if err != nil {
		return fmt.Errorf("properties file of %s: %w", n.Name(), err)
	}
	if refused := configgen.Refused(doc); len(refused) > 0 {
		return fmt.Errorf("%s would not start with %s", n.Name(), refused[0].Text)
	}
	return nil
}
