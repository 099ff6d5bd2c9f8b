package lab_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	metadata "migrator/internal/kafka/churn"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// faultsSeedEnv overrides the seed. A seed fixes the order of the faults and commands,
// their targets and their durations, but not the timing of real processes.
const faultsSeedEnv = "FAULTS_SEED"

// factAge is gates.max_fact_age. It is short, so that most faults outlast it.
const factAge = 6 * time.Second

// outlastsFaults is longer than any fault. A problem that lasts this long needs an operator.
const outlastsFaults = 30 * time.Second

// A cluster is migrated to dual-write and reverted under transactions and metadata
// changes. Each step meets one fault and one operator command.
func TestSeededFaults_MigrationAndRevertLoseNothing(t *testing.T) {
	nightly(t)
	t.Parallel()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv(faultsSeedEnv), "1"), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", faultsSeedEnv, err)
	}
	defer t.Logf("to repeat this run, set %s=%d", faultsSeedEnv, seed)
	k := startCampaign(t, seed)
	originals := k.files(k.c.BrokerIDs())
	apps, changes := k.startClients()
	defer k.history.check(t, k.stops)

	k.runUntil("finalize is offered", offers("finalize"))
	k.runUntil("a manual drill starts", func(s status.Status) bool { return offers("finalize")(s) && k.command("migration drill") == 0 })
	k.runUntil("the manual drill ends", func(s status.Status) bool { return offers("finalize")(s) })
	for slices.ContainsFunc(k.faults.left, func(f fault) bool { return f.target == controllers }) {
		k.playRound(k.status(), func(f fault) bool { return f.target == controllers }) // the revert removes them
	}
	k.runUntil("the cluster is healthy in dual-write", offers("finalize"))

	k.history.revertApproved = time.Now()
	k.approveRevert()
	k.runUntil("the revert ends", reverted)

	t.Logf("figure: %d rounds, %d stop commands, %d retries, %d manual restarts; never played: %v",
		k.rounds, len(k.stops.calls()), k.retries, k.manualRestarts, k.faults.left)
	k.refused = refusedElections(k.c) // a frozen or partitioned controller causes some
	k.isPlainZooKeeper(originals)
	neverFinalized(t, k.c)
	keptEverything(t, changes, apps, metadata.ACLs, metadata.ClientQuotas)
}

// campaign is an operator who keeps a migration going while faults are injected.
type campaign struct {
	*operator
	network  *network
	stops    *stopRecorder
	history  *outageHistory
	random   *rand.Rand
	faults   *deck[fault]
	commands *deck[operatorCommand]

	struck       map[string]bool // steps that have had their round
	withdrawPlan string          // this plan is scheduled and withdrawn before it is approved
	headline     string
	lastRepair   time.Time

	rounds, retries, manualRestarts int
}

func startCampaign(t *testing.T, seed uint64) *campaign {
	c, network := startProxiedCluster(t, lab.Options{ZooKeeperServers: 3, ExtraBroker: shortBrokerSession()})
	stops, yaml := recordStops(t, c, network.migrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", DrillKinds: []string{"crash"},
		MaxUnavailable: "1m", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "90s", CanaryInterval: "500ms"}))
	yaml = replaceText(t, yaml, "gates: {", "gates: {max_fact_age: "+factAge.String()+", ")
	random := rand.New(rand.NewPCG(seed, 0))
	return &campaign{
		operator: newOperatorOf(t, c, "payments", yaml), network: network, stops: stops, history: watchOutages(t, c), random: random,
		faults: newDeck(seed, 1, allFaults()), commands: newDeck(seed, 2, operatorCommands()),
		struck: map[string]bool{}, withdrawPlan: pick(random, []string{"load", "hybrid", "dual-write"}),
	}
}

