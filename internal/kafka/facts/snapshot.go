package facts

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// Snapshot is everything observed of one cluster in one round. Maps are keyed
// by node id; a node that was not read has the zero (unknown) fact.
type Snapshot struct {
	Begun time.Time // when the round started

	// ZooKeeper.
	ClusterID   Fact[string]
	Holder      Fact[Holder]         // /controller
	ZKEpoch     Fact[ZKEpoch]        // /controller_epoch
	Migration   Fact[MigrationZnode] // /migration
	Registered  Fact[[]Registration] // /brokers/ids, by id
	Ensemble    Fact[[]ZKMember]     // each configured member
	Writable    Fact[bool]           // a write of our own driver znode went through
	Driver      Fact[Driver]         // who drives this cluster
	Deleting    Fact[[]string]       // /admin/delete_topics
	Placeholder Fact[bool]           // cluster.HoldZnode exists; read only while no plan is about to delete it
	ZKGuards    Fact[[]string]       `json:"-"` // the SCRAM mechanisms of migrator's guard users; read only after a revert
	// DeletingSince is when each of those that are still pending was requested; read only if there are any.
	DeletingSince Fact[map[string]time.Time]
	Restarts      Fact[[]time.Duration]   // how long some brokers took for their last one
	ZKTopics      Fact[ZKTopics]          // full scan; only where wanted
	ZKSize        Fact[ZKSize]            // only where wanted
	ZKMarker      Fact[map[string]string] // /config/topics/<canary topic>
	OldClients    Fact[OldClients]        // only while the plan upgrade watches for them
	Sessions      Fact[[]string]          // the address of each client that is not this process; only where wanted
	// Dynamic are the brokers' dynamic settings, by child of /config/brokers
	// ("1", "<default>") and key. A value that may be secret is nil.
	Dynamic Fact[map[string]map[string]*string]
	// What a way back needs of ZooKeeper; only where wanted.
	Refused Fact[[]string] // those of its writes that ZooKeeper would not let us make
	Notices Fact[int]      // of changed settings, below /config/changes

	// Quorum, asked of each controller directly.
	Quorum map[int32]Fact[Quorum]
	API    map[int32]Fact[API] // brokers and controllers
	Log    Fact[Log]           // the metadata log, read from the active controller

	// Data plane, through brokers.
	Metadata Fact[Metadata]
	MinISR   Fact[map[string]int] // effective min.insync.replicas by topic
	// MinISRFromFile are the topics that take that value from the brokers' properties files.
	MinISRFromFile map[string]bool `json:"-"`
	Preflight      Fact[Preflight] // what the findings say; only where wanted
	Reassigning    Fact[[]Reassignment]
	CatchUp        Fact[CatchUp] // only where wanted, and while a live broker is out of an ISR
	// Named is whom each live broker takes for the controller, asked several times in a row.
	Named       map[int32]Fact[[]int32]
	CanaryStats Fact[Canary]
	Offsets     Fact[Offsets]    `json:"-"` // only where wanted
	Writes      Fact[Writes]     `json:"-"` // only where wanted
	RemoteLogs  Fact[RemoteLogs] `json:"-"` // only with tiered storage
	ZKCommits   Fact[ZKCommits]  // only where wanted
	// Settings are what a broker says it runs with; only where wanted.
	Settings map[int32]Fact[[]Setting]
	// LogDirs are the log directories that a broker uses; only with Settings.
	LogDirs map[int32]Fact[[]string]
	// Probes cover the brokers that respond. Scram is the raw answer of those in KRaft mode.
	Probes map[int32]Fact[Probe]
	Scram  map[int32]Fact[ScramUsers]

	// Logins is whether each controller can log in to ZooKeeper and the brokers; only where wanted.
	Logins Fact[map[int32]LoginCheck]
	// Monitoring covers the controllers and a sample of the brokers; only where wanted.
	Monitoring Fact[[]NodeMetrics]

	// Own is what the operator's own command says of the next batch; only where wanted.
	Own Fact[Own]

	// Nodes.
	Files   map[int32]Fact[File]
	Kept    map[int32]Fact[[]KeptFile] // what our writes replaced; only where wanted
	Running map[int32]Fact[bool]
	Lines   map[int32]Fact[Lines]
	Meta    map[int32]Fact[[]MetaProperties]
	Errors  map[int32]Fact[[]LoggedError] // oldest first; only where wanted
	// Sets are the brokers' StatefulSets, by the first broker of each.
	Sets map[int32]Fact[SetControl] `json:"-"`

	partitions *Fact[[]Partition] // see Partitions
}

