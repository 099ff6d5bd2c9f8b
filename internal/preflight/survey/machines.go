package survey

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
	"migrator/internal/remote/startcheck"
)

const (
	machinesAtOnce = 32
	// logsAtOnce are more: whether a log command follows takes seconds of waiting and
	// no work.
	logsAtOnce = 64
	// lookLimit bounds one question to a machine; looking through the folders of
	// a broker with some thousand partitions takes seconds.
	lookLimit = 30 * time.Second
)

// machines looks at every node through remote: folders, process, service
// manager, files and the connections that the migration will need.
func machines(ctx context.Context, m config.Migration, s *findings.Survey, memory *Cache, now time.Time) {
	s.Machines = map[int32]findings.Machine{}
	needed := findings.Connections(*s)
	turns, listening := make(chan struct{}, machinesAtOnce), make(chan struct{}, logsAtOnce)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, n := range m.Nodes {
		on := asks(*s, n, needed[n.ID])
		if seen, ok := memory.load(n, on, now); ok {
			mu.Lock()
			s.Machines[n.ID] = seen
			mu.Unlock()
			continue
		}
		wg.Go(func() {
			defer panics.Contain(ctx)
			var seen findings.Machine
			inTurn(turns, func() {
				seen = lookAt(ctx, n, *s)
				seen.Reach = reach(ctx, n, seen, needed[n.ID])
			})
			if len(n.Logs.Argv) > 0 && seen.Way.Known() {
				inTurn(listening, func() {
					seen.LogEnds = fact(ctx, n.Logs.Argv[0], func(ctx context.Context) (string, error) { return logEnds(ctx, n) })
				})
			}
			memory.keep(n, on, seen, now)
			mu.Lock()
			defer mu.Unlock()
			s.Machines[n.ID] = seen
		})
	}
	wg.Wait()
}

func inTurn(turns chan struct{}, do func()) {
	turns <- struct{}{}
	defer func() { <-turns }()
	do()
}

func lookAt(ctx context.Context, n config.Node, s findings.Survey) findings.Machine {
	machine, err := remote.Open(n.Access)
	if err != nil || n.Access.IsManual() {
		return findings.Machine{} // everything stays unknown; the gates say that the node cannot be reached
	}
	l := looker{machine: machine, node: n}
	way := fact(ctx, "the connection to "+n.Name(), l.way)
	if !way.Known() {
		return unreached(way, findings.FilesNeeded(s, n))
	}
	out := findings.Machine{Way: way, Folders: map[string]facts.Fact[findings.Folder]{}, Files: map[string]facts.Fact[bool]{}}
	if n.Role == cluster.Broker {
		dirs, _ := s.Snapshot.Meta[n.ID].Get()
		for _, d := range dirs {
			out.Folders[d.Dir] = fact(ctx, "directory "+d.Dir, func(ctx context.Context) (findings.Folder, error) { return l.folder(ctx, d.Dir) })
		}
	}
	out.Storage = map[string]facts.Fact[findings.Storage]{}
	for _, dir := range findings.MetadataLogDirs(n, out.Folders) {
		out.Storage[dir] = fact(ctx, "directory "+dir, func(ctx context.Context) (findings.Storage, error) { return l.storage(ctx, dir) })
	}
	out.ReadByAll = fact(ctx, n.Properties, func(ctx context.Context) (bool, error) {
		info, err := machine.Stat(ctx, n.Properties)
		return info.Mode&0o004 != 0, err
	})
	out.Process = fact(ctx, "process of "+n.Name(), l.process)
	out.ClockAheadMs = fact(ctx, "date on "+n.Name(), l.clockAhead)
	if name := findings.BoundTo(s, n); name != "" {
		out.Leads = fact(ctx, "getent on "+n.Name(), func(ctx context.Context) (string, error) { return l.leads(ctx, name) })
	}
	out.Unusable = fact(ctx, "programs on "+n.Name(), l.commands)
	for _, software := range n.Software {
		out.Software = append(out.Software, fact(ctx, "Kafka "+software.Version+" on "+n.Name(), func(ctx context.Context) (facts.Present, error) { return noderead.Software(ctx, machine, software) }))
	}
	manager := fact(ctx, "the service manager of "+n.Name(), l.manager)
	manages(n, manager, &out)
	l.readHazards(ctx, s, &out)
	out.JAAS = l.jaas(ctx, out.Process, manager)
	if inside, ok := insideOf(n, out); ok {
		out.Contained = fact(ctx, "the container of "+n.Name(), func(ctx context.Context) (findings.Process, error) { return l.contained(ctx, inside) })
	}
	if m, _ := out.Managed.Get(); len(n.Commands.Stop) > 0 {
		out.Sweep = l.sweep(ctx, m)
	}
	if user, ok := out.RunsAs(); ok {
		out.Tried = fact(ctx, "as "+user, func(ctx context.Context) ([]findings.Tried, error) { return l.tryAs(ctx, user, findings.Usages(s, n)) })
	}
	if _, isUnit := n.Unit(); isUnit && n.Role == cluster.Controller && !s.Snapshot.API[n.ID].Known() {
		out.UnitCheck = fact(ctx, "the unit of "+n.Name(), func(ctx context.Context) (facts.StartCheck, error) { return startcheck.CheckUnit(ctx, machine, n) })
	}
	for _, f := range findings.FilesNeeded(s, n) {
		out.Files[f.Path] = fact(ctx, f.Path, func(ctx context.Context) (bool, error) {
			info, err := machine.Stat(ctx, f.Path)
			return info.Exists, err
		})
	}
	return out
}

