package simcluster

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// node is one machine: a file, a folder, a log and at most one process.
type node struct {
	config.Node
	absence          absence
	file             *content   // nil: absent
	replaced         []*content // what edits replaced
	edited, unedited *content   // the newest foreign edit, and the content before the first
	flagRemoved      time.Time  // by configuration management
	crashed          bool       // by a fault, and not started since
	kept             []*content // copies beside the file: what writes replaced
	meta             *meta      // meta.properties of its folder
	lines            []line
	proc             *process
	software         string // the version that its next process runs
	installs         InstallFault
	works            string // the version that its InstallFault spares
	misadvertisesOn  string // the version with which it registers under another hostname
	starts           int    // processes so far
	broken           bool   // no process of it lives longer than a moment
	slow             bool   // its replicas do not catch up
	doomed           doom
	supervised       bool   // a process that fails at startup is started again at once
	tolerates        *setup // it exits with any other file or version
	remoteLogFailsAt int    // the start whose remote log metadata manager times out
	drops            int    // so many of its next processes drop their dynamic settings
	dropsIn          cluster.Mode
	loses            string           // a setting that its next process does not have
	stopsIn          time.Duration    // so long its next stop takes; 0: as usual
	removed          bool             // a plan has stopped it permanently
	logsToLoad       int              // at its next start
	freezes          bool             // as the quorum gives /controller back
	frozen           bool             // its newest process lost the thread that asks for changes of an ISR
	logins           facts.LoginCheck // of a controller

	died      time.Time // of the newest process
	clean     bool      // it ended by a clean shutdown
	lastFetch time.Time // of the metadata log
	logEnd    int64
	metaLevel int16    // metadata.version it was formatted with
	aside     []string // names that its folder was moved to

	// These matter under Systemd.
	enabled, rootOwnsFile, rootOwnsData bool

	keptHours  int  // the retention of its last process
	diskHidden bool // see HideDisk
}

// doom is how the next processes of a node die, each so long after its start.
type doom struct {
	left  int
	after time.Duration
	kind  lineKind
	text  string
}

type meta struct {
	version     int
	clusterID   string
	nodeID      int32
	directoryID string // of this formatting alone
}

func (n *node) format(clusterID string, level int16) {
	n.meta = &meta{version: 1, clusterID: clusterID, nodeID: n.ID, directoryID: fmt.Sprintf("folder-%d-%d", n.ID, len(n.aside)+1)}
	n.metaLevel = level
}

// process is one run of a node with the file it was started with.
type process struct {
	serial   int
	launched time.Time
	mode     cluster.Mode
	version  string // of Kafka
	file     []byte // as it was at the start
	level    int16  // of its inter.broker.protocol.version
	configs  riskyConfigs
	booted   bool // it has read everything it needs
	ready    bool // it serves
	stopping bool
	drained  bool // controlled shutdown has moved its leaders
	lost     string
	byHand   bool // an operator started it
	flagless bool // migrator started it after its file had lost the migration flag
	// staleSince is when it missed an update of the controller of staleEpoch.
	staleSince time.Time
	staleEpoch int32
	lostLogins time.Time
	freezes    bool // its next wish for a change of an ISR ends that thread
}

// incarnation is the id a process registers with.
func (p *process) incarnation() string { return fmt.Sprintf("incarnation-%09dA", p.serial) }

// lineKind is what a log line says.
type lineKind int

const (
	lineStarting lineKind = iota
	lineStarted
	lineStopping
	lineShutDown
	lineState
	lineCopyDone
	lineFatal
	lineRace // of the start-up race; fatal
	lineRefused
	lineFrozen
	lineDropped // all dynamic settings, at its start
	lineFault   // of a controller that gives up the lead
	lineLoaded  // one partition log
	lineQuotaFault
)

type line struct {
	at    time.Time
	kind  lineKind
	mode  cluster.Mode // of the process that says it
	state cluster.MigrationState
	text  string
}

func (n *node) say(c *Cluster, kind lineKind, text string) {
	n.lines = append(n.lines, line{at: c.now, kind: kind, mode: n.proc.mode, text: text})
}

func (c *Cluster) newNode(cfg config.Node) *node {
	n := &node{Node: cfg, software: c.cfg.Kafka.Version}
	if cfg.Role == cluster.Broker {
		n.file = newContent(firstFile(cfg), cfg.Role)
		if c.cfg.Journey() { // as most people have it
			n.file = newContent(bytes.Replace(n.file.data, []byte("inter.broker.protocol.version=3.9\n"), nil, 1), cfg.Role)
		}
		n.meta = &meta{clusterID: c.id, nodeID: cfg.ID}
	}
	return n
}

func (n *node) broker() bool { return n.Role == cluster.Broker }

// serves says that a process of the node answers.
func (n *node) serves() bool { return n.proc != nil && n.proc.ready }

// inMode says that it serves in one of the modes.
func (n *node) inMode(modes ...cluster.Mode) bool {
	if !n.serves() {
		return false
	}
	return slices.Contains(modes, n.proc.mode)
}

// MissingClass makes a node exit at startup if its properties file names it.
const MissingClass = "com.example.MissingReporter"

