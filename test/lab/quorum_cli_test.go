package lab_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
)

// quorumStatus is the output of `quorum status --json`.
type quorumStatus struct {
	quorum.Health
	Advice        []string        `json:"to_do"`
	BeforeCut     *recovery.Seen  `json:"before_cut"`
	ForkedBrokers []recovery.Fork `json:"forked_brokers"`
}

func (s quorumStatus) controller(id int32) quorum.Controller {
	for _, c := range s.Controllers {
		if c.ID == id {
			return c
		}
	}
	return quorum.Controller{}
}

func (s quorumStatus) hasProblem(id int32, problem quorum.Problem) bool {
	a := s.controller(id).Assessment
	return a != nil && a.Problem == problem
}

func (s quorumStatus) mayStart(id int32) bool { return s.hasProblem(id, "") }

func (s quorumStatus) hasThreeLiveVoters() bool {
	return s.Alive == 3 && s.Needed == 2 && s.Configured == 3
}

// followedBy reports whether exactly these brokers are running, and all follow a working leader.
func (s quorumStatus) followedBy(ids ...int32) bool {
	return s.Verdict.Commits() && slices.EqualFunc(s.Brokers, ids, func(b quorum.Broker, id int32) bool { return b.ID == id && b.State == quorum.Follows })
}

func (s quorumStatus) fork(broker int32) (recovery.Fork, bool) {
	for _, f := range s.ForkedBrokers {
		if f.Node == broker {
			return f, true
		}
	}
	return recovery.Fork{}, false
}

// quorumPlan is a plan that needs approval, with the command that migrator offers for it.
type quorumPlan struct {
	recovery.Plan `json:"plan"`
	Losses        []recovery.Loss `json:"losses"`
	approval      []string
}

func (p quorumPlan) step(kind recovery.Kind, node int32) int {
	return slices.IndexFunc(p.Steps, func(s recovery.Step) bool { return s.Kind == kind && s.Node == node })
}

func (p quorumPlan) hasStep(kind recovery.Kind) bool {
	return slices.ContainsFunc(p.Steps, func(s recovery.Step) bool { return s.Kind == kind })
}

// progressLine is the line that migrator prints when a step begins.
func (p quorumPlan) progressLine(step int) string { return (&recoveryrun.Run{Plan: p.Plan}).Line(step) }

func (p quorumPlan) loses(kind recovery.LossKind) bool {
	return slices.ContainsFunc(p.Losses, func(l recovery.Loss) bool { return l.Kind == kind })
}

func (p quorumPlan) held(node int32) recovery.Held {
	for _, h := range p.Held {
		if h.Node == node {
			return h
		}
	}
	return recovery.Held{}
}

// quorumResult is the output of a plan that has finished.
type quorumResult struct {
	Plan   recovery.Plan
	Done   []string
	Health quorumStatus
}

// quorumInspection is the output of `quorum inspect --json`.
type quorumInspection struct {
	Newest  string
	Folders []quorum.Inspected
	InUse   []string `json:"in_use"`
}

// anyEntryHas reports whether one entry contains all the values.
func anyEntryHas(entries []string, values ...string) bool {
	return slices.ContainsFunc(entries, func(entry string) bool {
		return !slices.ContainsFunc(values, func(value string) bool { return !strings.Contains(entry, value) })
	})
}

// listsTopicAndConfig reports whether changes has an entry for a topic of kraft.topics, and another for its config.
func listsTopicAndConfig(changes []string, topic string) bool {
	return anyEntryHas(changes, topic, "retention.ms", kraftRetention) &&
		slices.ContainsFunc(changes, func(c string) bool { return strings.Contains(c, topic) && !strings.Contains(c, "retention.ms") })
}

// expect reports an unmet expectation. The output that it is about is already in the test log.
func (k *kraft) expect(ok bool, what string) {
	k.t.Helper()
	if !ok {
		k.t.Errorf("expected %s", what)
	}
}

// run runs migrator, logs its output, and requires an exit code.
func (k *kraft) run(args []string, exit int) (stdout, stderr string) {
	k.t.Helper()
	got, stdout, stderr := runMigrator(k.ctx, k.t, args...)
	k.t.Logf("$ migrator %s\n%s%s", strings.Join(args, " "), stdout, stderr)
	if got != exit {
		k.t.Fatalf("exit code %d, want %d", got, exit)
	}
	return stdout, stderr
}