// unreached is a machine of which nothing more is asked: each question would
// take its own time to fail for the same reason.
func unreached(way facts.Fact[bool], files []findings.NeededFile) findings.Machine {
	out := findings.Machine{Way: way, Files: map[string]facts.Fact[bool]{},
		Process:      facts.Unknown[findings.Process](way.Cause(), way.Source(), way.Begun()),
		Managed:      facts.Unknown[findings.Managed](way.Cause(), way.Source(), way.Begun()),
		StopLimit:    facts.Unknown[*int64](way.Cause(), way.Source(), way.Begun()),
		HeapBytes:    facts.Unknown[int64](way.Cause(), way.Source(), way.Begun()),
		ClockAheadMs: facts.Unknown[int64](way.Cause(), way.Source(), way.Begun()),
	}
	for _, f := range files {
		out.Files[f.Path] = facts.Unknown[bool](way.Cause(), way.Source(), way.Begun())
	}
	return out
}

// looker asks one machine with argv lists only.
type looker struct {
	machine remote.Node
	node    config.Node
}

func fact[T any](ctx context.Context, source string, ask func(context.Context) (T, error)) facts.Fact[T] {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	v, err := ask(ctx)
	return factOf(v, source, begun, err)
}

// output runs a command that must exit 0, or 1 where that means "nothing".
func (l looker) output(ctx context.Context, argv []string, nothing int) (text string, whole bool, err error) {
	r, err := l.machine.Run(ctx, argv)
	switch {
	case err != nil:
		return "", false, err
	case r.Exit != 0 && r.Exit != nothing || r.Signal != "":
		return "", false, exitError(argv[0], r)
	}
	return r.Output(), !r.Truncated, nil
}

func exitError(program string, r remote.Result) error {
	return fmt.Errorf("%s exited with code %d: %s", program, r.Exit, sanitize.Line(strings.TrimSpace(r.Stderr)))
}

// way is known when a command comes through to the machine and back.
func (l looker) way(ctx context.Context) (bool, error) {
	_, _, err := l.output(ctx, []string{"echo", "here"}, 0)
	var absent *remote.NotStartedError
	if errors.As(err, &absent) {
		err = absent.Err // whatever was to be run: it never came to that
	}
	return true, err
}

// clockAhead compares with the middle of the question's time; whole seconds are
// what every date(1) can say.
func (l looker) clockAhead(ctx context.Context) (int64, error) {
	begun := time.Now()
	text, _, err := l.output(ctx, []string{"date", "-u", "+%s"}, 0)
	if err != nil {
		return 0, err
	}
	seconds, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0, errors.New("date did not print a number")
	}
	middle := begun.Add(time.Since(begun) / 2)
	return seconds*1000 + 500 - middle.UnixMilli(), nil
}

// leads is the address that Java takes for a name on the machine: the first of
// IPv4, else the first.
func (l looker) leads(ctx context.Context, name string) (string, error) {
	text, _, err := l.output(ctx, []string{"getent", "ahosts", name}, 0)
	if err != nil {
		return "", err
	}
	var first string
	for line := range strings.Lines(text) {
		address, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if a, err := netip.ParseAddr(address); err == nil && (first == "" || a.Is4()) {
			first = address
			if a.Is4() {
				break
			}
		}
	}
	if first == "" {
		return "", errors.New("getent returned no address")
	}
	return first, nil
}

// folder asks for what is odd only, so that the answer stays small however
// many partitions there are.
func (l looker) folder(ctx context.Context, dir string) (f findings.Folder, err error) {
	if f.Odd, err = noderead.Subdirectories(ctx, l.machine, dir, "(", "-name", "__cluster_metadata-0", "-o", "-name", "*-stray", "-o", "-name", "*-delete", ")"); err != nil {
		return f, err
	}
	if f.Bare, err = noderead.BarePartitions(ctx, l.machine, dir, "-name", "*[0-9]"); err != nil {
		return f, err
	}
	f.TopicIDs, err = noderead.TopicIDs(ctx, l.machine, dir)
	return f, err
}

var errNoProcess = errors.New("no Kafka process with this properties file was found")

// factOf returns the result of a read: its value, or unknown with the error as the cause.
func factOf[T any](value T, source string, begun time.Time, err error) facts.Fact[T] {
	if err != nil {
		return facts.Unknown[T](sanitize.Cause(err.Error()), source, begun)
	}
	return facts.Known(value, source, begun)
}
