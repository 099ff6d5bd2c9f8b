package service

import (
	"context"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// LogError explains why a node's server log is unavailable.
type LogError struct{ Why string }

func (e *LogError) Error() string { return e.Why }

// Log reads the last lines of each of a node's server log files.
func (s *Service) Log(ctx context.Context, name string, id int32, maxLines int) ([]noderead.LastLines, error) {
	m, ok := s.Config(name)
	if !ok {
		return nil, &LogError{fmt.Sprintf("unknown migration %q", name)}
	}
	i := slices.IndexFunc(m.Nodes, func(n config.Node) bool { return n.ID == id })
	if i < 0 {
		return nil, &LogError{fmt.Sprintf("migration %s has no node %d", name, id)}
	}
	n := m.Nodes[i]
	if len(n.Logs.Files) == 0 {
		reason := n.Name() + " has no log files in migrations.yaml"
		if len(n.Logs.Argv) > 0 {
			reason += "; its log is read with the command: " + cmdline.Join(n.Logs.Argv)
		}
		return nil, &LogError{reason}
	}
	if s.serverLog != nil {
		return []noderead.LastLines{{Path: n.Logs.Files[0], Lines: s.serverLog(name, id, maxLines)}}, nil
	}
	host, err := remote.Open(n.Access)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", n.Name(), err)
	}
	noderead.LearnSecrets(ctx, host, n)
	var out []noderead.LastLines
	for _, path := range n.Logs.Files {
		last, err := noderead.Last(ctx, host, path, maxLines)
		if err != nil {
			return nil, &LogError{n.Name() + ": " + err.Error()}
		}
		out = append(out, last)
	}
	return out, nil
}
