// Package planner builds the plan for a cluster from its entry in the catalog, with
// the nodes, their files and the actions on them. It is pure.
package planner

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Inputs are all that a plan is made from.
type Inputs struct {
	Migration config.Migration
	Snapshot  facts.Snapshot
	ClusterID string
	Plan      catalog.Plan // which one
	Located   cluster.Phase
	Attempt   int // which migration of this cluster it is, from 1
	// DrillsPassed in this attempt are not asked for again.
	DrillsPassed []string
	Hooked       []int32                     // nodes whose hook before_node ran and whose after_node is still owed
	Took         map[plan.StepKind][]float64 // seconds, measured in this migration
	Rehearsed    time.Duration               // a broker's restart in a registered rehearsal
	Nodes        record.Nodes                // as the journal has them
	Stored       Contents                    // the files that Nodes refers to; nil without a journal
	Memo         *Memo                       // of earlier plans of this migration
}

// Built is a plan with the file contents its hashes stand for. Contents may
// hold secrets: they go to the blob store and nowhere else.
type Built struct {
	Plan     plan.Plan
	Contents map[string][]byte // by SHA-256
}

// Build makes a plan of the cluster. The error says what is missing or refused;
// the same facts and configuration always give the same digest.
func Build(in Inputs) (Built, error) {
	if len(in.Plan.Steps) == 0 {
		return Built{}, fmt.Errorf("unknown plan %q", in.Plan.Name)
	}
	in.Plan = in.selectSteps()
	b := Builder{In: in, Contents: map[string][]byte{}}
	for _, s := range in.Plan.Steps {
		if err := b.Step(s); err != nil {
			return Built{}, fmt.Errorf("plan %s: %w", in.Plan.Name, err)
		}
	}
	if in.Plan.Name == string(cluster.Finalize) && len(b.Steps) > 0 {
		b.Steps[0].Warnings = slices.Concat(b.Steps[0].Warnings, b.permanentChanges(), b.chartWarnings())
	}
	if in.Plan.Name == string(cluster.Load) && len(b.Steps) > 0 {
		b.Steps[0].Warnings = append(b.Steps[0].Warnings, b.monitoringWarnings()...)
	}
	b.noteEdits()
	b.Freeze()
	b.keepFiles()
	p, err := b.Sealed()
	return Built{Plan: p, Contents: b.Contents}, err
}

// Sealed is the plan as it is approved.
func (b *Builder) Sealed() (plan.Plan, error) {
	if err := b.checkDeliverable(); err != nil {
		return plan.Plan{}, err
	}
	row, m := b.In.Plan, b.In.Migration
	p := plan.Plan{Name: m.Name, ClusterID: b.In.ClusterID, Phase: row.To, Steps: b.Steps, Revert: row.Reverts(), AdHoc: row.OnDemand && !row.Reverts(),
		Limits: plan.Limits{GoodPolls: m.Gates.GoodPolls, PollInterval: m.Gates.PollInterval, StepTimeout: m.Gates.StepTimeout, MaxFactAge: m.Gates.MaxFactAge}}
	if row.Name == string(row.To) {
		p.Limits.Soak, p.Limits.MaxUnavailable = m.Soak(row.To), m.Drill.MaxUnavailable
		p.Limits.TolerantSoak = p.Limits.Soak > 0 && !m.StrictSoak(row.To)
	}
	if p.Called() != row.Name {
		p.Of = row.Name
	}
	p.Restores = b.restores(p)
	return p.WithFinalImage().Seal()
}

type Builder struct {
	In       Inputs
	Steps    []plan.Step
	Contents map[string][]byte
	common   *common // what all renderings of this plan share
	Back     bool    // files of earlier modes are looked for, not made
	previous []byte  // configgen.Settings.Previous
	exposed  *exposed
	acksOne  *acksOneExposure
	minISR   int // see plan.Step; of the last rolling restart
	// only, if set, selects the nodes of a rolling restart in place of their files and modes.
	only map[int32]bool
}

func (b *Builder) Add(s plan.Step) {
	b.Steps = append(b.Steps, b.whole(b.aroundNodes(b.delivering(b.byHand(s)))))
}

// whole is a step with every list there, so that none reads as null, and with
// its expected time.
func (b *Builder) whole(s plan.Step) plan.Step {
	for _, list := range []*[]string{&s.Before, &s.Done, &s.Impact, &s.Warnings} {
		if *list == nil {
			*list = []string{}
		}
	}
	if s.Batch == nil {
		s.Batch = []int32{}
	}
	if s.Actions == nil {
		s.Actions = []plan.Action{}
	}
	if s.Diffs == nil {
		s.Diffs = []plan.Diff{}
	}
	b.estimate(&s)
	return s
}