// ScramUsers lists the SCRAM mechanisms of each user that was asked for.
type ScramUsers map[string][]string

// Setting is one setting in force as DescribeConfigs names it.
type Setting struct {
	Name      string
	Value     string // empty where Sensitive
	Null      bool
	Sensitive bool
	Source    string // dynamic-broker, dynamic-default, static, default
}

// Preflight is what the registry of findings says of the cluster before its
// migration begins.
type Preflight struct {
	Blocks   []Blocking
	Warnings int
	// Says are gates that watch a fault which was found and is named here already.
	Says []string
	// Found is all that was found or cannot be ruled out, for people to read.
	Found []Finding
	// RuledOut are the codes that were checked and not found.
	RuledOut []string `json:",omitempty"`
	// LostTopicIDs are the topics that `migrator migration repair` can repair.
	LostTopicIDs []TopicIDs `json:",omitempty"`
}

// Finding is a row of the registry with what was seen where.
type Finding struct {
	Code, Severity, Title, Why string
	Blocks, Safety, Unknown    bool
	Waived                     string // the reason in migrations.yaml
	Places                     []Place
	More                       int // places beyond these
}

// Place is where something was seen, and the remedy there.
type Place struct{ Where, Seen, Fix string }

// Own is the answer of the operator's own command about a batch.
type Own struct {
	Batch []int32
	Exit  int
	Said  string // the end of what it printed
}

// Blocking is one finding that keeps a migration from beginning.
type Blocking struct {
	Code    string
	Safety  bool // nobody may override it
	Unknown bool // it could not be ruled out
	Text    string
	Fix     string
	Derived bool // unknown only until another finding is fixed
}

// Causes are the blocks that an operator has to fix.
func (p Preflight) Causes() []Blocking {
	return slices.DeleteFunc(slices.Clone(p.Blocks), func(b Blocking) bool { return b.Derived })
}

// Holder is /controller. KRaftEpoch is nil when the field is absent (older
// brokers) and when it is -1, Kafka's "not a KRaft controller".
type Holder struct {
	Present    bool
	ID         int32
	KRaftEpoch *int32
	Ephemeral  bool
}

// KRaft says whether a KRaft controller holds /controller: a persistent znode
// with an epoch (KIP-866).
func (h Holder) KRaft() bool { return h.Present && h.KRaftEpoch != nil }

// ZKEpoch is /controller_epoch.
type ZKEpoch struct {
	Present bool
	Value   int
}

// MigrationZnode is /migration. Offset is nil until the copy is done (Kafka
// writes -1); Null means the znode exists without data (KAFKA-19480).
type MigrationZnode struct {
	Present         bool
	Null            bool
	ControllerID    *int32
	ControllerEpoch *int32
	Offset          *int64
	OffsetEpoch     *int32 // the leader epoch of the record at Offset
	Version         int32  // znode version, rises with each dual write
}

// Behind is how many records of the metadata log are not in ZooKeeper yet; false before
// the copy is done.
func (m MigrationZnode) Behind(highWatermark int64) (int64, bool) {
	if !m.Present || m.Null || m.Offset == nil || *m.Offset <= 0 {
		return 0, false
	}
	return max(0, highWatermark-*m.Offset), true
}

// Registration is one child of /brokers/ids. Czxid changes with each
// registration, so a new one proves a restart.
type Registration struct {
	ID    int32
	Host  string
	Port  int
	Rack  string
	Czxid int64
	// Endpoints has the form of advertised.listeners.
	Endpoints string
}

// ZKMember is one configured ZooKeeper server. Serving is nil when its answer
// could not be understood (four-letter words not allowed).
type ZKMember struct {
	Address string
	Serving *bool
	Down    bool   // nothing accepts a connection there
	Silent  bool   // nor is one refused: it may only be cut off from us
	Mode    string // leader, follower, observer, standalone, read-only; empty when it did not tell
	Version string // empty when it did not tell
	Why     string
	Behind  bool `json:",omitempty"` // it leads, but lacks transactions that migrator has seen
}

