// Package config reads migrations.yaml: strict decoding, defaults, and all
// problems at once with their paths and lines. Process settings (listen
// address, data folder) come through viper, which never sees this file.
package config

import (
	"slices"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// File is a whole, validated migrations.yaml with defaults filled in.
type File struct {
	Path       string
	Service    Service
	Migrations []Migration
	Quorums    []Migration // clusters without `zookeeper`, of which only the quorum is used
	Warnings   []Problem   // what is accepted and should not stand there
	Secrets    []PlacedSecret
	// LocalPaths are the files of the service's host that it names, by their spelling, which can begin with ~.
	LocalPaths map[string]string
}

// Migration describes one cluster to migrate.
type Migration struct {
	Name       string
	QuorumOnly bool // it runs on KRaft already
	Simulated  bool // by `migrator demo`; migrations.yaml cannot set it
	ZooKeeper  ZooKeeper
	Kafka      Kafka
	Quorum     Quorum
	Nodes      []Node // brokers first, then controllers, each in file order
	Gates      Gates
	Soaks      []Soak
	Drill      Drill
	Roll       Roll
	Procedure  string // Documented or Tuned
	Route      string // Documented or Express; it counts only where nodes have software
	// WatchClients is how long no client may use a request that 4.x removed; 0 skips the watch.
	WatchClients time.Duration
	Canary       Canary
	// Approve lists the phases whose plan waits for a person; finalize always does.
	Approve []cluster.Phase
	// Approvals is how many people approve finalize and a way back: 1 or 2.
	Approvals int
	// Approvers may do so; empty where their names are not known beforehand.
	Approvers []string
	Windows   *Windows // nil: plans start at any time
	After     []string // migrations that must have completed a plan before this one starts it
	Waivers   []Waiver
	Hooks     Hooks
	Notify    Notify
	// Rehearsal says that the cluster may be driven by `migrator rehearse`.
	Rehearsal   bool
	RehearsalAt Problem // where that stands or belongs, without a message
	// RequireRehearsal is the greatest age of the green rehearsal without which
	// the plan hybrid does not start; 0 = none is asked for.
	RequireRehearsal time.Duration
	// Source is the absolute path that a service loaded this migration from.
	Source string `json:"-"`
	// Lost are the brokers that Without left out; the file never says any.
	Lost []cluster.Node
}

// Without answers the migration of a cluster that goes on without brokers that
// a person accepted as lost: no plan touches them. Ids that are no broker's
// change nothing.
func (m Migration) Without(lost []int32) Migration {
	out := m
	out.Nodes, out.Lost = nil, nil
	for _, n := range m.Nodes {
		if n.Role == cluster.Broker && slices.Contains(lost, n.ID) {
			out.Lost = append(out.Lost, n.Node)
		} else {
			out.Nodes = append(out.Nodes, n)
		}
	}
	return out
}

// Inventory is the nodes as nouns.
func (m Migration) Inventory() cluster.Inventory {
	inv := cluster.Inventory{Lost: m.Lost}
	for _, n := range m.Nodes {
		if n.Role == cluster.Broker {
			inv.Brokers = append(inv.Brokers, n.Node)
		} else {
			inv.Controllers = append(inv.Controllers, n.Node)
		}
	}
	return inv
}

// Node finds a node's configuration by id.
func (m Migration) Node(id int32) (Node, bool) {
	for i := range m.Nodes { // by index, because a Node is large
		if m.Nodes[i].ID == id {
			return m.Nodes[i], true
		}
	}
	return Node{}, false
}

// ControllerKeys are the settings that every controller gets, whatever their values.
func (m Migration) ControllerKeys() []string {
	var keys []string
	first := true
	for _, n := range m.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		var own []string
		for _, s := range n.Settings {
			own = append(own, s.Key)
		}
		if first {
			keys, first = own, false
		}
		keys = slices.DeleteFunc(keys, func(key string) bool { return !slices.Contains(own, key) })
	}
	return keys
}

// Soak returns the required soak of a phase, 0 when none.
func (m Migration) Soak(p cluster.Phase) time.Duration {
	for _, s := range m.Soaks {
		if s.Phase == p {
			return s.Duration
		}
	}
	return 0
}

// StrictSoak says whether the soak of a phase has the policy strict.
func (m Migration) StrictSoak(p cluster.Phase) bool {
	return slices.ContainsFunc(m.Soaks, func(s Soak) bool { return s.Phase == p && s.Strict })
}

// NeedsApproval says whether the plan of a phase waits for a person.
func (m Migration) NeedsApproval(p cluster.Phase) bool {
	if p == cluster.Finalize {
		return true
	}
	return slices.Contains(m.Approve, p)
}

// ZooKeeper is the ensemble; Connect may end in a chroot.
type ZooKeeper struct {
	Connect string
	// How this program itself gets in; nil: not that way.
	TLS    *TLS
	Digest *Digest
	SASL   *SASL
	// ClientProperties is the file that TLS comes from. With Overrides, migrations.yaml changes some of it.
	ClientProperties string
	Overrides        bool
	Retire           Retire
}

// Kafka says what the nodes ran at the beginning and where clients connect.
type Kafka struct {
	Version   string
	Bootstrap []string
	TLS       *TLS // nil: plaintext
	SASL      *SASL
	// ClientProperties is the file that TLS and SASL come from. With Overrides, migrations.yaml changes some of it.
	ClientProperties string
	Overrides        bool
}