// Step adds what one step of the list is for this cluster.
func (b *Builder) Step(s catalog.Step) error {
	switch s.Kind {
	case plan.CanaryTopic:
		b.canaryTopic(s)
	case plan.Provision:
		return b.provision(s.Step)
	case plan.Elect:
		if b.In.Plan.Name != plan.Adoption || slices.ContainsFunc(b.Steps, b.restartsBrokers) {
			b.Add(s.Step)
		}
	case plan.Adopt:
		return b.adopt(s)
	case plan.Roll:
		if b.In.Plan.Name == plan.Adoption {
			return b.correct(s)
		}
		if b.In.Plan.Journey {
			return b.upgradeRoll(s)
		}
		return b.Roll(s, b.Render)
	case plan.Check:
		b.check(s)
	case plan.Watch:
		b.watchClients(s)
	case plan.Edit:
		return b.edit(s)
	case plan.Raise:
		return b.raise(s)
	case plan.Retire:
		b.retire(s)
	case plan.Backup:
		if s.ID != catalog.LastBackup || b.zooKeeperServes() {
			b.Add(s.Step)
		}
	case plan.SoakBegin, plan.DrillStep, plan.SoakEnd:
		return b.soak(s)
	case plan.CanaryRemove:
		b.canaryRemove(s)
	default:
		b.Add(s.Step)
	}
	return nil
}

// keepFiles keeps every node's file as it is: the approval expects each to stay
// so, and one that somebody writes over can be put back.
func (b *Builder) keepFiles() {
	for _, n := range b.In.Migration.Nodes {
		f := b.In.Snapshot.Files[n.ID]
		if file, ok := f.Get(); ok && file.Exists {
			b.Contents[file.SHA256] = file.Content
		}
	}
}

func (b *Builder) canaryTopic(s catalog.Step) {
	if !b.In.Migration.Canary.Off {
		b.createTopic(s, "the canary")
	}
}

func (b *Builder) createTopic(s catalog.Step, purpose string) {
	c := b.In.Migration.Canary
	s.Sentence = "create the topic " + c.Topic + " for " + purpose
	s.Actions = []plan.Action{{ID: "create-topic", Kind: plan.CreateTopic, Topic: c.Topic}}
	b.Add(s.Step)
}

func (b *Builder) canaryRemove(s catalog.Step) {
	c := b.In.Migration.Canary
	if c.Off {
		if changes.HasCanaryTopic(b.In.Migration, b.In.Snapshot) {
			s.Sentence, s.Actions = "delete the topic "+c.Topic, []plan.Action{{ID: "delete-topic", Kind: plan.DeleteTopic, Topic: c.Topic}}
			b.Add(s.Step)
		}
		return
	}
	s.Sentence = "verify that every acknowledged canary record can be read back, then delete the topic " + c.Topic
	s.Actions = []plan.Action{{ID: "verify-canary", Kind: plan.VerifyCanary, Topic: c.Topic}, {ID: "delete-topic", Kind: plan.DeleteTopic, Stage: 1, Topic: c.Topic}}
	b.Add(s.Step)
}

func (b *Builder) provision(step plan.Step) error {
	m := b.In.Migration
	step.Sentence = fmt.Sprintf("configure, format and start controllers %s with migration enabled", humanize.Numbers(cluster.IDs(m.Inventory().Controllers)))
	ibp, err := b.agreedIBP()
	if err != nil {
		return err
	}
	told, err := b.formatValues(ibp)
	if err != nil {
		return err
	}
	for _, n := range m.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		before, after, diff, err := b.Render(n, cluster.KRaftMigrating)
		if err != nil {
			return err
		}
		step.Batch = append(step.Batch, n.ID)
		step.Diffs = append(step.Diffs, diff)
		argv := slices.Clone(formatOf(n, m.Quorum.Mode))
		for i, a := range argv {
			argv[i] = told.Replace(a)
		}
		if install, ok := b.install(n, before); ok {
			step.Actions = append(step.Actions, install)
		}
		step.Actions = append(step.Actions,
			plan.Action{ID: fmt.Sprintf("write-%d", n.ID), Kind: plan.Write, Stage: 0, Node: &n.ID, Path: n.Properties, Before: before, After: after},
			plan.Action{ID: fmt.Sprintf("format-%d", n.ID), Kind: plan.FormatDirs, Stage: 1, Node: &n.ID, Argv: argv},
			plan.Action{ID: fmt.Sprintf("start-%d", n.ID), Kind: plan.Start, Stage: 2, Node: &n.ID, Argv: n.Commands.Start})
		if len(n.Commands.Enable) > 0 {
			step.Actions = append(step.Actions, enabling(n))
		}
	}
	b.stageInstalls(&step, 0)
	if m.Journey() {
		step.Done = append(slices.Clone(step.Done), gates.OnBridge)
	}
	if step.Warnings, err = b.disagreements(); err != nil {
		return err
	}
	b.Add(step)
	return nil
}