func (k *kraft) runJSON(args []string, exit int, into any) (stderr string) {
	k.t.Helper()
	stdout, stderr := k.run(append(slices.Clip(args), "--json"), exit)
	k.must(json.Unmarshal([]byte(stdout), into))
	return stderr
}

// status requires an exit code and a verdict. Flags, if any, replace migrations.yaml.
func (k *kraft) status(exit int, verdict quorum.Verdict, flags ...string) (s quorumStatus) {
	k.t.Helper()
	args := k.args("status")
	if len(flags) > 0 {
		args = append([]string{"quorum", "status"}, flags...)
	}
	k.runJSON(args, exit, &s)
	k.expect(s.Verdict == verdict, "the verdict "+string(verdict))
	return s
}

// pollStatus returns the current status, whatever its exit code, and the complete output.
func (k *kraft) pollStatus() (s quorumStatus, output string) {
	k.t.Helper()
	_, stdout, stderr := runMigrator(k.ctx, k.t, k.args("status", "--json")...)
	if err := json.Unmarshal([]byte(stdout), &s); err != nil {
		k.t.Fatalf("%v: %s%s", err, stdout, stderr)
	}
	return s, stdout + stderr
}

// advised returns the command that a status offers for a verb.
func (k *kraft) advised(s quorumStatus, verb string) []string {
	k.t.Helper()
	return k.suggestedCommand(strings.Join(s.Advice, "\n"), verb)
}

func (k *kraft) plan(args []string) (p quorumPlan) {
	k.t.Helper()
	stderr := k.runJSON(args, 4, &p)
	p.approval = k.suggestedCommand(stderr, args[1])
	return p
}

func (k *kraft) apply(p quorumPlan) (r quorumResult) {
	k.t.Helper()
	k.runJSON(p.approval, 0, &r)
	return r
}

// heal applies a plan that must leave the quorum healthy.
func (k *kraft) heal(p quorumPlan) quorumResult {
	k.t.Helper()
	r := k.apply(p)
	k.expect(r.Health.Verdict == quorum.Healthy, "a healthy quorum after the plan")
	return r
}

func (k *kraft) refuses(args []string, code recovery.RefusalCode) {
	k.t.Helper()
	var doc struct{ Refusal recovery.Refusal }
	k.runJSON(args, 3, &doc)
	k.expect(doc.Refusal.Code == code, "the refusal "+string(code))
}

func (k *kraft) inspect(dirs ...string) (in quorumInspection) {
	k.t.Helper()
	k.runJSON(append([]string{"quorum", "inspect"}, dirs...), 0, &in)
	return in
}

// lastRun returns the last plan in the journal, or nil.
func (k *kraft) lastRun() *recoveryrun.Run {
	k.t.Helper()
	run, err := recoveryrun.Peek(recoveryrun.Dir(k.data, "payments"))
	k.must(err)
	return run
}

func (k *kraft) isRunning(id int32) bool {
	k.t.Helper()
	running, err := k.Running(k.ctx, fmt.Sprint(id))
	k.must(err)
	return running
}

// planFromBroker requires a recovery plan that copies a broker's metadata log.
func (k *kraft) planFromBroker(args []string) quorumPlan {
	k.t.Helper()
	p := k.plan(args)
	k.expect(slices.Contains(k.BrokerIDs(), p.Source) && p.hasStep(recovery.Copy), "a copy of a broker's metadata log")
	return p
}

func (k *kraft) expectConfirmedOff(p quorumPlan, id int32) {
	k.t.Helper()
	_, port, _ := strings.Cut(k.address(id), ":")
	k.expect(anyEntryHas(p.Off, ":"+port) && anyEntryHas(p.Sentences, fmt.Sprint(id)), fmt.Sprintf("a confirmation that controller %d is off", id))
}

func (k *kraft) expectSourceTopics(p quorumPlan, want int) {
	k.t.Helper()
	got := k.inspect(k.DataDir(p.Source)).Folders[0].Topics
	k.expect(got != nil && *got == want, fmt.Sprintf("%d topics in the metadata log that the plan uses", want))
}
