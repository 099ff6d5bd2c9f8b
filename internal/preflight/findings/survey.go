package findings

import (
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Survey is everything preflight read of one cluster. Maps are keyed by node
// id; a node that was not read has the zero (unknown) fact.
type Survey struct {
	Migration config.Migration
	Snapshot  facts.Snapshot // files, meta.properties, registrations and the rest that gates judge too

	Us   Us
	Tree facts.Fact[Tree] // every znode of Kafka's below the chroot

	// Refused are the writes of a way back that ZooKeeper would not let us make.
	Refused facts.Fact[[]string]

	// Asked of brokers over Kafka's protocol.
	Effective map[int32]facts.Fact[[]facts.Setting] // DescribeConfigs of each broker
	LogDirs   map[int32]facts.Fact[[]LogDir]        // DescribeLogDirs
	// Releases are the brokers' minor releases, such as "3.9", told by the
	// requests they serve; empty when they fit none.
	Releases map[int32]facts.Fact[string]

	// Handshakes are what the TLS listeners of each node showed.
	Handshakes map[int32][]Handshake
	Trusts     []Trusting // by the nodes that will call them
	// Certificates are those in the controllers' KeyStores, by peer.
	Certificates map[int32]map[string]facts.Fact[Shown]
	// ACLs are those of the ControllerZnodes that exist.
	ACLs facts.Fact[map[string][]ZKACL]

	Clients  facts.Fact[[]ZKClient] // who has a connection to ZooKeeper
	Machines map[int32]Machine      // what was looked at on each node
	Readings map[int32][]Reading    // what Kafka itself says of each node's files; none where nobody could be asked
	// Starts is whether each node would start with a version of its `software`.
	Starts map[int32]map[string]facts.Fact[facts.StartCheck]

	// RetireCommands are the obstacles to zookeeper.retire.stop, by server address.
	RetireCommands map[string]facts.Fact[[]Unusable]

	// Logins was read only if the controllers are running before the metadata migration.
	Logins facts.Fact[map[int32]facts.LoginCheck]

	Deliveries map[int32]Delivery // of the nodes with `deliver` whose check has just run
	Sets       []Set
	// Entrypoints are the faults in the trials of each Compose service, and of the first broker of each set.
	Entrypoints map[int32]facts.Fact[[]string]
	// StorageLosses are the log directories that a Compose service would lose with its container.
	StorageLosses map[int32]facts.Fact[[]string]

	parsed *parsed // filled by the first check that reads topics
}

// LogDir is one log directory as the broker reports it.
type LogDir struct {
	Path    string
	Offline bool
	Error   string
}

// ZKClient is one open session at a ZooKeeper server.
type ZKClient struct {
	Member  string // the server asked
	Address string // host:port of the client
	Session int64
	Nodes   []string // names of the inventory's nodes on a host with that address
}

// Machine is what was looked at on a node besides its properties file. What was
// not looked at is absent or unknown.
type Machine struct {
	Folders map[string]facts.Fact[Folder] // a broker's log folders, by path
	Files   map[string]facts.Fact[bool]   // whether a file of FilesNeeded is there
	// Storage was read for the directories of MetadataLogDirs.
	Storage map[string]facts.Fact[Storage]
	// LogEnds is why the command that should follow the node's log tells nothing, such
	// as how it ended; empty in a known fact: it follows.
	LogEnds facts.Fact[string]
	// ReadByAll says whether everybody on the machine may read the properties file.
	ReadByAll facts.Fact[bool]
	Process   facts.Fact[Process]
	JAAS      facts.Fact[JAAS] // never read where no JAAS file is known
	// Contained is the process as its container sees it; asked only where the manager
	// runs the node in one that stands on this machine.
	Contained facts.Fact[Process]
	Reach     []Reach // connections tried from this node
	// Managed was asked only where migrations.yaml names the manager (ManagerOf).
	Managed facts.Fact[Managed]
	// Tried is what the node's service user may do; only where that is known, and not root.
	Tried facts.Fact[[]Tried]
	// UnitCheck was asked only of a controller that has a systemd unit and is not running.
	UnitCheck facts.Fact[facts.StartCheck]
	// Dependencies was not read if the node's unit is missing or masked.
	Dependencies facts.Fact[Dependencies]
	// Admission is unknown if the dry run of the node's next pod has failed. It is read only for pods.
	Admission facts.Fact[bool]
	// StartupHazards are the paths on which the next start would fail. It was read only if the node has a properties file.
	StartupHazards facts.Fact[map[string]Hazard]
	// Unwritable is why the node's files could not be replaced; empty in a known fact if they could.
	Unwritable facts.Fact[string]
	// Sweep is a stop that may end other nodes; nil where none was seen.
	Sweep *Sweep
	// Unusable are the programs of the node's commands that cannot be run there.
	Unusable facts.Fact[[]Unusable]
	// Software is what the machine says of each entry of the node's software.
	Software []facts.Fact[facts.Present]
	// StopLimit is the service manager's stop time limit in milliseconds; nil in
	// a known fact means that it has none.
	StopLimit facts.Fact[*int64]
	// HeapBytes is the largest heap of the node's JVM, in bytes.
	HeapBytes facts.Fact[int64]
	// ClockAheadMs is how far the machine's clock is before this one's, in milliseconds.
	ClockAheadMs facts.Fact[int64]
	// Leads is the address that the name of BoundTo has on the machine itself; asked
	// only where there is one.
	Leads facts.Fact[string]
	// Way is unknown, with the cause, where nothing comes through to the machine;
	// it was never read of a node that only a person reaches.
	Way facts.Fact[bool]
}

// Folder is what is odd in one log folder.
type Folder struct {
	Odd      []string          // folders that are no partition's: __cluster_metadata-0, *-stray, *-delete
	Bare     []string          // partition folders without partition.metadata
	TopicIDs map[string]string // the id in partition.metadata, by partition folder
}

// Process is the running JVM of a node.
type Process struct {
	HeapBytes   *int64   // -Xmx; nil: not said
	Overrides   []string // keys of --override; their values may be secrets
	Options     []string // names of its -D options; their values may be secrets
	Environment []string // names of its KAFKA_* variables that have a value, where they may be read
	// The software that it runs, for whoever wants to ask the same: nothing of it is shown.
	PID, Java, ClassPath string
	File                 string // the properties file on its command line
	JAASFile             string // empty if it has none
	Archive              string // of classes, which saves half of a JVM's start
}

// Reading is what became of a file when Kafka read it, as it does at a start.
type Reading struct {
	Mode cluster.Mode // that the migration is going to write it for; empty: it is the file that the node has
	// Refusal is why a node does not start with it, in Kafka's words and without
	// secrets; empty in a known fact: it takes the file. Its source is the node whose
	// file was read, which may be another one with a file like this.
	Refusal facts.Fact[string]
}

// Reach is what became of one connection that the migration will need.
type Reach struct {
	Connection
	Result facts.Fact[Reached]
}
