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

// recheckInterval is when a node's manager is asked although no process says that
// anything changed.
const recheckInterval = 10 * time.Minute

// processes is a way to a node that tells of its processes without a new one.
type processes interface {
	Find(ctx context.Context, properties string) (remote.Process, error)
	Lives(ctx context.Context, p remote.Process) bool
	Java(ctx context.Context) (remote.Java, error)
}

// lastAnswer is what a node's `running` command said last. It belongs to the one
// read of that name.
type lastAnswer struct {
	fact      facts.Fact[bool] // begun when the command was
	process   *remote.Process  // of a node that runs; nil where none was found
	java      *remote.Java     // of a node that does not run: what there was before the command; nil where that proves nothing
	container containerID
}

// containerID is how the processes of a container are known.
type containerID struct {
	id    string
	asked time.Time
}

// holds says that the answer is still certain: the node's process lives, or no
// Java process began since it had none.
func (l *lastAnswer) holds(ctx context.Context, seen processes, now time.Time) bool {
	switch {
	case l.process != nil:
		return seen.Lives(ctx, *l.process)
	case l.java != nil && now.Sub(l.fact.Begun()) < recheckInterval:
		java, err := seen.Java(ctx)
		return err == nil && java.NoneSince(*l.java)
	}
	return false
}

// stoppedAmong is what a no can be tied to. A node that has a Java process may be
// about to run without another one: its command may ask for its port.
func stoppedAmong(ctx context.Context, n config.Node, seen processes, java remote.Java) *remote.Java {
	unit, ok := n.Unit()
	if !ok || len(java.Under(func(name string) bool { return name == unit })) > 0 {
		return nil
	}
	if _, err := seen.Find(ctx, n.StartedWith()); err == nil {
		return nil
	}
	return &java
}

// processOf is the one Java process of a node that runs: that with its properties
// file, or else the one in its unit or container.
func (o *Observer) processOf(ctx context.Context, n config.Node, seen processes, c *containerID, now time.Time) *remote.Process {
	if p, err := seen.Find(ctx, n.StartedWith()); err == nil {
		return &p
	}
	var own func(name string) bool
	if unit, ok := n.Unit(); ok {
		own = func(name string) bool { return name == unit }
	} else if m, ok := n.Manager(); ok && m.Kind == "docker" {
		if now.Sub(c.asked) >= recheckInterval {
			*c = containerID{o.idOf(ctx, n, m), now}
		}
		own = func(name string) bool { return c.id != "" && strings.Contains(name, c.id) }
	} else {
		return nil
	}
	java, err := seen.Java(ctx)
	if err != nil {
		return nil
	}
	if found := java.Under(own); len(found) == 1 {
		return &found[0]
	}
	return nil
}

var fullContainerID = regexp.MustCompile(`^[0-9a-f]{64}$`)

// idOf asks for a container's id; empty where the manager does not say.
func (o *Observer) idOf(ctx context.Context, n config.Node, m config.Manager) string {
	machine, err := o.machine(n)
	if err != nil {
		return ""
	}
	r, err := machine.Run(ctx, m.Command("inspect", "--type", "container", "--format", "{{.Id}}", "--", m.Unit))
	id := strings.TrimSpace(r.Output())
	if err != nil || r.Exit != 0 || !fullContainerID.MatchString(id) {
		return ""
	}
	return id
}