// enabling comes before the start, which what a way back has disabled may refuse.
// Of a person nothing shows it but that the controller runs.
func enabling(n config.Node) plan.Action {
	stage := 1
	if n.Access.IsManual() {
		stage = 2
	}
	return plan.Action{ID: fmt.Sprintf("enable-%d", n.ID), Kind: plan.Enable, Stage: stage, Node: &n.ID, Argv: n.Commands.Enable}
}

// disagreements are what brokers have each for itself now, and what the
// controllers decide for all of them by the first one's value.
func (b *Builder) disagreements() ([]string, error) {
	var files []configgen.BrokerFile
	var hashes strings.Builder
	for _, n := range b.In.Migration.Inventory().Brokers {
		f := b.In.Snapshot.Files[n.ID]
		file, ok := f.Get()
		if !ok {
			return nil, fmt.Errorf("cannot read the properties file of broker %d: %s", n.ID, f.Cause())
		}
		files = append(files, configgen.BrokerFile{ID: n.ID, Content: file.Content})
		fmt.Fprintf(&hashes, "%d %s\n", n.ID, file.SHA256)
	}
	return b.In.Memo.disagreements(hashes.String(), files)
}

// soak is asked for in every dual-write, and in other phases where migrations.yaml
// names a time.
func (b *Builder) soak(s catalog.Step) error {
	at, drill := b.In.Plan.To, b.In.Migration.Drill
	d := b.In.Migration.Soak(at)
	switch {
	case s.Kind == plan.DrillStep && at != cluster.DualWrite && !drill.RunsIn(at):
		return nil
	case s.Kind == plan.DrillStep && len(drill.Kinds) == 0:
		return fmt.Errorf("no drill kinds are configured, but finalize requires a successful controller failover")
	case s.Kind == plan.DrillStep:
		for _, kind := range drill.Kinds {
			if !slices.Contains(b.In.DrillsPassed, kind) {
				b.drill(s, kind)
			}
		}
		return nil
	case d == 0 && at != cluster.DualWrite:
		return nil
	case s.Kind == plan.SoakEnd:
		s.Sentence = fmt.Sprintf("soak for a total of %s; time counts only while all soak gates pass", humanize.Span(d))
	}
	b.Add(s.Step)
	return nil
}

func (b *Builder) drill(s catalog.Step, kind string) {
	if b.In.Migration.Canary.Off && !slices.ContainsFunc(b.Steps, func(s plan.Step) bool { return s.Kind == plan.CanaryTopic }) {
		b.createTopic(catalog.CanaryTopic(), "the drill's metadata writes; no records are written")
	}
	s.ID += "-" + kind
	s.Sentence = "stop the active controller cleanly, measure the failover, and start the controller again"
	if kind == "crash" {
		s.Sentence = "kill the active controller, measure the failover, and start the controller again"
	}
	if len(b.In.Migration.Inventory().Controllers) == 1 {
		s.Warnings = []string{"The only controller cannot fail over, so this drill measures its restart. Leader elections and metadata changes stop meanwhile."}
	}
	s.Actions = []plan.Action{{ID: s.ID, Kind: plan.RunDrill, Drill: kind}}
	b.Add(s.Step)
}

// Hash is the SHA-256 by which plans name a content.
func Hash(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// BuildDrill is a plan of one drill on request, while the cluster rests in load or dual-write.
func BuildDrill(in Inputs, kind string) (plan.Plan, error) {
	row, _ := catalog.Named("drill")
	row.From, row.To = in.Located, in.Located
	in.Plan = row
	b := Builder{In: in}
	for _, s := range row.Steps {
		b.drill(s, kind)
	}
	b.Freeze()
	return b.Sealed()
}
