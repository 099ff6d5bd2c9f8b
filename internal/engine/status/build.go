package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
	"migrator/internal/quorum"
)

// Input is all that a status is made from.
type Input struct {
	phases.Situation // what the decision was made from

	Name       string
	Config     config.Migration
	Listed     config.Migration // with the brokers that are lost
	Service    commands.Service
	State      record.State
	Seen       bool
	Decision   phases.Decision
	Hold       *schedule.Hold
	OfferHold  *schedule.Hold
	OfferFault string // the plan that is due cannot be made
	Clock      phases.Clock
	Pulse      quorum.Pulse
	Doing      string // what a long action says of its progress
	Broken     string
	Asked      *plan.Action // what a person is to do within an action of ours
	StayOff    []string     // of each node that stays off after a reboot: what to type
	Unapplied  []string     // sentences about changes to migrations.yaml
	Now        time.Time

	Monitor       Monitor
	Ended         []record.Condition
	Inherited     bool // the service started in the middle of the controller handover
	BrokenAt      time.Time
	CanaryRunning bool
	MirrorBehind  error
	RepairOffers  []changes.Offer
	TokenFailure  error  // why the brokers could not be notified of changed delegation tokens
	Blobs         Blobs  // recorded file contents, which never change; may be nil
	LimitError    string // of the last try to remove a connection limit
	CanaryError   string // why the canary, which should run, could not be started

	leader      facts.Fact[facts.LeaderView]
	quorum      quorum.Summary
	admitting   bool // the open step still waits for its gates
	stopped     []int32
	judged      []int32 // by the gates of the open step
	impairments []gates.Impairment
	held        bool // a pause or a hold keeps the open step from beginning, so its nodes should be up

	table commands.Table
	short *shortage // see underReplicated
}

// Blobs returns file contents by SHA-256.
type Blobs interface {
	Get(sha string) ([]byte, error)
}

// prepare derives what many parts of a status need.
func (in *Input) prepare() {
	in.Inventory, in.stopped = in.Config.Inventory(), in.State.Stopped()
	open, _ := in.State.OpenStep()
	in.judged = in.State.Judged(open)
	in.held = in.Hold != nil || phases.Paused(in.State)
	in.leader = in.Snapshot.Leader(in.Inventory.Controllers)
	in.quorum, in.admitting = in.Pulse.Judge(in.Snapshot, in.Inventory.Controllers), phases.AwaitsAdmission(in.State)
	in.impairments = gates.Impairments(&in.Snapshot, in.Inventory)
}

// Build makes the read model; pure.
func Build(in Input) Status {
	in.prepare()
	s := Status{Name: in.Name, Simulated: in.Config.Simulated, ConfigPath: in.Config.Source, KafkaVersion: in.Config.Kafka.Version,
		After: in.Config.After, Ended: in.Ended, ObservedAt: pointerIf(in.Snapshot.Begun, in.Seen)}
	s.describeCluster(&in)
	s.describeMigration(&in)

	// The story, the remedies and the suggestions follow from the problems that no operator has accepted.
	detected, quiet := detect(&in)
	all := fold(&in, detected, quiet)
	s.withProblems(slices.DeleteFunc(slices.Clone(all), Problem.Quiet))
	s.Remedies, s.Incidents, s.Metadata = remediesOf(&in, s.Problems), recentIncidents(&in), metadataOf(&in, detected)
	s.Revert = upgradeRevert(in, revertOf(in)).judged(&in, detected)
	held := slices.ContainsFunc(detected, func(p Problem) bool { return p.holds() && p.lasts() })
	s.ETASeconds, s.Overdue = eta(&in, s.Critical() || held || in.halted())
	s.Story = tell(in, s, detected)
	s.describeApprovals(in)
	s.describeSchedule(in)
	s.stateRemedies()
	s.suggestRemedies(&in)
	s.Armed, s.Detail, s.Gates = armed(&in, s), detailOf(in, s), s.gatesOf(&in)
	s.Problems = all
	s.leadWithWorstHarm()
	if s.Plan != nil {
		s.Summarize(s.Plan, in.Now)
	}
	return s
}

// runStatus is the first that matches, in the order people care about.
func runStatus(in Input) RunStatus {
	running := in.State.Run != nil && !phases.Paused(in.State)
	switch {
	case in.State.Finished:
		return Finished
	case in.halted():
		return Blocked
	case running && in.reverts():
		return Reverting
	case running:
		return Executing
	case in.State.Paused:
		return Paused
	case in.State.RevertPending():
		return NeedsApproval
	case !in.Seen || in.Decision.Observing || in.State.Phase == "":
		return Observing
	case in.Decision.Verb == phases.Ask:
		return NeedsApproval
	default:
		return Waiting
	}
}