// Driver is our own lock znode.
type Driver struct {
	Held  bool   // by this service
	Owner string // who holds it, when not we
	Stale string // why this service's journal is out of date; empty if it is not
}

// ZKTopics is a whole reading of /brokers/topics.
type ZKTopics struct {
	// Offset is that of /migration before the scan began: the scan has every change up to it.
	Offset *int64
	// BeforeMigration is set if /migration had no offset yet, so the metadata log was meant to be empty.
	BeforeMigration bool
	// FollowedSince is the start of the last complete scan, if this one has read only the changes since.
	FollowedSince time.Time
	Topics        map[string]ZKTopic
	// Settings is what else the copy carries, read in the same scan. It is a fact
	// of its own: who may read topics may still be kept from users.
	Settings Fact[kraftlog.Settings]
	// ClientQuotas has the znode of each quota entity in Settings that has a client ID or an IP address.
	ClientQuotas map[kraftlog.Entity]string
	// ProducerIDs and Tokens are compared only where they can be read.
	ProducerIDs Fact[ProducerIDBlock]
	Tokens      Fact[map[string]kraftlog.Token]
}

// Followed reports that the scan relies on ZooKeeper's notifications for what has not changed.
func (z ZKTopics) Followed() bool { return !z.FollowedSince.IsZero() }

// ProducerIDBlock is /latest_producer_id_block. Last is -1 before the first allocation.
type ProducerIDBlock struct{ First, Last int64 }

// ZKTopic is one topic in ZooKeeper.
type ZKTopic struct {
	ID         string // base64; empty when the znode has none (HasID false)
	HasID      bool
	Partitions map[int32]ZKPartition
}

// ZKPartition is assignment and state; HasState false when the state znode is missing.
type ZKPartition struct {
	Replicas        []int32
	ISR             []int32
	HasState        bool
	Leader          int32
	LeaderEpoch     int32
	ControllerEpoch int32
}

// Quorum is one controller's answer to DescribeQuorum. Only the leader gives
// voters and offsets; a follower only that it is alive.
type Quorum struct {
	IsLeader  bool
	Leader    int32
	HasLeader bool
	Epoch     int32
	// HighWatermark is the offset below which all is decided. A leader that has just
	// won does not know it yet: HasHighWatermark is false then.
	HighWatermark    int64
	HasHighWatermark bool
	Voters           []Replica
	Observers        []Replica
}

// Replica is a voter or observer as the leader sees it. A dead observer is listed
// for five minutes more, so being listed is no sign of life.
type Replica struct {
	ID           int32
	LogEndOffset int64 // 0 where the leader has not heard of one: far behind, never caught up
	// By the leader's clock; zero for the leader itself, or where it has not seen one.
	LastFetch    time.Time
	LastCaughtUp time.Time
}

// API is what ApiVersions of one node says.
type API struct {
	DescribeQuorum   bool // key 55: KRaft nodes
	UpdateMetadata   bool // key 6: ZooKeeper-mode brokers
	ZkMigrationReady bool
	MetadataVersion  *int16 // finalized; nil on ZooKeeper-mode brokers
	Series           string // of its software, as cluster.Series has it; empty: its requests fit none
	// Levels of features: in force, and the highest that the node could run with.
	Finalized, Supported map[string]int16
}

// Log is the metadata log up to its high watermark.
type Log struct {
	Leader        int32
	Epoch         int32
	HighWatermark int64
	Image         kraftlog.Image
}

// Metadata is the cluster as one of its brokers describes it. One in ZooKeeper mode
// can be behind.
type Metadata struct {
	From       string // the address of that broker
	ClusterID  string
	Controller int32 `json:"-"` // any live broker, if the controller is a KRaft node
	Brokers    []MetadataBroker
	Partitions []Partition
	// Unreported are the topics that exist but are missing from Partitions, sorted by name.
	Unreported []string `json:",omitempty"`
}

// MetadataBroker is a live broker and where clients reach it.
type MetadataBroker struct {
	ID   int32
	Host string
	Port int
	Rack string // empty when it has none
}

// Partition is one partition of any topic, internal ones included. Leader says
// nothing where HasLeader is false.
type Partition struct {
	Topic       string
	TopicID     string // as Kafka's tools print it
	Partition   int32
	HasLeader   bool
	Leader      int32
	LeaderEpoch int32
	Replicas    []int32
	ISR         []int32
	Move        *kraftlog.Move `json:",omitempty"`
}

