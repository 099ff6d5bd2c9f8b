package planner

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/phases/record"
)

// revision counts the changes to what migrator writes into properties files. Raise it with each
// such change, so that approved plans continue with their approved files.
const revision = 4

// RenderingOf is recorded with an approval. It leaves out the values of secrets. The text that it
// hashes is a stored format: append a new input only if it is set.
func RenderingOf(m config.Migration) record.Rendering {
	var text strings.Builder
	q := m.QuorumConfigs()
	fmt.Fprintf(&text, "%q\n", []string{m.ZooKeeper.Connect, m.Kafka.Version, m.Bridge(), string(q.Mode), q.ListenerName, q.ListenerProtocol, q.Mechanism})
	for _, n := range m.Nodes {
		fmt.Fprintf(&text, "%d %s %q %d %q %t\n", n.ID, n.Role, n.Host, n.Port, n.LogDirs, n.Contained())
		for _, s := range n.Settings {
			if isSecret(s) {
				s.Value = ""
			}
			fmt.Fprintf(&text, "%q %q %q\n", s.Key, s.Value, s.Modes)
		}
	}
	if m.FollowsGuide() {
		text.WriteString(m.Procedure)
	}
	text.WriteString(q.ConfigsFrom)
	return record.Rendering{Revision: revision, Config: Hash([]byte(text.String()))}
}

// stillApproved reports whether migrations.yaml still asks for a node's approved file, although
// that differs from its present rendering.
func stillApproved(then record.Rendering, m config.Migration, n config.Node, hash string, contents Contents) (bool, error) {
	if then.Revision == revision || then.Config != RenderingOf(m).Config {
		return false, nil
	}
	return hasCurrentSecrets(n, hash, contents)
}

func isSecret(s config.Setting) bool { return s.Secret != nil || configgen.Secret(s.Key) }

func hasCurrentSecrets(n config.Node, hash string, contents Contents) (bool, error) {
	file, err := contents(hash)
	if err != nil {
		return false, err
	}
	values, err := configgen.Values(file)
	rotated := slices.ContainsFunc(n.Settings, func(s config.Setting) bool {
		written, isSet := values[s.Key]
		now, _ := s.Text() // asKnown has read it
		return isSecret(s) && isSet && written != now
	})
	return !rotated, err
}