// Instruction is an action with its command, on one line.
func Instruction(action string, command *Act) string {
	switch {
	case command == nil || action == nothing || strings.Contains(action, command.CLI):
		return Advice(action)
	case command.Host != "":
		return action + " Command on " + command.Host + ": " + command.CLI
	default:
		return action + " Command: " + command.CLI
	}
}

// detailOf is the engine's decision, in terms of steps and gates.
func detailOf(in Input, s Status) string {
	switch {
	case s.Blocked != nil:
		return "blocked: " + s.Blocked.What
	case s.Step != nil:
		return s.Step.Sentence + doing(in, s.Step.Step)
	default:
		return cmp.Or(in.Decision.Why, in.Located.Why)
	}
}

// namedAtOnce is how many nodes that stay off stand in one line.
const namedAtOnce = 3

// afterAReboot is said in every phase: nobody may look again before a machine reboots.
func afterAReboot(in *Input) []string {
	if more := len(in.StayOff) - namedAtOnce; more > 0 {
		preflight := cmdline.For(in.Name, "migrator preflight").Code()
		return append(lists.First(in.StayOff, namedAtOnce), fmt.Sprintf("%d more nodes do not start at boot (%s lists them)", more, preflight))
	}
	return in.StayOff
}

// doing goes on from the open step's sentence: which nodes the service starts once more, what
// happens or is waited for now, and whose turn it was.
func doing(in Input, step plan.Step) string {
	restarts := lists.Join("; ", lists.Map(step.Actions, func(a plan.Action) string { return in.State.Run.Actions[a.ID].BySelf })...)
	turn := in.State.Run.OpenedWhy
	return textIf(restarts != "", "; "+restarts) + openDetail(in, step) + textIf(turn != "", "; "+turn)
}

// openDetail says what the open step does or waits for right now.
func openDetail(in Input, step plan.Step) string {
	switch {
	case in.Asked != nil:
		n, _ := in.Config.Node(*in.Asked.Node)
		return "; manual action required: " + errandInWords(*in.Asked, n)
	case len(in.Busy) > 0:
		return " (" + lists.Join(": ", strings.Join(in.Busy, ", "), in.Doing) + ")"
	case step.Kind == plan.SoakEnd && in.Clock.PausedBecause != "":
		return "; waiting: " + in.Clock.PausedBecause
	case step.Kind == plan.SoakEnd && in.Judgement.Set(phases.SoakSet).Passing:
		return fmt.Sprintf(" (%s of %s)", in.Clock.Elapsed.Round(time.Second), in.Clock.Target(in.State.Run.Plan))
	case in.Decision.Verb == phases.Wait && in.Decision.Why != "":
		return "; waiting: " + in.Decision.Why
	default:
		return ""
	}
}

func since(in Input, rs RunStatus) *time.Time {
	var t time.Time
	switch {
	case rs == Blocked && in.State.Blocked != nil:
		t = in.State.Blocked.At
	case rs == Paused:
		t = in.State.PausedAt
	case in.State.Run != nil && in.State.Run.Open != "":
		t = in.State.Run.OpenedAt
	case in.State.Run != nil:
		t = in.State.Run.Approved
	case in.Decision.Verb == phases.Ask && in.Decision.Offer != nil: // nobody is late for what could not start before
		t = phases.Latest(in.State.PhaseAt, in.Judgement.Set(phases.EnterKey(in.Decision.Offer.Called())).Since)
	default:
		t = in.State.PhaseAt
	}
	return stamp(t)
}

func stamp(t time.Time) *time.Time { return pointerIf(t, !t.IsZero()) }

// matters: while a person is asked for a plan, gates that only a later plan
// needs would look like alarms; what that plan will change is not wrong yet.
func matters(in Input, v gates.Judged) bool {
	if in.Decision.Verb != phases.Ask || in.Decision.Offer == nil {
		return true
	}
	return neededBefore(v, in.Decision.Offer.Called())
}

// GateOf is the published form of a verdict.
func GateOf(v gates.Judged) Gate {
	return Gate{Name: v.Gate, Kind: string(v.Kind), Verdict: v.Result.String(), Evidence: v.Evidence, ToDo: v.ToDo, Since: stamp(v.Since),
		Source: v.Source, ObservedAt: stamp(v.ObservedAt), Blocks: list(v.Blocks), Subjects: list(v.Subjects), Accepted: v.Accepted}
}