// launch makes a process out of the file as it is now.
func (n *node) launch(c *Cluster) {
	c.serial++
	n.starts++
	p := &process{serial: c.serial, launched: c.now, lost: n.loses, version: n.software}
	n.proc, n.frozen, n.loses, n.crashed = p, false, "", false
	err := errors.New("no properties file")
	if n.file != nil {
		p.mode, p.level, p.file, err = n.file.mode, n.file.level, n.file.data, n.file.bad
		p.configs = n.file.configs
	}
	n.say(c, lineStarting, "starting")
	if err == nil && (n.Role == cluster.Controller || p.mode == cluster.KRaft) && n.meta == nil {
		err = errors.New("no meta.properties in /data/meta")
	}
	if err == nil && c.manager == Systemd && (n.rootOwnsFile || n.rootOwnsData) {
		err = errors.New("java.nio.file.AccessDeniedException")
	}
	if err == nil && c.cfg.Journey() {
		err = c.startsWith(n)
	}
	if t := n.tolerates; err == nil && t != nil && (t.version != n.software || !bytes.Equal(t.file, n.file.data)) {
		err = errors.New(RejectedChange)
	}
	if err == nil && bytes.Contains(p.file, []byte(MissingClass)) {
		err = errors.New("java.lang.ClassNotFoundException: " + MissingClass)
	}
	if err == nil && n.broken {
		err = errors.New("fatal error during startup")
	}
	if err != nil {
		text := err.Error()
		c.later(800*time.Millisecond, n, func(c *Cluster, n *node) {
			n.say(c, lineFatal, text)
			restarts := n.supervised && !n.proc.stopping
			if n.end(c, false); restarts {
				n.launch(c)
			}
		})
		return
	}
	if d := n.doomed; d.left > 0 {
		n.doomed.left--
		c.later(d.after, n, func(c *Cluster, n *node) {
			n.say(c, d.kind, d.text)
			n.end(c, false)
		})
	}
	if n.drops > 0 && p.mode == n.dropsIn {
		n.drops--
		c.later(2*time.Second, n, func(c *Cluster, n *node) {
			n.say(c, lineDropped, "Cluster default configs could not be applied: [log.retention.ms]")
		})
		c.later(30*time.Second, n, func(c *Cluster, n *node) {
			c.rules.disaster(fmt.Sprintf("broker %d deletes records by the retention of its file", n.ID))
		})
	}
	low, high := 2*time.Second, 3500*time.Millisecond
	if n.Role == cluster.Controller {
		low, high = time.Second, 2*time.Second
	}
	if c.restart > 0 && n.broker() {
		low = c.restart - c.restart/10
		if c.spread > 0 {
			low = time.Duration(float64(low) * math.Exp(c.spread*c.rng.NormFloat64()))
		}
		high = low + time.Millisecond
	}
	c.later(c.between(low, high)+n.loadLogs(c), n, func(_ *Cluster, n *node) { n.proc.booted = true })
}

// startCommand is what the start command does; a node that runs is left alone.
func (n *node) startCommand(c *Cluster) {
	if n.proc == nil {
		n.launch(c)
	}
	c.rules.cameBack(n.ID)
}

// stopCommand begins a clean shutdown; the process ends later.
func (n *node) stopCommand(c *Cluster) {
	p := n.proc
	if p == nil || p.stopping {
		return
	}
	p.stopping = true
	n.say(c, lineStopping, "shutting down")
	c.later(300*time.Millisecond, n, func(c *Cluster, n *node) { n.proc.drained = c.acting() != byNobody })
	c.later(n.stopTakes(c), n, func(c *Cluster, n *node) {
		n.say(c, lineShutDown, "shut down completed")
		n.end(c, true)
	})
}

func (n *node) stopTakes(c *Cluster) time.Duration {
	if d := n.stopsIn; d > 0 {
		n.stopsIn = 0
		return d
	}
	switch {
	case n.Role == cluster.Controller:
		return c.between(200*time.Millisecond, 800*time.Millisecond)
	case c.restart > 0:
		return c.restart / 10
	case c.acting() == byNobody:
		return 10600 * time.Millisecond // controlled shutdown is tried again, then given up
	case n.proc.mode == cluster.KRaft:
		return c.between(2500*time.Millisecond, 4800*time.Millisecond)
	default:
		return c.between(800*time.Millisecond, 900*time.Millisecond)
	}
}

func (n *node) end(c *Cluster, clean bool) {
	n.proc, n.died, n.clean = nil, c.now, clean
}

// later lets something happen to a node if it still runs the same process then.
func (c *Cluster) later(d time.Duration, n *node, do func(*Cluster, *node)) {
	id, serial := n.ID, n.proc.serial
	c.in(d, func(c *Cluster) {
		if n := c.nodes[id]; n.proc != nil && n.proc.serial == serial {
			do(c, n)
		}
	})
}

// boot lets processes that are up begin to serve as soon as what they depend
// on is there.
func (c *Cluster) boot() {
	for _, cfg := range c.cfg.Nodes {
		n := c.nodes[cfg.ID]
		p := n.proc
		if p == nil || !p.booted || p.ready || p.stopping {
			continue
		}
		switch {
		case !n.broker():
		case p.mode == cluster.KRaft:
			if c.quorum.leader == 0 || c.lockedOut(n) {
				continue
			}
		case !c.zk.writable():
			continue
		}
		p.ready = true
		c.endAbsence(n)
		if n.broker() {
			c.applyConfigs(n)
		}
		n.say(c, lineStarted, "started")
		if !n.broker() && c.quorum.hasState {
			n.lines = append(n.lines, line{at: c.now, kind: lineState, state: c.quorum.state}) // a replica prints what it replays
		}
	}
}
