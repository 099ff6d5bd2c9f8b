package simcluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

const formatTime = 1500 * time.Millisecond

// Manager is what starts and stops the nodes.
type Manager int

// The managers.
const (
	Script Manager = iota
	// InitScript deletes its PID file as soon as it has sent SIGTERM.
	InitScript
	// Systemd runs Kafka as its own user, while migrator connects as root. The stop command waits for
	// the exit, a controller's log directory is a mount point, and a package ships a properties file.
	Systemd
)

const kafkaUID = "998"

// invocation is a command that has reached its host.
type invocation struct {
	*node
	l    *Life
	task execute.Task
	argv []string
}

func (i invocation) last() string { return i.argv[len(i.argv)-1] }

// program is a command that the hosts know.
type program struct {
	changes bool
	run     func(invocation) remote.Result
}

func prints(format string, args ...any) remote.Result {
	return remote.Result{Stdout: fmt.Sprintf(format, args...)}
}

func exitWith(err error) remote.Result {
	if err != nil {
		return remote.Result{Exit: 1, Stderr: err.Error()}
	}
	return remote.Result{}
}

func succeeds(invocation) remote.Result { return remote.Result{} }

// The first word of a command that is listed in programs selects it, such as stop in `systemctl stop kafka`.
var programs = map[string]program{
	"start":      {true, invocation.start},
	"stop":       {true, invocation.stop},
	"kill":       {true, invocation.kill},
	"format":     {true, invocation.formatDirs},
	"install":    {true, invocation.install},
	"enable":     {true, func(i invocation) remote.Result { i.enabled = true; return remote.Result{} }},
	"disable":    {true, func(i invocation) remote.Result { i.enabled = false; return remote.Result{} }},
	"mv":         {true, invocation.move},
	"chown":      {true, invocation.chown},
	"chmod":      {true, succeeds},
	"mkdir":      {false, succeeds}, // the hosts keep no empty directories
	"rm":         {false, succeeds},
	"rmdir":      {false, succeeds},
	"running":    {false, invocation.isActive},
	"is-active":  {false, invocation.isActive},
	"is-enabled": {false, invocation.isEnabled},
	"show":       {false, invocation.showUnit},
	"present":    {false, invocation.hasSoftware},
	"id":         {false, invocation.id},
	"stat":       {false, invocation.owners},
	"sh":         {false, invocation.script},
	"ls":         {false, invocation.listBackups},
	"readlink":   {false, func(i invocation) remote.Result { return prints("%s\n", i.last()) }},
	"date":       {false, func(i invocation) remote.Result { return prints("%d\n", i.l.c.now.Unix()) }},
}

func (h host) Run(ctx context.Context, argv []string) (res remote.Result, err error) {
	at := slices.IndexFunc(argv, func(word string) bool { return programs[word].run != nil })
	if at < 0 {
		return remote.Result{Exit: 127, Stderr: argv[0] + ": not found"}, nil
	}
	verb, p := argv[at], programs[argv[at]]
	var target *node
	var running *process
	err = h.send(ctx, request{name: verb, changes: p.changes, stops: verb == "stop" || verb == "kill", starts: verb == "start"}, func(n *node) error {
		target, running = n, n.proc
		res = p.run(invocation{n, h.l, callOf(ctx).Task, argv})
		return nil
	})
	switch {
	case errors.Is(err, errDenied), errors.Is(err, errMisreported):
		return exitWith(err), nil
	case err != nil:
		return remote.Result{}, err
	case verb == "format":
		err = h.l.await(ctx, func() bool { return target.meta != nil || res.Exit != 0 })
	case verb == "stop" && h.l.c.manager == Systemd:
		err = h.l.await(ctx, func() bool { return running == nil || target.proc != running })
	}
	if err != nil {
		return remote.Result{}, &remote.StillRunningError{Argv: argv, Err: err}
	}
	return res, nil
}

// Pipe ignores the input, which no simulated command reads.
func (h host) Pipe(ctx context.Context, argv []string, _ []byte) (remote.Result, error) {
	return h.Run(ctx, argv)
}

func (i invocation) start() remote.Result {
	wasDown := i.proc == nil
	i.startCommand(i.l.c)
	if wasDown {
		i.l.auditStart(i.node)
		i.proc.flagless = i.proc.mode == cluster.KRaft && !i.flagRemoved.IsZero()
	}
	return remote.Result{}
}

func (i invocation) stop() remote.Result {
	i.auditStop()
	i.stopCommand(i.l.c)
	return remote.Result{}
}

func (i invocation) kill() remote.Result {
	if i.auditStop(); i.proc != nil {
		i.end(i.l.c, false)
	}
	return remote.Result{}
}

func (i invocation) auditStop() {
	if i.task.Action.Kind == plan.RunDrill {
		i.l.c.rules.drilling(i.l.c, i.task, i.ID)
	}
	i.l.c.auditStopOfLeader(i.node, i.task.Step)
	i.l.disrupts(i.task, i.node)
}

// formatDirs continues if the service is killed, because it is a process of its own.
func (i invocation) formatDirs() remote.Result {
	level, err := configgen.FeatureLevel(i.last())
	if i.meta != nil {
		err = errors.New("log directory " + i.dataDir() + " is already formatted")
	}
	if id, clusterID := i.ID, i.argv[len(i.argv)-2]; err == nil {
		i.l.c.in(formatTime, func(c *Cluster) {
			if n := c.nodes[id]; n.meta == nil {
				n.format(clusterID, level)
				n.rootOwnsData = true
			}
		})
	}
	return exitWith(err)
}

