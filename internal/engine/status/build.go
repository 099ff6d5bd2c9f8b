package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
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
	stopped     []int32
	impairments []gates.Impairment
	held        bool // a pause or a hold keeps the open step from beginning, so its nodes should be up

	table commands.Table
	lag   *Problem // see lagging
}

// Blobs returns file contents by SHA-256.
type Blobs interface {
	Get(sha string) ([]byte, error)
}

// prepare derives what many parts of a status need.
func (in *Input) prepare() {
	in.Inventory, in.stopped = in.Config.Inventory(), in.State.Stopped()
	in.held = in.Hold != nil || phases.Paused(in.State)
	in.leader = in.Snapshot.Leader(in.Inventory.Controllers)
	in.impairments = gates.Impairments(&in.Snapshot, in.Inventory)
}

// Build makes the read model; pure.
func Build(in Input) Status {
	in.prepare()
	nodes := in.Inventory.Nodes()
	s := Status{Name: in.Name, Simulated: in.Config.Simulated, ConfigPath: in.Config.Source, KafkaVersion: in.Config.Kafka.Version, Attempt: in.State.Attempt, Seq: in.State.Seq, After: in.Config.After, Ended: in.Ended,
		Gates: make([]Gate, 0, len(in.Judgement.Verdicts)), Nodes: make([]Node, 0, len(nodes))}
	if in.State.ClusterID != "" {
		s.ClusterID = &in.State.ClusterID
	}
	if in.State.Phase != "" {
		s.Phase = &in.State.Phase
		s.PhaseComplete = phases.PhaseComplete(in.State, in.Judgement, in.Owed)
	}
	if in.Seen {
		s.ObservedAt = &in.Snapshot.Begun
	}
	s.RunStatus = runStatus(in)
	s.Reversed, s.Reverts, s.Uncommitted, s.RecentPlans = in.State.Reversed, in.State.Reverts, in.State.Uncommitted(), in.State.Results
	s.Pausing = in.State.Paused && (s.RunStatus == Executing || s.RunStatus == Reverting)
	s.Since = since(in, s.RunStatus)
	for _, v := range in.Judgement.Verdicts {
		if matters(in, v) {
			g := GateOf(v)
			g.Later = later(&in, v)
			s.Gates = append(s.Gates, g)
		}
	}
	replicas := replicasOf(&in.Snapshot)
	for _, n := range nodes {
		s.Nodes = append(s.Nodes, nodeOf(&in, n, replicas))
	}
	for _, n := range in.Inventory.Lost {
		lost := nodeOf(&in, n, replicas)
		lost.Lost, lost.Absent = true, in.State.Nodes[n.ID].Absent
		s.Nodes = append(s.Nodes, lost)
	}
	in.table = commandTable(&in, replicas)
	s.CommandTable, s.Abandonable = in.table, in.table.Get(commands.Abandon, "").Suggested
	s.Soak, s.Drill = soakOf(in), drillOf(in)
	detected := detect(&in)
	s.Problems = fold(&in, detected)
	s.Remedies, s.Incidents = remediesOf(&in, s.Problems), recentIncidents(&in)
	s.Severity, s.Conditions = conditionsOf(detected)
	s.Revert, s.Epochs, s.Canary = upgradeRevert(in, revertOf(in)).judged(&in, detected), epochsOf(in), canaryOf(in)
	s.ClientStall, s.PlannedStall = clientStallOf(in), stallIsPlanned(&in)
	s.Window, s.Overrides = windowOf(in), overridesOf(in.State)
	s.Quorum, s.QuorumUnused, s.ZooKeeper = quorumOf(&in), quorumUnused(&in), zooKeeperOf(in)
	s.Partitions, s.Applications = countPartitions(&in.Snapshot), applicationsOf(&in)
	if catchUp, ok := in.Snapshot.CatchUp.Get(); ok {
		s.CatchUp = &catchUp
	}
	s.Plan, s.Step = planOf(in)
	s.Manual = manualOf(in)
	s.Journey = upgradeOf(in)
	s.ETASeconds = eta(in)
	if b := in.State.Blocked; b != nil {
		s.Blocked = &Reason{What: b.What, ToDo: b.ToDo, At: b.At, Gate: b.Gate, Step: b.Step, Automatic: b.Automatic() && !b.AwaitsLock()}
	}
	if in.Broken != "" {
		s.Blocked = &Reason{What: "journal: " + in.Broken, ToDo: "only nodes that are down are brought back; free space in the data directory, then restart the service",
			At: in.Now, Journal: true}
	}
	s.Story = tell(in, s, detected)
	s.Approvals = approvalsOf(in)
	s.describeApprovals(in)
	s.describeSchedule(in)
	s.stateRemedies()
	s.suggestRemedies(&in)
	s.Armed = armed(&in, s)
	if in.State.Phase == cluster.Load && phases.MayDrill(in.State, in.Snapshot) {
		s.LoadDrill = planner.DescribeLoadDrill(in.Config, in.Snapshot)
	}
	s.Unresolved = slices.Concat(overriddenStops(&in), lostBrokers(s.Nodes))
	s.Reminders, s.Unapplied = slices.Concat(in.Unapplied, s.Unresolved, pendingRestarts(&in, s.Nodes), absentBrokers(&in), leftovers(&in), afterAReboot(in)), in.Unapplied
	s.Detail = detailOf(in, s)
	s.Headline, s.Next = s.Story.Headline, strings.Join(append([]string{Instruction(s.Story.ToDo, s.Story.Act)}, s.Reminders...), "; ")
	for i, g := range s.Gates {
		v, _ := in.Judgement.Verdict(g.Name)
		endangersRevert := s.Revert.Discouraged() && v.Result == gates.Fail && slices.Contains(v.Sets, phases.RevertSet)
		s.Gates[i].Pending = g.Verdict != "pass" && s.Story.ToDo == nothing && !endangersRevert &&
			!slices.ContainsFunc(s.Problems, func(p Problem) bool { return slices.Contains(p.Gates, g.Name) })
	}
	s.Metadata, s.ProduceWait = metadataOf(&in, detected), produceWaitOf(&in)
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
	case in.Broken != "" || in.State.Blocked != nil:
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
func afterAReboot(in Input) []string {
	if more := len(in.StayOff) - namedAtOnce; more > 0 {
		return append(slices.Clone(in.StayOff[:namedAtOnce]), fmt.Sprintf("%d more nodes do not start at boot (%s lists them)", more, cmdline.For(in.Name, "migrator preflight").Code()))
	}
	return in.StayOff
}

// doing goes on from the open step's sentence: what happens or is waited for now.
func doing(in Input, step plan.Step) string {
	return startedAgain(in, step) + openDetail(in, step) + outOfTurn(in)
}

// startedAgain says which nodes the service itself starts once more, and why.
func startedAgain(in Input, step plan.Step) string {
	var out []string
	for _, a := range step.Actions {
		if why := in.State.Run.Actions[a.ID].BySelf; why != "" && !slices.Contains(out, why) {
			out = append(out, why)
		}
	}
	if len(out) == 0 {
		return ""
	}
	return "; " + strings.Join(out, "; ")
}

// outOfTurn says whose turn it was and what that one waits for.
func outOfTurn(in Input) string {
	if in.State.Run.OpenedWhy == "" {
		return ""
	}
	return "; " + in.State.Run.OpenedWhy
}

// openDetail says what the open step does or waits for right now.
func openDetail(in Input, step plan.Step) string {
	switch {
	case in.Asked != nil:
		n, _ := in.Config.Node(*in.Asked.Node)
		return "; manual action required: " + errandInWords(*in.Asked, n)
	case len(in.Busy) > 0 && in.Doing != "":
		return " (" + strings.Join(in.Busy, ", ") + ": " + in.Doing + ")"
	case len(in.Busy) > 0:
		return " (" + strings.Join(in.Busy, ", ") + ")"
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

func undone(s record.State) []plan.Step {
	var out []plan.Step
	if open, ok := s.OpenStep(); ok {
		out = append(out, open)
	}
	for _, st := range s.Run.Plan.Steps {
		if s.Run.Done[st.ID].IsZero() && st.ID != s.Run.Open {
			out = append(out, st)
		}
	}
	return out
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

func stamp(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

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

func list(in []string) []string {
	if in == nil {
		return []string{}
	}
	return slices.Clone(in)
}

// countPartitions avoids listing them, which is slow on a large cluster.
func countPartitions(s *facts.Snapshot) *int {
	if metadata, ok := s.Metadata.Get(); ok && len(metadata.Partitions) > 0 {
		return new(len(metadata.Partitions))
	}
	log, _ := s.Log.Get()
	count := 0
	for _, topic := range log.Image.Topics {
		count += len(topic.Partitions)
	}
	if count == 0 {
		return nil
	}
	return &count
}
