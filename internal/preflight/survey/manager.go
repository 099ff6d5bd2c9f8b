package survey

import (
	"context"
	"errors"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
)

// managed is what a service manager says of a node, with what only the survey
// makes use of.
type managed struct {
	findings.Managed
	heapBytes *int64
	jaasFile  string
	stopLimit *int64 // in milliseconds; nil: none
}

var errNoManager = errors.New("its commands use neither systemctl start and stop UNIT nor docker start and stop CONTAINER")

// manager asks systemd or docker about the node, in one command.
func (l looker) manager(ctx context.Context) (managed, error) {
	m, ok := findings.ManagerOf(l.node)
	if !ok {
		return managed{}, errNoManager
	}
	ask, read := inspectContainer(m.Unit), containerOf
	if m.Kind == "systemd" {
		ask, read = showUnit(m.Unit), unitOf
	}
	text, whole, err := l.output(ctx, m.Command(ask...), 0)
	if bare, ok := m.Bare(); err != nil && ok {
		if told, all, failed := l.output(ctx, bare.Command(ask...), 0); failed == nil {
			text, whole, err = told, all, nil
		}
	}
	if err != nil {
		return managed{}, err
	}
	if !whole {
		return managed{}, errors.New("the response for " + m.Unit + " is too long")
	}
	out, err := read(text)
	if u := out.Unit; u != nil && u.Reads != "" && u.Reads != l.node.Properties && (l.node.Deliver != nil || l.same(ctx, u.Reads, l.node.StartedWith())) {
		u.Reads = l.node.Properties
	}
	return out, err
}

// same says whether two paths lead to one file, which need not be there yet. Where
// nobody can tell, they do: a false alarm would keep a migration from beginning.
func (l looker) same(ctx context.Context, a, b string) bool {
	text, _, err := l.output(ctx, []string{"readlink", "-f", "--", a, b}, 0)
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return err != nil || len(lines) != 2 || lines[0] == lines[1]
}

// manages fills in what the service manager is asked for.
func manages(n config.Node, seen facts.Fact[managed], out *findings.Machine) {
	m, ok := seen.Get()
	if ok {
		out.Managed = facts.Known(m.Managed, seen.Source(), seen.Begun())
	} else {
		out.Managed = facts.Unknown[findings.Managed](seen.Cause(), seen.Source(), seen.Begun())
	}
	out.HeapBytes = heap(out.Process, seen)
	by, known := findings.ManagerOf(n)
	given, says := givenTime(n.Commands.Stop)
	switch {
	case n.Composed() && says:
		out.StopLimit = facts.Known(given, "the stop command", seen.Begun())
	case !known || !by.Stops(n.Commands.Stop):
		out.StopLimit = facts.Unknown[*int64](errNoManager.Error(), seen.Source(), seen.Begun())
	case by.Kind == "docker" && says:
		out.StopLimit = facts.Known(given, "the stop command", seen.Begun())
	case !ok:
		out.StopLimit = facts.Unknown[*int64](seen.Cause(), seen.Source(), seen.Begun())
	default:
		out.StopLimit = facts.Known(m.stopLimit, seen.Source(), seen.Begun())
	}
}