// Reassignment is a partition whose replicas are being moved.
type Reassignment struct {
	Topic            string
	Partition        int32
	Adding, Removing []int32
}

// Canary is what clients feel, measured by our own. Durations are since the
// last accepted attempt, or the longest between two.
type Canary struct {
	Client
	Stall   time.Duration
	LastAck time.Time
	// LastError is that of the newest failed request.
	LastError LoggedError `json:"-"`
	Denied    bool        `json:"-"` // writes fail with an authorization error
	// What it waits for now, and waited for: of those that ended the ones that no later
	// one was as long as, longest first.
	MetadataStall        time.Duration `json:"-"`
	Waits, MetadataWaits []Wait        `json:"-"`
	// MarkerKey, MarkerValue: the newest accepted metadata write, to be found in both stores.
	MarkerKey, MarkerValue string
	MarkerAt               time.Time
	MarkerEvery            time.Duration // how far apart such writes are made at present
	ProbeStates            []ProbeState  `json:"-"`
	// Latency is the median of the last produce requests to each broker that had any recently.
	Latency map[int32]time.Duration `json:"-"`
}

// ProbeState is how the canary's check of transactions, or of a consumer group, fares.
type ProbeState struct {
	Name      string
	Skipped   string    // why it does not run
	Violation string    // the newest one
	Failing   time.Time // since when, if it has worked before
	Error     string    // of the last attempt
}

// File is a node's properties file. Content may hold secrets: it is never shown or stored as is.
type File struct {
	Exists  bool
	SHA256  string
	Content []byte       `json:"-"`
	Mode    cluster.Mode // empty when the file does not say
	// InFlight is how many ZooKeeper requests a migrating controller sends at once; 0 for other nodes.
	InFlight int  `json:"-"`
	Tiered   bool `json:"-"` // it enables tiered storage
}

// KeptFile is a copy on the node of what a write of ours replaced.
type KeptFile struct {
	Path string
	File
}

// Lines are log events of a node after the cursor of the open step.
type Lines struct {
	Started   bool                   // its start line was seen
	ShutDown  bool                   // its clean shutdown line was seen
	State     cluster.MigrationState // the last replayed one, empty if none
	CopyDone  bool
	Version   string   // of Kafka, as the newest process logged it
	Fatal     []string // lines of the fatal list
	Dropped   string   // the line by which the newest process dropped all its dynamic settings at its start
	Unapplied string   // the line by which it refused a change of them later, and kept what it had
	StartRace bool     // the newest process died of the start-up race of a fresh quorum
	// SessionLeft: the newest process of a broker died since /brokers/ids still had its
	// earlier life, which ends by itself.
	SessionLeft bool
	// Stopped: a process that began after the mark has shut down without a fatal line, as on request.
	Stopped bool
	// Crashes counts the processes that have failed.
	Crashes    int
	Fault      string   // the newest line by which a process told of a fault of its own, whether it outlived it or not
	Faults     int      // how many of them there were, in all lives of the node
	QuotaFault bool     // dual write failed at the removal of a quota; not counted in Faults
	Notes      []string // other known lines, newest last
	Refused    string   // why registration was refused, last
	StrayCount int
	Loading    Loading
	// DeadChannels name the threads to the controller that ended or stalled in this process:
	// what a broker sends by them (changes of the ISR, forwarded requests) is
	// never sent until it is restarted.
	DeadChannels []string
	// Unsupported: the node has no readable logs (logs: none), or lines since the
	// step began are missing for certain. Silence proves nothing then, and good news
	// is left out.
	Unsupported bool
	Why         string // why lines are missing, where logs are configured
	// Silent: no process has logged that it is starting.
	Silent bool
	// Console is the end of the process's own output, read only if its log is silent.
	Console string
}

// FreezesISR: the broker can no longer ask for changes of the ISR. What it leads
// gets no replica back until it is restarted.
func (l Lines) FreezesISR() bool {
	return slices.ContainsFunc(l.DeadChannels, func(name string) bool { return strings.Contains(name, "alter-partition") })
}