func (i invocation) install() remote.Result {
	err := i.l.c.install(i.node, i.last())
	if i.l.c.manager == Systemd {
		i.file, i.rootOwnsFile = newContent([]byte("broker.id=0\nlog.dirs=/tmp/kafka-logs\n"), i.Role), true
	}
	return exitWith(err)
}

func (i invocation) hasSoftware() remote.Result {
	if i.installs == NotThere {
		return remote.Result{Exit: 1}
	}
	return remote.Result{}
}

func (i invocation) move() remote.Result {
	switch {
	case slices.Contains(i.argv, i.Properties):
		i.file = nil
		return remote.Result{}
	case i.l.c.manager == Systemd && slices.Contains(i.argv, i.dataDir()):
		return exitWith(errors.New("mv: Device or resource busy"))
	default:
		return exitWith(i.l.c.moveAside(i.node, i.argv))
	}
}

// reportsRunning is the answer of the node's `running` command.
func (n *node) reportsRunning(c *Cluster) bool {
	return n.proc != nil && (!n.proc.stopping || c.manager == Script)
}

func (i invocation) isActive() remote.Result {
	const notRunning = 3
	switch {
	case i.reportsRunning(i.l.c):
		return prints("active\n")
	case i.proc != nil:
		return remote.Result{Exit: notRunning, Stdout: "deactivating\n"}
	default:
		return remote.Result{Exit: notRunning, Stdout: "inactive\n"}
	}
}

func (i invocation) isEnabled() remote.Result {
	if i.enabled {
		return prints("enabled\n")
	}
	return remote.Result{Exit: 1, Stdout: "disabled\n"}
}

func (i invocation) showUnit() remote.Result {
	return prints("Id=kafka.service\nNames=kafka.service\nLoadState=loaded\nActiveState=%sUser=kafka\n", i.isActive().Stdout)
}

func (i invocation) id() remote.Result {
	if i.last() == "kafka" {
		return prints("%s\n", kafkaUID)
	}
	return prints("0\n")
}

// owners is `stat -L -c '%u %g %a'` of the properties file.
func (i invocation) owners() remote.Result {
	switch {
	case i.last() != i.Properties || i.file == nil:
		return remote.Result{Exit: 1}
	case i.rootOwnsFile:
		return prints("0 0 640\n")
	default:
		return prints("%s %[1]s 640\n", kafkaUID)
	}
}

func (i invocation) chown() remote.Result {
	toRoot := !slices.Contains(i.argv, kafkaUID+":"+kafkaUID)
	if i.last() == i.Properties {
		i.rootOwnsFile = toRoot
	} else {
		i.rootOwnsData = toRoot
	}
	return remote.Result{}
}

// script recognizes two of migrator's shell scripts. The others find nothing.
func (i invocation) script() (res remote.Result) {
	switch {
	case strings.Contains(i.argv[2], "/proc/[0-9]*") && i.proc != nil:
		return prints("pid %d\nmatch name\n", i.proc.serial)
	case slices.Contains(i.argv, "partition.metadata"):
		for name, t := range i.l.c.topics {
			for number, p := range t.partitions {
				if slices.Contains(p.replicas, i.ID) {
					res.Stdout += fmt.Sprintf("./%s-%d/partition.metadata:topic_id: %s\n", name, number, t.id)
				}
			}
		}
	}
	return res
}

func (i invocation) listBackups() (res remote.Result) {
	for _, f := range i.kept {
		res.Stdout += path.Base(remote.BackupPath(i.Properties, f.sha)) + "\n"
	}
	return res
}

// Follow runs a log command, which prints the entries from now on.
func (h host) Follow(ctx context.Context, _ []string) (io.ReadCloser, error) {
	stream := &logStream{host: h}
	stream.ctx, stream.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return stream, h.send(ctx, request{name: "logs"}, func(n *node) error {
		stream.next = len(n.lines)
		return nil
	})
}

type logStream struct {
	host
	ctx    context.Context
	cancel context.CancelFunc
	next   int
	unread []byte
}

func (s *logStream) Read(b []byte) (int, error) {
	err := s.l.await(s.ctx, func() bool {
		n := s.l.c.nodes[s.id]
		s.unread, s.next = append(s.unread, n.logFrom(s.next)...), len(n.lines)
		return len(s.unread) > 0
	})
	size := copy(b, s.unread)
	s.unread = s.unread[size:]
	return size, err
}

func (s *logStream) Close() error {
	s.cancel()
	return nil
}

// zooKeeperHost knows only the stop command.
type zooKeeperHost struct {
	remote.Node
	l      *Life
	member int
}

func (h zooKeeperHost) Run(ctx context.Context, _ []string) (remote.Result, error) {
	return remote.Result{}, h.l.send(ctx, request{name: "stop", changes: true}, func() error {
		h.l.disrupts(callOf(ctx).Task, nil)
		h.l.c.zk.members[h.member] = false
		return nil
	})
}

// listens probes the port of a controller.
func (l *Life) listens(ctx context.Context, address string) (open bool, err error) {
	err = l.send(ctx, request{name: "connect"}, func() error {
		open = slices.ContainsFunc(l.c.controllers(), func(n *node) bool { return n.Address() == address && n.serves() })
		return nil
	})
	return open, err
}
