package lab_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

const (
	// harmTolerance outlasts the restart of a broker on a busy host.
	harmTolerance = 45 * time.Second
	// noticeLimit is how long harm may last before the status must show it.
	noticeLimit    = time.Minute
	eventsPerPause = 3
)

// A migration meets the changes of tenants and operators, while a witness checks two rules: nothing
// that migrator does or advises causes harm, and harm that lasts for a minute appears in the status.
// FAULTS_SEED can list several seeds.
func TestSeededChanges_NoHarmIsCausedOrUnseen(t *testing.T) {
	nightly(t)
	t.Parallel()
	for text := range strings.FieldsSeq(cmp.Or(os.Getenv(faultsSeedEnv), "1")) {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("%s: %v", faultsSeedEnv, err)
		}
		t.Run("seed "+text, func(t *testing.T) {
			t.Parallel()
			startDays(t, seed).play(seed)
		})
	}
}

// days is a cluster in use, with an operator who does what the status advises.
type days struct {
	*operator
	admin   *kadm.Client
	witness *witness
	random  *rand.Rand
	events  *deck[change]
	// hazard is set from an event that can harm the cluster until its repair.
	hazard   atomic.Bool
	headline string
	edits    []string
	// repeat redoes a change that was made in ZooKeeper through the brokers.
	repeat func()

	mu      sync.Mutex
	live    []string
	created int
}

func startDays(t *testing.T, seed uint64) *days {
	c := startCluster(t, withShortSnapshots(withSCRAMListener(lab.Options{ExtraBroker: append(shortBrokerSession(), "log.retention.hours=168",
		"log.initial.task.delay.ms=500", "log.retention.check.interval.ms=2000", "auto.create.topics.enable=false", "connection.failed.authentication.delay.ms=0")})))
	o := payments()
	o.Soak, o.MaxUnavailable = "5s", "1m"
	d := &days{operator: newOperator(t, c, o), admin: adminOf(t, c), random: rand.New(rand.NewPCG(seed, 0)), events: newDeck(seed, 1, allChanges()),
		witness: &witness{plain: map[int32]string{}, sasl: map[int32]string{}, tenants: map[string]tenantState{}, records: map[string]map[string]int64{}}}
	for i, id := range c.BrokerIDs() {
		listeners, _ := d.property(id, "advertised.listeners")
		_, d.witness.sasl[id], _ = strings.Cut(listeners, "SASL_PLAINTEXT://")
		d.witness.plain[id] = c.Bootstrap()[i]
	}
	makeTopic(t.Context(), t, d.admin, 1, 3, nil, "orders")
	makeTopic(t.Context(), t, d.admin, 1, 3, nil, oldRecordsTopic)
	d.witness.watchRecords("orders")
	for range 5 {
		d.addTenant()
	}
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(d.enforceRules)
	return d
}

// enforceRules runs beside the operator, and reports each violation once.
func (d *days) enforceRules() {
	reported := map[string]bool{}
	report := func(rule string, harms []string) {
		if len(harms) > 0 && !reported[rule] && d.t.Context().Err() == nil {
			reported[rule] = true
			d.t.Errorf("%s %s: %q", time.Now().Format("15:04:05.0"), rule, harms)
		}
	}
	for sleep.For(d.t.Context(), 3*time.Second) == nil {
		d.witness.check(d.t.Context())
		if harms, _ := d.witness.lastingHarms(harmTolerance); !d.hazard.Load() {
			report("harm without a fault", harms)
		}
		harms, _ := d.witness.lastingHarms(noticeLimit)
		if s, err := d.client.Status(d.t.Context(), d.name); err == nil && s.Severity == status.SeverityNone && s.Blocked == nil {
			report("harm that the status does not show", harms)
		}
	}
}

func (d *days) play(seed uint64) {
	paused := func(s status.Status) bool { return s.RunStatus == status.Paused }
	d.operateUntil("hybrid is offered", offers("hybrid"))
	d.playEvents(eventsPerPause)
	d.operateUntil("a broker is in KRaft mode", func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) > 0 })
	d.must("pause", d.name)
	d.operateUntil("the pause takes effect", paused)
	d.playEvents(eventsPerPause - 1)
	if paused(d.status()) { // a new data directory has no pause
		d.must("resume", d.name)
	}
	d.operateUntil("finalize is offered", offers("finalize"))
	d.playEvents(eventsPerPause)

	switch seed % 3 {
	case 0:
		d.operateUntil("the migration is finished", finished)
	case 1:
		d.followRunbookToLoad()
		fallthrough
	default:
		d.approveRevert()
		d.operateUntil("the revert ends", reverted)
	}
	d.awaitUnharmed()
	d.brokersRunWith(d.edits...)
	_, checks := d.witness.lastingHarms(0)
	d.t.Logf("figure: %d checks of the witness, %d tenants created", checks, d.created)
}