// MetaProperties is meta.properties of one log folder.
type MetaProperties struct {
	Dir       string
	Exists    bool
	Version   int
	ClusterID string
	NodeID    string
	// DirectoryID is empty until the node has run in migration or KRaft mode (KIP-858).
	DirectoryID string
}

// Mode is how a node runs now, told by its ApiVersions: ZooKeeper-mode brokers
// serve UpdateMetadata, KRaft nodes DescribeQuorum (kafka 3.4 to 3.9).
func (s *Snapshot) Mode(n cluster.Node) Fact[cluster.Mode] {
	api := s.API[n.ID]
	v, ok := api.Get()
	switch {
	case !ok:
		return Unknown[cluster.Mode](api.Cause(), api.Source(), api.Begun())
	case n.Role == cluster.Controller && v.DescribeQuorum && v.ZkMigrationReady:
		return Known(cluster.KRaftMigrating, api.Source(), api.Begun())
	case n.Role == cluster.Controller && v.DescribeQuorum:
		return Known(cluster.KRaft, api.Source(), api.Begun())
	case n.Role == cluster.Broker && v.DescribeQuorum && !v.UpdateMetadata:
		return Known(cluster.KRaft, api.Source(), api.Begun())
	case n.Role == cluster.Broker && v.UpdateMetadata && !v.DescribeQuorum && v.ZkMigrationReady:
		return Known(cluster.ZKMigrating, api.Source(), api.Begun())
	case n.Role == cluster.Broker && v.UpdateMetadata && !v.DescribeQuorum:
		return Known(cluster.ZK, api.Source(), api.Begun())
	default:
		return Unknown[cluster.Mode]("its ApiVersions response matches no known mode", api.Source(), api.Begun())
	}
}

// Leader is the active controller's own answer to DescribeQuorum. Two
// controllers that both claim to lead (KAFKA-15489) is unknown, never a choice.
func (s *Snapshot) Leader(controllers []cluster.Node) Fact[LeaderView] {
	var found []LeaderView
	var source string
	var causes []string
	begun := s.Begun
	for _, n := range controllers {
		f := s.Quorum[n.ID]
		q, ok := f.Get()
		if !ok {
			if !slices.Contains(causes, f.Cause()) {
				causes = append(causes, f.Cause())
			}
			continue
		}
		if q.IsLeader {
			found = append(found, LeaderView{ID: n.ID, Quorum: q})
			source, begun = f.Source(), f.Begun()
		}
	}
	switch {
	case len(found) == 1:
		return Known(found[0], source, begun)
	case len(found) > 1:
		return Unknown[LeaderView]("more than one controller reports that it is the leader", source, begun)
	case len(causes) > 0:
		return Unknown[LeaderView]("no controller reports that it is the leader, and some are unreachable: "+strings.Join(causes, "; "), "DescribeQuorum", begun)
	default:
		return Unknown[LeaderView]("no controller reports that it is the leader", "DescribeQuorum", begun)
	}
}

// LeaderView is the active controller and its view of the quorum.
type LeaderView struct {
	ID int32
	Quorum
}

// Stopped reports that a node has no process and does not respond.
func (s *Snapshot) Stopped(id int32) bool {
	running, known := s.Running[id].Get()
	return known && !running && !s.API[id].Known()
}

// Migrated reports that the metadata log is known to contain the metadata from ZooKeeper.
func (s *Snapshot) Migrated() bool {
	log, _ := s.Log.Get()
	return log.Image.State == cluster.StateMigration || log.Image.State == cluster.StatePostMigration
}

// UnderWay reports that the cluster is past the phase initial, even if its phase is unknown.
// The controllers and their znodes are then no leftovers, and removing them would do harm.
func (s *Snapshot) UnderWay(brokers []cluster.Node) bool {
	return s.Migrated() || slices.ContainsFunc(brokers, func(n cluster.Node) bool {
		mode, _ := s.Mode(n).Get()
		return mode == cluster.ZKMigrating || mode == cluster.KRaft
	})
}

// HalfReverted reports that a broker is the controller, although /migration is no longer in its
// initial state. The KRaft controllers may then have outdated metadata.
func (s *Snapshot) HalfReverted() bool {
	holder, _ := s.Holder.Get()
	znode, read := s.Migration.Get()
	brokerControls := holder.Present && !holder.KRaft()
	return brokerControls && read && (!znode.Present || znode.Offset != nil)
}