// Protocol is Kafka's name for how this program talks to the brokers.
func (k Kafka) Protocol() string {
	switch {
	case k.TLS != nil && k.SASL != nil:
		return "SASL_SSL"
	case k.TLS != nil:
		return "SSL"
	case k.SASL != nil:
		return "SASL_PLAINTEXT"
	}
	return "PLAINTEXT"
}

// Quorum is the kind of metadata quorum and its listener.
type Quorum struct {
	Mode     string // static | dynamic
	Listener QuorumListener
	TLS      *TLS // as a client of the controllers; Kafka.TLS unless said
	SASL     *SASL
}

// QuorumListener is the controllers' listener.
type QuorumListener struct {
	Name     string
	Protocol string
	Port     int
	// ConfigsFrom is the listener whose TLS and SASL configs each node copies to this one.
	ConfigsFrom string
}

// QuorumConfigs is what the nodes' files need to know of the quorum. Every node uses migrator's SASL mechanism.
func (m Migration) QuorumConfigs() configgen.Quorum {
	l := m.Quorum.Listener
	q := configgen.Quorum{Mode: m.Quorum.Mode, ListenerName: l.Name, ListenerProtocol: l.Protocol, ConfigsFrom: l.ConfigsFrom,
		Voters: m.Inventory().Controllers}
	if m.Quorum.SASL != nil {
		q.Mechanism = m.Quorum.SASL.Mechanism
	}
	return q
}

// Node is one node with how to reach and drive it. All placeholders except
// those of format that are known only at run time ({cluster_id},
// {metadata_version}, {initial_controllers}) are already replaced.
type Node struct {
	cluster.Node
	Access     Access
	Properties string   // path of its .properties file on the node
	Deliver    *Deliver // nil: Kafka reads that file itself
	RunsWith   string   // the generated file that Kafka reads instead; may be empty
	Logs       Logs     // where its log lines are
	LogDirs    []string // controllers: the folders that format writes to; brokers: their log.dirs, where the machine has other names for them
	JAASFile   string   // empty: preflight looks for it
	User       string   // user[:group] as whom it runs; empty: its manager is asked
	Settings   []Setting
	Commands   Commands
	Software   []Software // what a journey installs, in its order
}

// Logs names log files, or one argv that follows them, or none at all.
type Logs struct {
	Files []string
	Argv  []string
	None  bool
}

// Setting is an extra line for a rendered file; a list keeps the key's case.
type Setting struct {
	Key   string
	Value string
	// Secret stands in place of Value where the value is one.
	Secret *LateSecret
	// Modes limits a broker's setting; empty: every mode.
	Modes []cluster.Mode
}

// SecretSetting returns the key of a setting with a password, if the node has one.
func (n Node) SecretSetting() (key string, found bool) {
	for _, s := range n.Settings {
		if configgen.Secret(s.Key) {
			return s.Key, true
		}
	}
	return "", false
}

// Commands are argv lists, never shell strings.
type Commands struct {
	Format  []string
	Start   []string
	Stop    []string
	Running []string // exit 0 while the process exists, 1 to 4 when not, else unknown
	Kill    []string // crash drill only
	Enable  []string // controllers: comes back after a reboot; its manager's own unless said
	Disable []string // and does not any more
}

// Gates holds the limits of judging.
type Gates struct {
	GoodPolls    int
	PollInterval time.Duration
	StepTimeout  time.Duration // without progress
	SyncTimeout  time.Duration // of Kafka's full sync, without progress; 0: derived from the size of the metadata
	MaxFactAge   time.Duration
	// These are set for a limit that is not configured; see For.
	DerivesFactAge, DerivesStepTimeout bool `json:",omitempty"`
	// Command is the operator's own, on this machine, before each batch: 0 lets it go, 1
	// holds it, anything else says nothing. {ids} are the nodes of the batch.
	Command []string
	// CommandInSoak also runs it during a soak, without nodes.
	CommandInSoak bool `json:",omitempty"`
	// CriticalGroups and CriticalTopics are names, or prefixes that end in *.
	CriticalGroups, CriticalTopics []string `json:",omitempty"`
}

// Soak is a required healthy time in a phase.
type Soak struct {
	Phase    cluster.Phase
	Duration time.Duration
	Strict   bool // every restart and election resets the clock
}

// Drill is the deliberate controller failover.
type Drill struct {
	Phases         []cluster.Phase // load, dual-write or both
	Kinds          []string        // clean | crash
	MaxUnavailable time.Duration
}

// Roll says how many nodes a step takes at once.
type Roll struct {
	RestartTime time.Duration // of one batch, for estimates; 0: not configured
	Leaders     string        // empty: the default of Batch
	WarmUp      time.Duration
	OnExit      string // restore | block
	Batch       string // node | rack | adaptive
	MaxNodes    int    // rack: at most so many; 0 = the whole rack
	First       string // rack: node = the first batch is a single node
}

// Canary is the client of our own.
type Canary struct {
	Topic    string
	Interval time.Duration
	Steady   bool // the interval stands in migrations.yaml, and holds at rest too
	Off      bool
}

// Waiver is a person's word that a warning of preflight is known and accepted.
// Which codes there are, and which of them are warnings, only the registry of
// findings knows.
type Waiver struct {
	Code   string
	Reason string
	At     Problem // where the code stands, without a message
}

// Hooks are commands on this machine that tell other tools to stand back. They
// are idempotent: a service that dies in the middle runs them again.
type Hooks struct {
	Freeze     []string // before the first action of a plan
	Thaw       []string // after its end
	DryRun     []string // of configuration management, before the last thaw
	BeforeNode []string // {id}, {host} and {rack} are replaced when it runs
	AfterNode  []string
}