func (k *campaign) startClients() (*canary.Canary, *metadata.Churn) {
	t, at := k.t, canary.Cluster{Bootstrap: k.c.Bootstrap()}
	if err := canary.CreateTopic(t.Context(), at, "orders", 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	apps, err := canary.Start(t.Context(), canary.Options{Cluster: at, Topic: "orders", MetadataInterval: time.Hour, Probing: canary.ProbeAlways})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = apps.Stop(t.Context()) }) // keptEverything checks the error
	k.until("the applications run", time.Minute, func() bool { return apps.Stats().Transactions > 0 && apps.Stats().OffsetCommits > 0 })
	// More entities would slow each new controller's full sync beyond a drill's limit on a busy host.
	changes, err := metadata.Start(t.Context(), at, 3*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = changes.Close(t.Context()) }) // as above
	return apps, changes
}

func (k *campaign) logf(format string, args ...any) {
	k.t.Helper()
	k.t.Log(time.Now().Format("15:04:05.0"), fmt.Sprintf(format, args...))
}

// observe reads the status and logs each change.
func (k *campaign) observe() status.Status {
	s := k.status()
	if line := fmt.Sprintf("%s: %.160s", s.RunStatus, s.Detail); line != k.headline {
		k.headline = line
		k.logf("%s", line)
	}
	return s
}

// runUntil plays one round in each step that it sees, and operates the migration in between.
func (k *campaign) runUntil(what string, done func(status.Status) bool) {
	k.t.Helper()
	k.until(what, 4*time.Minute, func() bool {
		s := k.observe()
		switch {
		case done(s):
			return true
		case k.isNewStep(s):
			k.playRound(s, func(f fault) bool { return f.fits(s) })
		default:
			k.approve(s)
			k.repair(s)
		}
		return false
	})
}

func (k *campaign) isNewStep(s status.Status) bool {
	kinds := []plan.StepKind{plan.Roll, plan.SoakEnd, plan.DrillStep, plan.Drain, plan.StopControllers}
	if s.Step == nil || s.Plan == nil || !slices.Contains(kinds, s.Step.Kind) || k.struck[s.Plan.Name+s.Step.ID] {
		return false
	}
	k.struck[s.Plan.Name+s.Step.ID] = true
	return true
}

// playRound gives one command, injects one fault, and undoes both.
func (k *campaign) playRound(s status.Status, fits func(fault) bool) {
	k.rounds++
	f, command := k.faults.draw(fits), k.commands.draw(func(operatorCommand) bool { return true })
	node := pick(k.random, f.target.nodes(k.c))
	delay := time.Duration(k.random.Int64N(int64(2 * time.Second)))
	length := f.longest/3 + time.Duration(k.random.Int64N(int64(f.longest*2/3)))
	k.logf("round %d: %s, then %s %s for %s", k.rounds, command.name, f, node, length.Round(time.Second))

	k.pause(delay)
	undo := command.give(k)
	heal := f.inject(k, node, s)
	k.pause(length)
	heal()
	k.logf("round %d: healed", k.rounds)
	undo()
	k.lastRepair = time.Now()
}

// command runs an operator command, which the service may accept or refuse.
func (k *campaign) command(verb string, flags ...string) int {
	k.t.Helper()
	exit, out, errs := k.ask(slices.Concat(strings.Fields(verb), []string{k.name}, flags)...)
	k.logf("%s exited %d: %.200q", verb, exit, out+errs)
	if exit != 0 && exit != 3 && exit != 4 {
		k.t.Errorf("%s exited %d, want 0, 3 or 4: %s%s", verb, exit, out, errs)
	}
	return exit
}

// approve starts the offered plan, but never finalize or a second migration.
func (k *campaign) approve(s status.Status) {
	if s.RunStatus != status.NeedsApproval || s.Plan.Phase == cluster.Finalize || !k.history.revertApproved.IsZero() {
		return
	}
	if s.Plan.Name != k.withdrawPlan {
		k.command("advance", "--digest", s.Plan.Digest)
		return
	}
	if k.command("advance", "--digest", s.Plan.Digest, "--at", time.Now().Add(time.Hour).Format(time.RFC3339)) == 0 {
		k.withdrawPlan = ""
		k.must("migration", "withdraw", k.name)
		k.until("the plan is no longer scheduled", time.Minute, func() bool { return k.status().Scheduled == nil })
	}
}

