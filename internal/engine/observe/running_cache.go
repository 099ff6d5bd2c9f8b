package observe

import (
	"context"
	"regexp"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

// recheckInterval is how often a node's service manager is queried even though the process list is
// unchanged.
const recheckInterval = 10 * time.Minute

// processInspector inspects the processes of a host without starting a new one.
type processInspector interface {
	Find(ctx context.Context, properties string) (remote.Process, error)
	Lives(ctx context.Context, p remote.Process) bool
	Java(ctx context.Context) (remote.Java, error)
}

// lastAnswer caches the last result of a node's `running` command. Only that node's runningRead
// accesses it.
type lastAnswer struct {
	fact      facts.Fact[bool] // timestamped with the start of the command
	process   *remote.Process  // the process of a running node; nil if none was found
	java      *remote.Java     // for a stopped node, the process list before the command; nil if inconclusive
	container containerID
}

// containerID caches the ID that identifies the processes of a container.
type containerID struct {
	id        string
	queriedAt time.Time
}

// isValid reports whether the cached result is still correct: the node's process is alive, or no
// Java process has started since the node was found stopped.
func (l *lastAnswer) isValid(ctx context.Context, inspector processInspector, now time.Time) bool {
	switch {
	case l.process != nil:
		return inspector.Lives(ctx, *l.process)
	case l.java != nil && now.Sub(l.fact.Begun()) < recheckInterval:
		java, err := inspector.Java(ctx)
		return err == nil && java.NoneSince(*l.java)
	}
	return false
}

// stoppedBaseline returns the process list against which a "stopped" result is validated. It
// returns nil if the node already has a Java process: the command may probe a port, so its result
// can change without a new process.
func stoppedBaseline(ctx context.Context, n config.Node, inspector processInspector, java remote.Java) *remote.Java {
	unit, ok := n.Unit()
	if !ok || len(java.Under(func(name string) bool { return name == unit })) > 0 {
		return nil
	}
	if _, err := inspector.Find(ctx, n.StartedWith()); err == nil {
		return nil
	}
	return &java
}

// findProcess returns the single Java process of a running node. It matches the properties file, or
// else the unit or container.
func (o *Observer) findProcess(ctx context.Context, n config.Node, inspector processInspector, c *containerID, now time.Time) *remote.Process {
	if p, err := inspector.Find(ctx, n.StartedWith()); err == nil {
		return &p
	}
	var isNodeGroup func(name string) bool
	if unit, ok := n.Unit(); ok {
		isNodeGroup = func(name string) bool { return name == unit }
	} else if m, ok := n.Manager(); ok && m.Kind == "docker" {
		if now.Sub(c.queriedAt) >= recheckInterval {
			*c = containerID{o.queryContainerID(ctx, n, m), now}
		}
		isNodeGroup = func(name string) bool { return c.id != "" && strings.Contains(name, c.id) }
	} else {
		return nil
	}
	java, err := inspector.Java(ctx)
	if err != nil {
		return nil
	}
	if found := java.Under(isNodeGroup); len(found) == 1 {
		return &found[0]
	}
	return nil
}

var fullContainerID = regexp.MustCompile(`^[0-9a-f]{64}$`)

// queryContainerID returns the full ID of a container, or "" if the query fails.
func (o *Observer) queryContainerID(ctx context.Context, n config.Node, m config.Manager) string {
	host, err := o.machine(n)
	if err != nil {
		return ""
	}
	r, err := host.Run(ctx, m.Command("inspect", "--type", "container", "--format", "{{.Id}}", "--", m.Unit))
	id := strings.TrimSpace(r.Output())
	if err != nil || r.Exit != 0 || !fullContainerID.MatchString(id) {
		return ""
	}
	return id
}
