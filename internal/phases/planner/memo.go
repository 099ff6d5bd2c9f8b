package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// Memo keeps what was read out of file contents and rendered from them for one
// migrations.yaml: plans and gate settings are made anew from every snapshot,
// of hundreds of files that seldom change. A nil Memo keeps nothing. It
// belongs to one goroutine.
type Memo struct {
	versions    map[string]version
	rendered    map[rendering]rendered
	edited      map[[2]string][]string // by the hashes of both files
	differ      differ
	interBroker interBrokerMemo
}

// differ is how the brokers' files of one moment differ.
type differ struct {
	files string // their hashes
	said  []string
}

// version is an inter.broker.protocol.version in effect, or why it is unknown.
type version struct {
	name string
	err  error
}

// rendering names all that a file's new content depends on beside migrations.yaml.
type rendering struct {
	node        int32
	mode        cluster.Mode // empty: it stays, and edit is made
	edit        configgen.Edit
	before      string // SHA-256
	ibp         string
	firstBroker string // SHA-256 of the file whose inter-broker settings the controllers take over
	withheld    string // those of them that belong to one broker
	dynamic     string // settings in force beside the file
	back        bool   // configgen.Settings.InUse
	adopted     bool   // configgen.Settings.Adopted
	previous    string // configgen.Settings.Previous
	tuning      configgen.Tuning
}

type rendered struct {
	After string // SHA-256
	File  []byte
	Diff  plan.Diff
}

// maxKept bounds what is kept of files that were edited again and again.
const maxKept = 10_000

// IBP is the inter.broker.protocol.version that a broker with this file runs with.
func (k *Memo) IBP(file facts.File, kafkaVersion string) (string, error) {
	if k == nil {
		return configgen.EffectiveIBP(file.Content, kafkaVersion)
	}
	v, ok := k.versions[file.SHA256]
	if !ok {
		v.name, v.err = configgen.EffectiveIBP(file.Content, kafkaVersion)
		if k.versions == nil || len(k.versions) >= maxKept {
			k.versions = map[string]version{}
		}
		k.versions[file.SHA256] = v
	}
	return v.name, v.err
}

// render makes a node's file once for each combination of what it depends on.
func (k *Memo) render(key rendering, n config.Node, current []byte, s configgen.Settings) (rendered, error) {
	if k != nil {
		if r, ok := k.rendered[key]; ok {
			return r, nil
		}
	}
	extra, err := extraOf(n, cmp.Or(key.mode, cluster.KRaft)) // the only edit that takes settings is made in KRaft mode
	if err != nil {
		return rendered{}, err
	}
	if n.Role == cluster.Controller && !n.Contained() && !saysFolders(current, extra) {
		extra = append(extra, configgen.Setting{Key: "log.dirs", Value: strings.Join(n.LogDirs, ",")})
	}
	var out configgen.Rendered
	if key.mode == "" {
		out, err = configgen.Edited(n.Node, key.edit, current, s, extra)
	} else {
		out, err = configgen.Render(n.Node, key.mode, current, s, extra)
	}
	if err != nil {
		return rendered{}, err
	}
	r := rendered{After: Hash(out.File), File: out.File,
		Diff: plan.Diff{Node: n.ID, Host: n.Host, Path: n.Properties, Unified: out.Unified(n.Properties, key.before == ""), Reasons: []plan.Reason{}, Temporary: out.Temporary, Notes: append([]string{}, out.Notes...)}}
	for _, c := range out.Changes {
		r.Diff.Reasons = append(r.Diff.Reasons, plan.Reason{Key: c.Key, Op: c.Op, Reason: c.Reason, Source: c.Source})
	}
	if n.Role == cluster.Controller && key.mode != "" {
		if r.Diff.Keys, err = configgen.Wanted(n.Role, key.mode, out.File, s, extra); err != nil {
			return rendered{}, err
		}
	}
	if k == nil {
		return r, nil
	}
	if k.rendered == nil || len(k.rendered) >= maxKept {
		k.rendered = map[rendering]rendered{}
	}
	k.rendered[key] = r
	return r, nil
}

// extraOf are a node's settings of migrations.yaml, with their secrets.
func extraOf(n config.Node, mode cluster.Mode) ([]configgen.Setting, error) {
	extra := make([]configgen.Setting, 0, len(n.Settings))
	for _, s := range n.SettingsIn(mode) {
		value, err := s.Text()
		if err != nil {
			return nil, fmt.Errorf("config %s of %s: %w", s.Key, n.Name(), err)
		}
		extra = append(extra, configgen.Setting{Key: s.Key, Value: value})
	}
	return extra, nil
}

// saysFolders tells whether a controller's file names its folders; if not, they are
// those of log_dirs, which format prepares.
func saysFolders(current []byte, extra []configgen.Setting) bool {
	doc, err := configgen.Parse(current)
	if err != nil {
		return true // Render says why
	}
	return slices.ContainsFunc([]string{"log.dirs", "log.dir"}, func(key string) bool {
		_, there := doc.Value(key)
		return there || slices.ContainsFunc(extra, func(s configgen.Setting) bool { return s.Key == key })
	})
}

// disagreements says, line by line, on what brokers differ although one value
// is going to count for all.
func (k *Memo) disagreements(hashes string, files []configgen.BrokerFile) ([]string, error) {
	if k != nil && k.differ.files == hashes {
		return k.differ.said, nil
	}
	found, err := configgen.Disagreements(files)
	if err != nil {
		return nil, err
	}
	var said []string
	for _, d := range found {
		said = append(said, fmt.Sprintf("brokers differ in %s (%s: %s)", d, d.Reason, d.Source))
	}
	if k != nil {
		k.differ = differ{files: hashes, said: said}
	}
	return said, nil
}