func list(in []string) []string { return append([]string{}, in...) }

// countPartitions avoids listing them, which is slow on a large cluster.
func countPartitions(s *facts.Snapshot) *int {
	count := 0
	for _, topic := range orZero(s.Log).Image.Topics {
		count += len(topic.Partitions)
	}
	return optional(cmp.Or(len(orZero(s.Metadata).Partitions), count))
}

// describeCluster adds what the facts show.
func (s *Status) describeCluster(in *Input) {
	replicas := replicasOf(&in.Snapshot)
	s.Nodes = append([]Node{}, lists.Map(slices.Concat(in.Inventory.Nodes(), in.Inventory.Lost), func(n cluster.Node) Node {
		return nodeOf(in, n, replicas)
	})...)
	in.table = commandTable(in, replicas)
	s.Epochs, s.Canary, s.Window = epochsOf(*in), canaryOf(*in), windowOf(*in)
	s.ClientStall, s.PlannedStall, s.ProduceWait = clientStallOf(*in), stallIsPlanned(in), produceWaitOf(in)
	s.Quorum, s.QuorumUnused, s.ZooKeeper = quorumOf(in), quorumUnused(in), zooKeeperOf(*in)
	s.Partitions, s.Applications, s.CatchUp = countPartitions(&in.Snapshot), applicationsOf(in), pointerIf(in.Snapshot.CatchUp.Get())
}

// describeMigration adds what the journal and the decision show.
func (s *Status) describeMigration(in *Input) {
	state := in.State
	s.ClusterID, s.Phase, s.Attempt, s.Seq = optional(state.ClusterID), optional(state.Phase), state.Attempt, state.Seq
	s.PhaseComplete = s.Phase != nil && phases.PhaseComplete(state, in.Judgement, in.Owed)
	s.RunStatus = runStatus(*in)
	s.Reversed, s.Reverts, s.Uncommitted, s.RecentPlans = state.Reversed, state.Reverts, state.Uncommitted(), state.Results
	s.Pausing, s.Since = state.Paused && (s.RunStatus == Executing || s.RunStatus == Reverting), since(*in, s.RunStatus)
	s.CommandTable, s.Abandonable = in.table, in.table.Get(commands.Abandon, "").Suggested
	s.Soak, s.Drill, s.Overrides, s.Approvals = soakOf(*in), drillOf(*in), overridesOf(state), approvalsOf(*in)
	s.Plan, s.Step = planOf(*in)
	s.Manual, s.Journey = manualOf(*in), upgradeOf(*in)
	if in.Broken != "" {
		s.Blocked = &Reason{What: "journal: " + in.Broken, At: in.Now, Journal: true,
			ToDo: "only nodes that are down are brought back; free space in the data directory, then restart the service"}
	} else if b := state.Blocked; b != nil {
		s.Blocked = &Reason{What: b.What, ToDo: b.ToDo, At: b.At, Gate: b.Gate, Step: b.Step, Automatic: b.Automatic() && !b.AwaitsLock()}
	}
	if state.Phase == cluster.Load && phases.MayDrill(state, in.Snapshot) {
		s.LoadDrill = planner.DescribeLoadDrill(in.Config, in.Snapshot)
	}
}

func (s *Status) gatesOf(in *Input) []Gate {
	reported := lists.FlatMap(s.Problems, func(p Problem) []string { return p.Gates })
	out := []Gate{}
	for _, v := range lists.Filter(in.Judgement.Verdicts, func(v gates.Judged) bool { return matters(*in, v) }) {
		g := GateOf(v)
		endangersRevert := s.Revert.Discouraged() && v.Result == gates.Fail && slices.Contains(v.Sets, phases.RevertSet)
		expected := s.Story.ToDo == nothing && !endangersRevert && !slices.Contains(reported, v.Gate)
		g.Pending = v.Result != gates.Pass && expected
		g.Later = later(in, v)
		out = append(out, g)
	}
	return out
}

// block is the zero value unless the migration is blocked.
func (in *Input) block() *record.BlockedState {
	return cmp.Or(in.State.Blocked, &record.BlockedState{})
}

// halted reports that nothing continues until a block ends, or the service is restarted.
func (in *Input) halted() bool { return in.Broken != "" || in.State.Blocked != nil }
