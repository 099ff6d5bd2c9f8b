// Package recovery plans how a quorum that lost its majority gets a leader again, and how
// controllers join a quorum that works. It refuses whatever could lose a topic unsaid. Pure.
package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/planner"
)

// Kind is what a step does. Each may be done twice.
type Kind string

// Kinds of steps.
const (
	Stop      Kind = "stop"
	Backup    Kind = "backup"    // copy the metadata folder
	SetAside  Kind = "set-aside" // move the log away, and keep the node from starting until Format
	Copy      Kind = "copy"      // give the node the log of Plan.Source
	Format    Kind = "format"    // its folders get a meta.properties: it can start from now on
	Force     Kind = "force"     // the node becomes the only voter, at Plan.Epoch
	Configure Kind = "configure" // write the file of a stopped controller
	Write     Kind = "write"     // write a file that counts from the node's next start
	Start     Kind = "start"
	Await     Kind = "await"  // until the quorum commits and Step.Voters have caught up
	Add       Kind = "add"    // a voter, to a dynamic quorum
	Remove    Kind = "remove" // a voter, from one
	Verify    Kind = "verify" // the leader's log goes through Plan.Position
	Upgrade   Kind = "upgrade"
	Restart   Kind = "restart" // a broker, with a new file

	VerifyAddresses Kind = "verify-addresses" // the voter records have Step.Addresses
	Freeze          Kind = "freeze"           // the hook
	Thaw            Kind = "thaw"             // the hook
	Restore         Kind = "restore"          // move the seed's log aside, and put Step.Backup in its place
	RestoreFile     Kind = "restore-file"     // put a properties file back
	SetForkAside    Kind = "set-fork-aside"   // what a stopped broker holds of a dropped history
	RestartFork     Kind = "restart-fork"     // the same for a running broker, which is started again
)

// Step is one thing that is journalled.
type Step struct {
	Kind Kind   `json:"kind"`
	Node int32  `json:"node"`
	Text string `json:"text"`
	// Voters are the static list from this step on, or who is awaited.
	Voters []int32 `json:"voters,omitempty"`
	// Before and After are hashes of the node's file; Before is empty where there is none.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	Diff   string `json:"diff,omitempty"` // redacted
	// Directory is that of the voter to remove.
	Directory string `json:"directory,omitempty"`
	// Addresses are the expected host:port of voters.
	Addresses map[int32]string `json:"addresses,omitempty"`
	// Backup is the directory to restore; empty if the node had no log.
	Backup string `json:"backup,omitempty"`
}

// Place is where a node is and keeps things, as the plan was approved.
type Place struct {
	// Bound is as func Bound made it.
	Bound string   `json:"bound"`
	Dirs  []string `json:"dirs"` // the metadata log's first
	Keep  string   `json:"keep"` // for backups and old logs
	// Host and Port are where other controllers reach a voter.
	Host     string `json:"host,omitempty"`
	Port     int    `json:"port,omitempty"`
	Combined bool   `json:"combined,omitempty"`
}

// Held is what only a returning node holds.
type Held struct {
	Node    int32    `json:"node"`
	Note    string   `json:"note"`
	Changes []string `json:"changes"`
}

// Plan is a recovery or a return.
type Plan struct {
	Verb      string   `json:"verb"` // recover, return or replace
	Digest    string   `json:"digest"`
	ClusterID string   `json:"cluster_id"`
	Dynamic   bool     `json:"dynamic"`
	Listener  string   `json:"listener"`
	Found     []string `json:"found"`
	Held      []Held   `json:"held"`
	Price     []string `json:"price"`
	// Sentences are what a person types.
	Sentences []string `json:"sentences"`
	// Off are the addresses of lost nodes, at which nothing may answer.
	Off []string `json:"off"`
	// Source has the history that goes on, which reaches Position.
	Source   int32             `json:"source"`
	Position kraftlog.Position `json:"position"`
	// Survivors are their logs as the choice was made.
	Survivors map[int32]kraftlog.Position `json:"survivors,omitempty"`
	Epoch     int32                       `json:"epoch,omitempty"`
	Places    map[int32]Place             `json:"places"`
	Steps     []Step                      `json:"steps"`
	// Replaces has the IDs of the failed voter and of its replacement.
	Replaces []int32 `json:"replaces,omitempty"`
	// Aborts is the digest of the recovery that this plan undoes.
	Aborts string `json:"aborts,omitempty"`
	// Emergency says that the plan was approved with the emergency override.
	Emergency bool `json:"emergency,omitempty"`
	// LastPlan tells hooks that no migration or upgrade is half done.
	LastPlan bool `json:"last_plan,omitempty"`
	// RaiseEpochs: Force also raises the partitions' leader epochs and the next producer ID.
	RaiseEpochs bool `json:"raise_epochs,omitempty"`
	// Left is what the plan cannot do.
	Left []string `json:"left"`

	// Losses are not journaled, because earlier releases reject unknown fields. Each has a sentence, which is.
	Losses []Loss `json:"-"`
	// Files are contents by hash. They may hold secrets.
	Files map[string][]byte `json:"-"`

	// From the metadata log, for WithPolicy.
	state         cluster.MigrationState
	metadataLevel int16
}

// Title says what the plan does, in words that follow "plan to".
func (p *Plan) Title() string {
	switch {
	case p.Aborts != "":
		return "abort recovery " + p.Aborts
	case len(p.Replaces) > 0:
		return fmt.Sprintf("replace controller %d", p.Replaces[0])
	}
	return Command(p.Verb)
}

// Command is the command for a plan's verb. Journals and JSON keep the verb "return".
func Command(verb string) string {
	if verb == VerbReturn {
		return "rejoin"
	}
	return verb
}

// Verbs of plans.
const (
	VerbRecover = "recover"
	VerbReturn  = "return"
	VerbReplace = "replace"
)

// seal makes the digest, over all but what is only told and may change from look to look.
func (p *Plan) seal() {
	promised := *p
	promised.Found, promised.Held, promised.Left = nil, nil, nil
	if p.Verb != VerbRecover { // a working quorum moves on
		promised.Source, promised.Position = 0, kraftlog.Position{}
	}
	text, _ := json.Marshal(promised) // plain values
	p.Digest = planner.Hash(text)[:16]
}

// Bound stands for which machine, file and process a node is.
func Bound(n config.Node) string {
	return planner.Hash(fmt.Appendf(nil, "%q %q %q %q", n.Machine(), n.Access.Container(), n.Address(), n.Properties))[:16]
}

// Options is what a person says beside migrations.yaml.
type Options struct {
	Lost    []int32 // gone for good, whatever their machines show
	Dynamic bool    // a static quorum shall end as a dynamic one
	// Node is the voter to replace, and With the ID of its replacement.
	Node, With int32
	// Which is how a suggested command names the cluster.
	Which string
	// Bootstrap has the controller addresses that running brokers were started with, where known.
	Bootstrap map[int32][]string
}

// command formats a `migrator quorum` command for a message.
func (w Options) command(verb string, flags ...string) string {
	return "`" + strings.Join(append([]string{"migrator quorum", verb, cmp.Or(w.Which, "NAME")}, flags...), " ") + "`"
}
