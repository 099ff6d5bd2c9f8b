// Package recovery plans the recovery of a quorum that has lost its majority, the restart of a
// stalled one, and the addition of controllers to a working one. It refuses any plan that could
// silently lose a topic. It performs no I/O.
package recovery

import (
	"encoding/json"
	"fmt"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/planner"
	"migrator/internal/quorum"
)

// Kind is the type of a step. Every step is idempotent.
type Kind string

// Kinds of steps.
const (
	Stop      Kind = "stop"
	Backup    Kind = "backup"    // copy the metadata directory
	SetAside  Kind = "set-aside" // move the log aside, and prevent the node from starting until Format
	Copy      Kind = "copy"      // copy the log of Plan.Source to the node
	Format    Kind = "format"    // write meta.properties, which allows the node to start
	Force     Kind = "force"     // make the node the only voter, at Plan.Epoch
	Configure Kind = "configure" // write the properties file of a stopped controller
	Write     Kind = "write"     // write a properties file that takes effect at the next start
	Start     Kind = "start"
	Await     Kind = "await"  // wait until the quorum commits and Step.Voters have caught up
	Add       Kind = "add"    // add a voter to a dynamic quorum
	Remove    Kind = "remove" // remove a voter from a dynamic quorum
	Verify    Kind = "verify" // check that the leader's log contains Plan.Position
	Upgrade   Kind = "upgrade"
	Restart   Kind = "restart" // restart a broker with a new properties file

	VerifyAddresses Kind = "verify-addresses" // check that the voter records have Step.Addresses
	Freeze          Kind = "freeze"           // run the freeze hook
	Thaw            Kind = "thaw"             // run the thaw hook
	Restore         Kind = "restore"          // move the seed's log aside, and put Step.Backup in its place
	RestoreFile     Kind = "restore-file"     // restore a properties file
	SetForkAside    Kind = "set-fork-aside"   // move aside a stopped broker's data from a discarded history
	RestartFork     Kind = "restart-fork"     // like SetForkAside, but for a running broker, which is restarted

	RestartController Kind = "restart-controller" // restart a controller that still needs it, or start a stopped one
	VerifyCommits     Kind = "verify-commits"     // check that the high watermark advances
)

// Step is one journaled unit of work.
type Step struct {
	Kind Kind   `json:"kind"`
	Node int32  `json:"node"`
	Text string `json:"text"`
	// Voters is the static voter list as of this step, or the voters to wait for.
	Voters []int32 `json:"voters,omitempty"`
	// Before and After are hashes of the node's properties file. Before is empty if the file does
	// not exist.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	Diff   string `json:"diff,omitempty"` // redacted
	// Directory is the directory ID of the voter to remove.
	Directory string `json:"directory,omitempty"`
	// Addresses are the expected host:port of voters.
	Addresses map[int32]string `json:"addresses,omitempty"`
	// Backup is the directory to restore; empty if the node had no log.
	Backup string `json:"backup,omitempty"`
}

// Place records a node's address and directories at the time of approval.
type Place struct {
	// Bound is the fingerprint returned by the Bound function.
	Bound string   `json:"bound"`
	Dirs  []string `json:"dirs"` // metadata directory first
	Keep  string   `json:"keep"` // directory for backups and old logs
	// Host and Port are where other controllers reach a voter.
	Host     string `json:"host,omitempty"`
	Port     int    `json:"port,omitempty"`
	Combined bool   `json:"combined,omitempty"`
}

// Held lists the changes that exist only in a returning node's old log.
type Held struct {
	Node    int32    `json:"node"`
	Note    string   `json:"note"`
	Changes []string `json:"changes"`
}

