package recovery

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/planner"
)

// builder assembles one plan. The first refusal is sticky: build returns it and discards the plan.
type builder struct {
	Plan
	survey   Survey
	opts     Options
	template Host             // its properties file is the template for new controllers
	voters   []cluster.Node   // the voters before the plan runs
	files    map[int32][]byte // properties files after the steps added so far
	log      *kraftlog.Stored // the surviving metadata history
	err      error
}

func newBuilder(verb string, s Survey, opts Options, source Host, voters []cluster.Node) *builder {
	b := &builder{survey: s, opts: opts, voters: voters, log: source.Folder.Log, files: map[int32][]byte{}, Plan: Plan{
		Verb: verb, ClusterID: source.Folder.ClusterID, Dynamic: source.Folder.Log.Voters() != nil, Listener: controllerListener(source.File),
		Source: source.ID, Position: source.Folder.Position(), Places: map[int32]Place{}, Files: map[string][]byte{}}}
	for _, m := range s.Machines {
		switch f := m.Folder; {
		case f.ClusterID != "" && b.ClusterID != "" && f.ClusterID != b.ClusterID:
			b.refuse("%s of %s belongs to cluster %s, not to %s: correct migrations.yaml, or move that directory aside", f.Dir, m.Name(), f.ClusterID, b.ClusterID)
		case f.NodeID != "" && f.NodeID != fmt.Sprint(m.ID):
			b.refuse("%s of %s belongs to node %s: correct migrations.yaml, or move that directory aside", f.Dir, m.Name(), f.NodeID)
		}
		b.ClusterID, b.Listener = cmp.Or(b.ClusterID, m.Folder.ClusterID), cmp.Or(b.Listener, controllerListener(m.File))
		if m.File != nil {
			b.files[m.ID] = m.File.Bytes()
		}
	}
	for _, id := range opts.Lost {
		if !b.isVoter(id) && !slices.ContainsFunc(s.hostsWithRole(cluster.Controller), func(m Host) bool { return m.ID == id }) {
			b.refuse("--lost lists %d, which is not a controller: the voters are %s", id, humanize.Numbers(cluster.IDs(voters)))
		}
	}
	switch {
	case b.ClusterID == "":
		b.refuse("no meta.properties contains the cluster ID: restore that file in %s of %s", source.Folder.Dir, source.Name())
	case b.convertsToDynamic() && !s.Observation.CanBeDynamic:
		b.refuse("converting a static quorum to a dynamic one requires Kafka 4.1 or later and metadata version 3.9 or later: omit --dynamic")
	}
	return b
}

func (b *builder) refuse(format string, args ...any) { b.refuseAs(OtherRefusal, format, args...) }

func (b *builder) refuseAs(code RefusalCode, format string, args ...any) {
	if b.err == nil {
		b.err = RefuseAs(code, format, args...)
	}
}

// requireSpace refuses the plan if the host's disk is full. Moving an old log aside frees no space,
// because the log stays on that disk.
func (b *builder) requireSpace(m Host) {
	if a := checkSpace(m); !a.MayStart() {
		b.refuse("%s", strings.TrimSuffix(describeAssessment(m, a), "."))
	}
}

func (b *builder) convertsToDynamic() bool { return b.opts.Dynamic && !b.Dynamic }

func (b *builder) isVoter(id int32) bool { return slices.Contains(cluster.IDs(b.voters), id) }

func (b *builder) build() (Plan, error) {
	if b.err != nil {
		return Plan{}, b.err
	}
	if slices.ContainsFunc(b.Steps, func(s Step) bool { return s.Before != s.After }) {
		b.Price = append(b.Price, "Files change as shown. Make sure that configuration management does not restore the old ones.")
	}
	b.computeDigest()
	return b.Plan, nil
}

// requireShutdownConfirmation makes the operator confirm that a lost node is off. It refuses the
// plan if there is evidence that the node is running.
func (b *builder) requireShutdownConfirmation(n cluster.Node, why string) {
	if evidence := b.survey.runningEvidence(n.ID); evidence != "" {
		b.refuseAs(LostNodeRunning, "%s would count as lost (%s), but %s. If it still has its metadata log, make its host reachable. Otherwise stop it permanently. Then repeat this command", n.Name(), why, evidence)
	}
	b.Found = append(b.Found, fmt.Sprintf("%s is lost: %s.", n.Name(), why))
	b.Off = append(b.Off, configgen.HostPort(n))
	b.Sentences = append(b.Sentences, fmt.Sprintf("%d is off and stays off", n.ID))
}

// recordPlace records a node's address and directories for the steps that act on it.
func (b *builder) recordPlace(m Host) Place {
	if p, known := b.Places[m.ID]; known {
		return p
	}
	p := Place{Bound: Bound(m.Node), Dirs: m.Dirs, Host: m.Host, Port: m.Port, Combined: m.Combined()}
	// Other nodes reach a voter at the address in their voter lists, which may differ from the one
	// that migrator uses.
	if i := slices.Index(cluster.IDs(b.voters), m.ID); i >= 0 && m.Intact(b.log) {
		n := b.voterAddress(m, b.voters[i])
		p.Host, p.Port = n.Host, n.Port
	}
	p.Keep = path.Join(p.Dirs[0], "migrator-quorum.kept")
	if m.Beside || p.Combined { // a broker treats any subdirectory of a log directory as a partition and fails to start
		p.Keep = Beside(p.Dirs[0])
	}
	b.Places[m.ID] = p
	return p
}