func (d *days) playEvents(count int) {
	for range count {
		phase := *d.status().Phase
		event := d.events.draw(func(c change) bool { return c.only == "" || c.only == phase })
		d.logf("event in %s: %s", phase, event.name)
		d.hazard.Store(event.hazard)
		event.make(d)
		d.settle()
		d.hazard.Store(false)
	}
}

func (d *days) logf(format string, args ...any) {
	d.t.Helper()
	d.t.Log(time.Now().Format("15:04:05.0"), fmt.Sprintf(format, args...))
}

// observe logs each change of the status.
func (d *days) observe() status.Status {
	s := d.status()
	if line := fmt.Sprintf("%s %s: %s", s.RunStatus, s.Severity, s.Story.Headline); line != d.headline {
		d.headline = line
		d.logf("%s | %.300s | %.300s", line, s.Story.Why, s.Story.ToDo)
	}
	return s
}

// operateUntil approves the plans on the way, while tenants keep making ordinary changes.
func (d *days) operateUntil(what string, done func(status.Status) bool) {
	d.t.Helper()
	next := time.Now()
	d.until(what, 3*time.Minute, func() bool {
		s := d.observe()
		switch {
		case done(s):
			return true
		case d.followAdvice(s):
		case s.RunStatus == status.NeedsApproval && !reverted(s) || offers("initial")(s) && s.Attempt == 1:
			d.run("advance", d.name, "--digest", s.Plan.Digest, "--confirm", d.name) // a refusal leaves the plan on offer
		case s.Step != nil && s.Step.Kind == plan.Roll && time.Now().After(next):
			pick(d.random, []func(*days){(*days).addTenant, (*days).changeTenant, (*days).deleteUserAndTopic})(d)
			next = time.Now().Add(8 * time.Second)
		}
		return false
	})
}

// settle follows the advice until the migration rests, and neither it nor the witness sees a problem.
func (d *days) settle() {
	d.t.Helper()
	_, since := d.witness.lastingHarms(0)
	d.until("the cluster is healthy", 90*time.Second, func() bool {
		s := d.observe()
		if offers(plan.Adoption)(s) {
			d.run("advance", d.name, "--digest", s.Plan.Digest)
			return false
		}
		harms, checks := d.witness.lastingHarms(0)
		rests := s.RunStatus == status.NeedsApproval || s.RunStatus == status.Paused
		unhealthy := len(harms) > 0 || slices.ContainsFunc(s.OpenProblems(), lasts)
		if d.followAdvice(s) || unhealthy || !rests {
			since = checks
		}
		return checks > since+2
	})
}

// lasts is false for the one warning that needs no action.
func lasts(p status.Problem) bool { return p.ID != status.ChangeDiscarded && !p.Transient }

func (d *days) awaitUnharmed() {
	d.t.Helper()
	_, since := d.witness.lastingHarms(0)
	d.until("the witness sees no harm", 30*time.Second, func() bool {
		harms, checks := d.witness.lastingHarms(0)
		return len(harms) == 0 && checks > since+1
	})
}

// followAdvice gives the first command that the status offers as a remedy.
func (d *days) followAdvice(s status.Status) bool {
	d.overrideFrozenISRs(s)
	commands := s.Commands()
	if len(commands) == 0 || len(s.OpenProblems()) == 0 {
		return false
	}
	switch act := commands[0]; act.Verb {
	case plan.NodeRestart:
		return d.tryNodePlan("restart", "--node", act.Node)
	case plan.NodeAccept:
		return d.tryNodePlan("accept")
	case "retry":
		exit, _, _ := d.run("retry", d.name)
		return exit == 0
	case "copy":
		out, err := exec.CommandContext(d.t.Context(), "sh", "-c", act.CLI).CombinedOutput()
		d.logf("%s: %v %s", act.Label, err, out)
		d.polls(2)
		return true
	case "quorum": // its advice for a controller that has only exited is to start it
		d.startsAll(slices.DeleteFunc(slices.Clone(s.Problems[0].Nodes), func(id int32) bool { return s.Problems[0].ID != status.NodeDown || id < 3000 }))
	case "compare":
		if _, audit := d.compareMetadata(); d.repeat != nil && strings.Contains(audit.ToDo, "--bootstrap-server") {
			d.repeat()
			d.repeat = nil
			return true
		}
	}
	return false
}

var digestFlag = regexp.MustCompile(`--digest (\w+)`)

// tryNodePlan reports whether the service has offered the plan and taken its approval.
func (d *days) tryNodePlan(kind string, flags ...string) bool {
	command := append([]string{"node", kind, d.name}, flags...)
	exit, out, errs := d.run(command...)
	if digest := digestFlag.FindStringSubmatch(out + errs); exit == 4 && digest != nil {
		exit, out, errs = d.run(append(command, "--digest", digest[1])...)
	}
	d.logf("%v exits %d: %.200q", command, exit, out+errs)
	return exit == 0
}