// Plan describes a recovery, a rejoin, a controller replacement or a restart.
type Plan struct {
	Verb      string   `json:"verb"` // recover, return, replace or restart
	Digest    string   `json:"digest"`
	ClusterID string   `json:"cluster_id"`
	Dynamic   bool     `json:"dynamic"`
	Listener  string   `json:"listener"`
	Found     []string `json:"found"`
	Held      []Held   `json:"held"`
	Price     []string `json:"price"`
	// Sentences are the confirmations that the operator must type.
	Sentences []string `json:"sentences"`
	// Off lists the addresses of lost nodes, which must not accept connections.
	Off []string `json:"off"`
	// Source is the node with the surviving history, which extends to Position.
	Source   int32             `json:"source"`
	Position kraftlog.Position `json:"position"`
	// Survivors records the survivors' log positions when the source was chosen.
	Survivors map[int32]kraftlog.Position `json:"survivors,omitempty"`
	Epoch     int32                       `json:"epoch,omitempty"`
	Places    map[int32]Place             `json:"places"`
	Steps     []Step                      `json:"steps"`
	// Replaces has the IDs of the failed voter and of its replacement.
	Replaces []int32 `json:"replaces,omitempty"`
	// Aborts is the digest of the recovery that this plan undoes.
	Aborts string `json:"aborts,omitempty"`
	// Emergency is set if the plan was approved with the emergency override.
	Emergency bool `json:"emergency,omitempty"`
	// LastPlan indicates to hooks that no migration or upgrade is in progress.
	LastPlan bool `json:"last_plan,omitempty"`
	// RaiseEpochs makes Force also raise the partitions' leader epochs and the next producer ID.
	RaiseEpochs bool `json:"raise_epochs,omitempty"`
	// Left lists the follow-up tasks that the plan cannot perform.
	Left []string `json:"left"`
	// Losses are the metadata records that the plan may drop. Each has its confirmation in Sentences.
	Losses []Loss `json:"losses,omitempty"`

	// Files maps hashes to file contents, which may contain secrets.
	Files map[string][]byte `json:"-"`

	// These fields are read from the metadata log and used by WithPolicy.
	state         cluster.MigrationState
	metadataLevel int16
}

// Title describes the plan in a phrase that follows "plan to".
func (p *Plan) Title() string {
	switch {
	case p.Aborts != "":
		return "abort recovery " + p.Aborts
	case len(p.Replaces) > 0:
		return fmt.Sprintf("replace controller %d", p.Replaces[0])
	}
	return Command(p.Verb)
}

// Command returns the subcommand for a plan's verb. Journals and JSON use the verb "return" for
// rejoin.
func Command(verb string) string {
	if verb == VerbReturn {
		return "rejoin"
	}
	return verb
}

// Plan verbs.
const (
	VerbRecover = "recover"
	VerbReturn  = "return"
	VerbReplace = "replace"
	VerbRestart = "restart"
)

// computeDigest sets the digest. It excludes informational fields that may change between polls.
func (p *Plan) computeDigest() {
	hashed := *p
	hashed.Found, hashed.Held, hashed.Left = nil, nil, nil
	hashed.Losses = nil        // Sentences covers them
	if p.Verb != VerbRecover { // the log of a working quorum keeps advancing
		hashed.Source, hashed.Position = 0, kraftlog.Position{}
	}
	text, _ := json.Marshal(hashed) // cannot fail for these types
	p.Digest = planner.Hash(text)[:16]
}

// Bound returns a fingerprint of a node's host, container, address and properties file path.
func Bound(n config.Node) string {
	return planner.Hash(fmt.Appendf(nil, "%q %q %q %q", n.Machine(), n.Access.Container(), n.Address(), n.Properties))[:16]
}

// Options contains the planning inputs that do not come from migrations.yaml.
type Options struct {
	Lost    []int32 // permanently lost controllers, regardless of the state of their hosts
	Dynamic bool    // convert a static quorum to a dynamic one
	// Node is the voter to replace, and With the ID of its replacement.
	Node, With int32
	// Which identifies the cluster in suggested commands.
	Which quorum.Selector
	// Bootstrap has the controller addresses that running brokers were started with, where known.
	Bootstrap map[int32][]string
}

// command formats a `migrator quorum` command for a message.
func (o Options) command(verb string, flags ...string) string {
	return o.Which.Command(verb, flags...).Code()
}