// Beside returns the backup directory next to a metadata directory.
func Beside(dir string) string { return path.Clean(dir) + ".migrator-quorum" }

// backupDir returns the directory for a node's backup or old log.
func (b *builder) backupDir(m Host) string {
	keep := b.recordPlace(m).Keep
	if m.Combined() && !m.Beside {
		b.refuse("%s is also a broker, so its old metadata log cannot be kept in its log directory. Create the directory %s on its host, owned by the user that migrator logs in as", m.Name(), keep)
	}
	return keep
}

func (b *builder) addStep(kind Kind, m Host, text string) *Step {
	b.recordPlace(m)
	b.Steps = append(b.Steps, Step{Kind: kind, Node: m.ID, Text: text})
	return &b.Steps[len(b.Steps)-1]
}

func (b *builder) awaitCatchUp(members []Host) {
	b.addStep(Await, members[0], "wait until the high watermark advances, with "+humanize.Numbers(idsOf(members))+" caught up").Voters = idsOf(members)
}

// addConfigStep adds a step that writes a controller list to a node's properties file. It returns
// nil if a Write would change nothing.
func (b *builder) addConfigStep(kind Kind, m Host, list []cluster.Node, dynamic bool, text string) *Step {
	before, exists := b.files[m.ID]
	from := before
	if !exists {
		from = b.generateProperties(m)
	} else if m.Role == cluster.Controller && m.File != nil && !slices.Equal(m.File.List("node.id"), []string{fmt.Sprint(m.ID)}) {
		b.refuse("%s of %s does not set node.id=%d: correct that file, or remove it so that migrator generates one", m.Properties, m.Name(), m.ID)
	}
	if m.Role == cluster.Controller && (dynamic || b.convertsToDynamic()) {
		from = b.advertise(m, from)
	}
	after, err := configgen.WithVoters(from, list, dynamic)
	if err != nil {
		b.refuse("%s of %s: %v", m.Properties, m.Name(), err)
	}
	if kind == Write && bytes.Equal(before, after) {
		return nil
	}
	step := b.addStep(kind, m, text)
	step.After, step.Diff = planner.Hash(after), configgen.Diff(m.Properties, before, after)
	if exists {
		step.Before = planner.Hash(before)
		b.Files[step.Before] = before // for an abort
	}
	if !dynamic {
		step.Voters = cluster.IDs(list)
	}
	b.files[m.ID], b.Files[step.After] = after, after
	return step
}

func (b *builder) generateProperties(m Host) []byte {
	var extra []configgen.Setting
	for _, s := range m.Settings {
		value, err := s.Text()
		if err != nil {
			b.refuse("setting %s of %s: %v", s.Key, m.Name(), err)
		}
		extra = append(extra, configgen.Setting{Key: s.Key, Value: value})
	}
	dirs := m.Dirs
	if m.Contained() { // paths differ inside the container, and most likely match the template's
		dirs = nil
	}
	file, err := configgen.Sibling(b.files[b.template.ID], m.Node.Node, dirs, extra)
	if err != nil {
		b.refuse("%s has no file %s, and %v: create the file on that host", m.Name(), m.Properties, err)
	}
	if keys := configgen.PrincipalsOf(file, b.template.Host); len(keys) > 0 && m.Host != b.template.Host {
		b.refuse("%s has no file %s, and that of %s has its own Kerberos principal in %s: create the file on that host, or add that key to its `settings`", m.Name(), m.Properties, b.template.Name(), keys[0])
	}
	b.Price = append(b.Price, fmt.Sprintf("The properties file of %s is generated from that of %s. Kafka, and any keystore that the file refers to, must already be on the host.", m.Name(), b.template.Name()))
	return file
}

// voterList returns the members with the addresses at which other nodes reach them. It uses the
// order of migrations.yaml, so that a fully restored quorum has its original files.
func (b *builder) voterList(members []Host) []cluster.Node {
	var out []cluster.Node
	for _, m := range b.survey.Machines {
		if slices.Contains(idsOf(members), m.ID) {
			p := b.recordPlace(m)
			out = append(out, cluster.Node{ID: m.ID, Role: cluster.Controller, Host: p.Host, Port: p.Port})
		}
	}
	return out
}

// voterListWith is like voterList, but includes voters that the plan does not touch.
func (b *builder) voterListWith(members []Host, absent []cluster.Node) []cluster.Node {
	list, order := append(b.voterList(members), absent...), idsOf(b.survey.Machines)
	slices.SortStableFunc(list, func(x, y cluster.Node) int { return slices.Index(order, x.ID) - slices.Index(order, y.ID) })
	return list
}

// changesVoters reports whether list differs from the current voters or their addresses.
func (b *builder) changesVoters(list []cluster.Node) bool {
	return len(list) != len(b.voters) || slices.ContainsFunc(list, func(n cluster.Node) bool { return !slices.Contains(b.voters, n) })
}

func idsOf(hosts []Host) []int32 {
	var ids []int32
	for _, m := range hosts {
		ids = append(ids, m.ID)
	}
	return ids
}
