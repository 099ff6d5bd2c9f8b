package revert

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
)

// earlier is a broker's file as it was in another mode, and who knows that.
type earlier struct {
	sha    string
	data   []byte
	source string
}

// recorded is the file that the journal names, from the store or, where that
// lost it, from the node. A cluster that was adopted half-way has a
// migration-mode file where the journal has the original: it does not count.
func (b *backBuilder) recorded(n config.Node, mode cluster.Mode) (earlier, bool, error) {
	sha := b.in.State.Nodes[n.ID].Migrating
	if mode == cluster.ZK {
		sha = b.in.State.Nodes[n.ID].Original
	}
	if sha == "" {
		return earlier{}, false, nil
	}
	data, err := b.in.Content(sha)
	if err != nil {
		all, _ := b.in.Snapshot.Kept[n.ID].Get()
		for _, c := range all {
			if c.SHA256 == sha && c.Mode == mode {
				return earlier{sha, c.Content, "backed up on the node as " + c.Path}, true, nil
			}
		}
		return earlier{}, false, fmt.Errorf("saved properties file of broker %d: %w", n.ID, err)
	}
	if is, err := configgen.Mode(data, n.Role); err != nil || is != mode {
		return earlier{}, false, nil
	}
	return earlier{sha, data, "saved when the forward plan was approved"}, true, nil
}

// copied returns the backup on the node from which the present file was made. Any other backup is
// outdated: it may lack an edit, such as a longer retention.
func (b *backBuilder) copied(n config.Node, mode cluster.Mode, now []byte) (earlier, bool, error) {
	f := b.in.Snapshot.Kept[n.ID]
	all, ok := f.Get()
	if !ok {
		return earlier{}, false, fmt.Errorf("the journal does not contain the properties file that broker %d had in %s mode, and it is unknown whether there is a backup next to %s: %s", n.ID, mode, n.Properties, f.Cause())
	}
	meant := slices.DeleteFunc(inFileMode(all, mode), func(c facts.KeptFile) bool { return b.whyOutdated(n, c, now) != "" })
	switch len(meant) {
	case 0:
		return earlier{}, false, nil
	case 1:
		return earlier{meant[0].SHA256, meant[0].Content, "backed up on the node as " + meant[0].Path}, true, nil
	default:
		return earlier{}, false, fmt.Errorf("the journal does not contain the properties file that broker %d had in %s mode, and %d backups on the node could be that file (%s): rename all but the correct one, and repeat the command",
			n.ID, mode, len(meant), paths(meant))
	}
}

// whyOutdated is empty if a forward plan would render the backup into the present file.
func (b *backBuilder) whyOutdated(n config.Node, backup facts.KeptFile, now []byte) (why string) {
	mode, err := configgen.Mode(now, n.Role)
	if err != nil {
		return err.Error()
	}
	changed, _ := configgen.DeltaOf(backup.Content, now) // the rendering reports an error
	// The rendering would hide an edit that migrations.yaml repeats.
	hidden := slices.DeleteFunc(changed.Keys(), func(key string) bool { return !configgen.GovernsDeletion(key) || len(n.SettingValues(key)) == 0 })
	all, _ := b.in.Snapshot.Dynamic.Get()
	for _, dynamic := range [][]configgen.Dynamic{nil, configgen.EffectiveDynamic(n.ID, all)} { // they may have been set since
		forward, err := b.RenderWith(n, mode, backup.SHA256, backup.Content, dynamic)
		if err != nil {
			why = err.Error()
			continue
		}
		if len(hidden) == 0 && bytes.Equal(forward.File, now) {
			return ""
		}
		delta, _ := configgen.DeltaOf(forward.File, now) // both have been parsed
		why = "the current file differs in " + cmp.Or(sanitize.Line(humanize.List(slices.Concat(hidden, delta.StandardKeys()), maxLines)), "other lines")
	}
	return why
}

// outdatedBackups explains why the backups on a node are not used. It is empty if there are none.
func (b *backBuilder) outdatedBackups(n config.Node, mode cluster.Mode, now []byte) (text string) {
	all, _ := b.in.Snapshot.Kept[n.ID].Get()
	for _, backup := range inFileMode(all, mode) {
		text += " " + backup.Path + " is outdated: " + b.whyOutdated(n, backup, now) + "."
	}
	return text
}

func inFileMode(copies []facts.KeptFile, mode cluster.Mode) []facts.KeptFile {
	var out []facts.KeptFile
	for _, c := range copies {
		if c.Mode == mode {
			out = append(out, c)
		}
	}
	return out
}

func paths(copies []facts.KeptFile) string {
	var out []string
	for _, c := range copies {
		out = append(out, c.Path)
	}
	return strings.Join(out, ", ")
}

// relisted is an earlier file with the controllers of today, where the present file has one
// that it lacks: with the old list the broker would never find a new leader.
func (b *backBuilder) relisted(e earlier, mode cluster.Mode, now []byte) (earlier, bool) {
	controllers := b.in.Migration.Inventory().Controllers
	then, errThen := configgen.Parse(e.data)
	present, errNow := configgen.Parse(now)
	if mode == cluster.ZK || errThen != nil || errNow != nil ||
		!slices.ContainsFunc(controllers, func(n cluster.Node) bool { return configgen.ListsVoters(present, n) && !configgen.ListsVoters(then, n) }) {
		return e, false
	}
	data, err := configgen.WithVoters(e.data, controllers, configgen.Bootstraps(now))
	return earlier{planner.Hash(data), data, e.source}, err == nil
}
