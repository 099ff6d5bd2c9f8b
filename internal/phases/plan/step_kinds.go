package plan

import "strings"

// StepKind is what a step is for.
type StepKind string

const (
	Adopt           StepKind = "adopt"            // record a migration that was begun manually
	CanaryTopic     StepKind = "canary-topic"     // create the canary's topic
	Backup          StepKind = "backup"           // save znodes
	Provision       StepKind = "provision"        // write, format and start all controllers
	Roll            StepKind = "roll"             // restart one batch with new files
	Hold            StepKind = "hold"             // keep Kafka from beginning the metadata migration
	Copy            StepKind = "copy"             // wait for the metadata migration
	Elect           StepKind = "elect"            // elect the preferred leaders
	SoakBegin       StepKind = "soak-begin"       // wait for the soak's gates
	DrillStep       StepKind = "drill"            // one failover drill
	SoakEnd         StepKind = "soak-end"         // wait for the required soak time
	CanaryRemove    StepKind = "canary-remove"    // delete the canary's topic
	FlagBack        StepKind = "flag-back"        // enable migration on a controller again
	Drain           StepKind = "drain"            // wait until dual write has caught up
	StopControllers StepKind = "stop-controllers" // stop, archive and disable the controllers
	Compare         StepKind = "compare"          // compare ZooKeeper with the stopped controllers' metadata
	Znodes          StepKind = "znodes"           // release the controller role in one transaction
	Follow          StepKind = "follow"           // wait until every broker follows the new controller
	Freeze          StepKind = "freeze"           // run the hook that precedes a plan
	Thaw            StepKind = "thaw"             // run the hook that follows a plan
	Check           StepKind = "check"            // run read-only checks
	Watch           StepKind = "watch"            // wait until no client uses requests that Kafka 4.x rejects
	Edit            StepKind = "edit"             // write files without a restart
	Raise           StepKind = "raise"            // raise feature levels
	Retire          StepKind = "retire"           // stop the ZooKeeper servers
	Repair          StepKind = "repair"           // describes a write outside a plan
	Membership      StepKind = "membership"       // a step of a node plan that restarts no broker
)

type stepTraits uint8

const (
	gatedOnce stepTraits = 1 << iota
	onePoll
	headless
	stopsForGood
	soaks
	upgrades
)

// unpredictable marks a step that waits for the cluster or for an operator.
const unpredictable = -1

const (
	canaryHeadline   = "Setting up the canary and its topic."
	hookHeadline     = "Running the hook {id}."
	handoverHeadline = "Returning the controller role to a ZooKeeper broker."
)

// stepKinds has the traits and the texts of each kind. The seconds were measured on small clusters.
// A row has no headline if the status derives it from the step's progress.
var stepKinds = map[StepKind]struct {
	traits   stepTraits
	section  Section
	seconds  float64
	headline string
}{
	Adopt:        {0, NoSection, 0, "Adopting the migration."},
	CanaryTopic:  {onePoll, NoSection, 2, canaryHeadline},
	Backup:       {onePoll, NoSection, 5, "Backing up all znodes and properties files."},
	Provision:    {0, NoSection, 12, "Provisioning the KRaft controllers."},
	Roll:         {0, RestartSection, 10, ""},
	Hold:         {onePoll, NoSection, 2, "Putting the metadata migration on hold until every broker is ready."},
	Copy:         {0, NoSection, 5, "Kafka is migrating the metadata from ZooKeeper to KRaft."},
	Elect:        {onePoll, NoSection, 3, "Electing the preferred partition leaders."},
	SoakBegin:    {soaks, NoSection, unpredictable, ""},
	DrillStep:    {0, RestartSection, 12, "Failover drill: migrator is stopping the active controller on purpose."},
	SoakEnd:      {soaks, NoSection, unpredictable, ""},
	CanaryRemove: {0, NoSection, 2, "Verifying that no canary record was lost."},
	Freeze:       {0, NoSection, 2, hookHeadline},
	Thaw:         {0, NoSection, 2, hookHeadline},
	Membership:   {stopsForGood, NoSection, 10, ""},

	FlagBack:        {0, FlagSection, unpredictable, ""},
	Repair:          {0, NoSection, 1, "Repairing the metadata."},
	Drain:           {0, NoSection, unpredictable, "Waiting for ZooKeeper to catch up with the KRaft metadata log."},
	StopControllers: {gatedOnce | onePoll | headless | stopsForGood, HandoverSection, unpredictable, "Stopping the controllers."},
	Compare:         {onePoll | headless, HandoverSection, unpredictable, "Comparing ZooKeeper with the KRaft metadata log."},
	Znodes:          {onePoll | headless, HandoverSection, unpredictable, handoverHeadline},
	Follow:          {0, HandoverSection, unpredictable, handoverHeadline},

	Check:  {upgrades | onePoll, NoSection, 2, ""},
	Watch:  {upgrades, NoSection, unpredictable, ""},
	Edit:   {upgrades, NoSection, 2, ""},
	Raise:  {upgrades, NoSection, 5, ""},
	Retire: {upgrades | gatedOnce, ZooKeeperSection, 5, ""},
}

func (k StepKind) has(t stepTraits) bool { return stepKinds[k].traits&t != 0 }

// GatedOnce reports that the step's first disruptive action makes its gates fail by design,
// so the remaining actions cannot wait for them.
func (s Step) GatedOnce() bool { return s.Kind.has(gatedOnce) }

// NeedsOnePoll reports that one passing poll is enough. Such a step disturbs no node, or runs
// while the cluster has no controller, which more polls would prolong.
func (k StepKind) NeedsOnePoll() bool { return k.has(onePoll) }

// Headless reports that the cluster has no controller during the step.
func (k StepKind) Headless() bool { return k.has(headless) }

// StopsForGood reports that the nodes that the step stops are not started again.
func (k StepKind) StopsForGood() bool { return k.has(stopsForGood) }

// Soaks reports that the step only watches its gates, without a timeout.
func (k StepKind) Soaks() bool { return k.has(soaks) }

// Upgrades reports a step of an upgrade, other than a restart.
func (k StepKind) Upgrades() bool { return k.has(upgrades) }

// Typical is the duration in seconds, until a migration has its own figures.
func (k StepKind) Typical() (seconds float64, predictable bool) {
	row, known := stepKinds[k]
	return max(row.seconds, 0), known && row.seconds != unpredictable
}

// Headline says what the open step is doing.
func (s Step) Headline() string { return strings.ReplaceAll(stepKinds[s.Kind].headline, "{id}", s.ID) }
