package planner

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// Correction is a node of a manual migration that must restart with other configs.
type Correction struct {
	Node config.Node
	Mode cluster.Mode
	// Keys differ from what migrator would write, in the file or in the running process. There are
	// none if the file is correct, but the process does not report its configs.
	Keys    []string
	Stopped bool
}

// Differs reports that the node is known to have a wrong config.
func (c Correction) Differs() bool { return len(c.Keys) > 0 }

// AllowsEveryone reports that the node runs without the authorizer of the other nodes.
func (c Correction) AllowsEveryone() bool {
	return !c.Stopped && slices.Contains(c.Keys, configgen.AuthorizerKey)
}

// Corrections compares the running controllers, the KRaft brokers and the stopped brokers with
// what migrator would have written. The plans load and hybrid rewrite the other brokers' files.
func Corrections(m config.Migration, snap facts.Snapshot, k *Memo) ([]Correction, error) {
	b := Builder{In: Inputs{Migration: m, Snapshot: snap, Plan: catalog.Plan{Name: plan.Adoption}, Memo: k}, Contents: map[string][]byte{}}
	var out []Correction
	for _, n := range m.Nodes {
		c := Correction{Node: n, Mode: correctMode(snap, n), Stopped: snap.Stopped(n.ID)}
		if c.Mode == "" {
			continue
		}
		_, after, diff, err := b.Render(n, c.Mode)
		if err != nil {
			return nil, err
		}
		for _, r := range diff.Reasons {
			c.Keys = append(c.Keys, r.Key)
		}
		verified := true
		if n.Role == cluster.Controller {
			if err := describesController(m, n, snap, b.Contents[after]); err != nil {
				return nil, err
			}
			var effective []facts.Setting
			effective, verified = snap.Settings[n.ID].Get()
			c.Keys = append(c.Keys, notInEffect(diff.Keys, b.Contents[after], effective)...)
		}
		if slices.Sort(c.Keys); len(c.Keys) > 0 || !verified {
			c.Keys = slices.Compact(c.Keys)
			out = append(out, c)
		}
	}
	return out, nil
}

// correctMode returns the mode for which a node's file is compared, or "" if it is not compared.
func correctMode(snap facts.Snapshot, n config.Node) cluster.Mode {
	log, _ := snap.Log.Get()
	file, _ := snap.Files[n.ID].Get()
	mode, responds := snap.Mode(n.Node).Get()
	migrated := log.Image.State == cluster.StateMigration
	switch {
	case !migrated && log.Image.State != cluster.StatePreMigration:
		return ""
	case n.Role == cluster.Controller && responds:
		return cluster.KRaftMigrating
	case mode == cluster.KRaft:
		return mode
	case n.Role == cluster.Controller || !snap.Stopped(n.ID):
		return ""
	case !migrated: // in migration mode, it could start the metadata migration under uncorrected controllers
		return cluster.ZK
	case file.Mode == cluster.KRaft:
		return cluster.KRaft
	default:
		return cluster.ZKMigrating
	}
}

// notInEffect returns the keys that were written to a file after its process had started.
func notInEffect(keys []string, file []byte, effective []facts.Setting) (out []string) {
	values, _ := configgen.Values(file) // it was just rendered
	for _, s := range effective {
		value := strings.TrimSpace(values[s.Name])
		fromFile := s.Source == "static" || s.Source == "default"
		comparable := fromFile && !s.Sensitive && !strings.Contains(value, "${")
		needed := slices.Contains(keys, s.Name) || value != "" && configdef.IsTopicDefault(s.Name)
		if comparable && needed && !configgen.Alike(value, s.Value) {
			out = append(out, s.Name)
		}
	}
	return out
}

// describesController rejects a migrations.yaml from which a correction would break the quorum.
func describesController(m config.Migration, n config.Node, snap facts.Snapshot, corrected []byte) error {
	file, _ := snap.Files[n.ID].Get()
	if !file.Exists {
		return fmt.Errorf("%s is running, but %s does not exist: correct `properties` in migrations.yaml", n.Name(), n.Properties)
	}
	doc, err := configgen.Parse(file.Content)
	if err != nil {
		return err
	}
	if names := doc.List("controller.listener.names"); !slices.Equal(names, []string{m.Quorum.Listener.Name}) {
		return fmt.Errorf("%s has controller.listener.names=%s, but quorum.listener in migrations.yaml is %s: they must be equal", n.Name(), sanitize.Line(strings.Join(names, ",")), m.Quorum.Listener.Name)
	}
	if key := map[string]string{configgen.StaticQuorum: "controller.quorum.voters", configgen.DynamicQuorum: "controller.quorum.bootstrap.servers"}[m.Quorum.Mode]; len(doc.List(key)) == 0 {
		return fmt.Errorf("%s has no %s, so its quorum is not %s: correct quorum.mode in migrations.yaml", n.Name(), key, m.Quorum.Mode)
	}
	if err := RequireListedDirs(n, file.Content); err != nil {
		return err
	}
	if !slices.Equal(cleanLogDirs(file.Content), cleanLogDirs(corrected)) {
		return fmt.Errorf("%s would restart without its metadata log: remove the log directories from its `settings` in migrations.yaml", n.Name())
	}
	return nil
}

// RequireListedDirs checks a controller's file against its log_dirs, which a revert moves away.
func RequireListedDirs(n config.Node, file []byte) error {
	if n.Contained() { // its file has the paths inside the container
		return nil
	}
	used := cleanLogDirs(file)
	if len(used) == 0 || slices.ContainsFunc(n.LogDirs, func(dir string) bool { return slices.Contains(used, path.Clean(dir)) }) {
		return nil
	}
	return fmt.Errorf("%s uses %s, but migrations.yaml has %s: correct its log_dirs", n.Name(), sanitize.Line(strings.Join(used, ",")), humanize.List(n.LogDirs, len(n.LogDirs)))
}

// cleanLogDirs is empty if a placeholder hides the directories.
func cleanLogDirs(file []byte) []string {
	dirs, _ := configgen.LogDirs(file)
	for i, dir := range dirs {
		dirs[i] = path.Clean(dir)
	}
	return dirs
}