// repair does what the status asks of an operator.
func (k *campaign) repair(s status.Status) {
	const patience = 5 * time.Second
	if time.Since(k.lastRepair) < patience {
		return
	}
	switch {
	case k.leaderOf(s) != 0 && dualWriteNeedsFailover(s):
		// If the response to a write is lost with a ZooKeeper connection, Kafka 3.9 keeps an
		// old version of /migration. Dual write then fails until another controller is active.
		// A write that meets an expired session is skipped, and only the next controller repeats it.
		k.restartManually(k.leaderOf(s))
	case restartedLongAgo(s.Step) && keepsFailing(s, gates.ModeReached, gates.Elections):
		// The broker was started with its old file, or while no controller could elect leaders.
		k.restartManually(s.Step.Batch...)
	case s.Story.Act != nil && s.Story.Act.Verb == "accept" && keepsFailing(s, gates.ISRWithout):
		// A race in Kafka can freeze a leader's ISRs in any revert, and the status then asks for this.
		k.command("gate override", "--gate", gates.ISRWithout, "--reason", "a leader cannot change its ISRs")
		k.lastRepair = time.Now()
	case s.RunStatus == status.Blocked && !s.Blocked.Automatic:
		// Every fault here heals. What is left for an operator is a stop or a drill that the fault has spoiled.
		if kind := failedAction(s).Kind; kind != plan.RunDrill && kind != plan.Stop && !k.blockedByUncleanStop(s) {
			return
		}
		k.retries++
		k.logf("blocked: %+v", *s.Blocked)
		k.command("retry")
		k.lastRepair = time.Now()
	}
}

func (k *campaign) restartManually(ids ...int32) {
	k.manualRestarts++
	k.logf("restarting %v manually", ids)
	k.stopsAll(ids)
	startAndWait(k.t, k.c, nodeNames(ids)...)
	k.lastRepair = time.Now().Add(30 * time.Second) // the gates need time to recover
}

// restartedLongAgo excludes a step that still waits to stop its batch: the gates that
// end the step fail until then.
func restartedLongAgo(step *status.StepView) bool {
	return step != nil && step.Kind == plan.Roll && slices.ContainsFunc(step.Actions, func(a status.Action) bool {
		return strings.HasPrefix(a.ID, "start-") && a.Ended != nil && time.Since(*a.Ended) > outlastsFaults
	})
}

func dualWriteNeedsFailover(s status.Status) bool {
	return keepsFailing(s, gates.DualWrite, gates.Parity) || slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool {
		return (c.ID == status.DualWriteStopped || c.ID == status.MetadataDiverged) && time.Since(c.Since) > outlastsFaults
	})
}

// keepsFailing reports that one of the gates has failed for longer than any fault lasts.
func keepsFailing(s status.Status, names ...string) bool {
	return slices.ContainsFunc(s.Gates, func(g status.Gate) bool {
		return slices.Contains(names, g.Name) && g.Verdict == "fail" && g.Since != nil && time.Since(*g.Since) > outlastsFaults
	})
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// deck deals every card once, in a seeded order, before it repeats any.
type deck[T any] struct {
	random    *rand.Rand
	all, left []T
}

func newDeck[T any](seed, stream uint64, cards []T) *deck[T] {
	d := &deck[T]{random: rand.New(rand.NewPCG(seed, stream)), all: cards}
	d.left = d.shuffled()
	return d
}

func (d *deck[T]) shuffled() []T {
	cards := slices.Clone(d.all)
	d.random.Shuffle(len(cards), func(i, j int) { cards[i], cards[j] = cards[j], cards[i] })
	return cards
}

// draw takes the first card that fits. If none is left, it repeats a card.
func (d *deck[T]) draw(fits func(T) bool) T {
	at := slices.IndexFunc(d.left, fits)
	if at < 0 {
		cards := d.shuffled()
		return cards[slices.IndexFunc(cards, fits)]
	}
	card := d.left[at]
	d.left = slices.Delete(d.left, at, at+1)
	return card
}
