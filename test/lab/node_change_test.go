package lab_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// One edit takes effect with the plan hybrid, and one with a restart of all nodes during the soak.
func TestAccept_EditsSurviveARestartAndARevert(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	o := quick()
	o.Name, o.Soak, o.DrillKinds = "payments", "1h", []string{"clean"}
	op := newOperator(t, c, o)
	op.drive(4*time.Minute, atRest(cluster.Load))
	op.editAndAccept("num.io.threads=5")
	soaked := op.drive(4*time.Minute, soaksFor(3)).Soak.ElapsedSeconds
	op.editAndAccept("num.replica.fetchers=2")
	before := op.starts(append(c.BrokerIDs(), c.ControllerIDs()...))
	op.approveNodePlan("restart", "--node", "all")
	if soak := op.drive(4*time.Minute, soaksFor(0)).Soak; soak.ElapsedSeconds < soaked {
		t.Errorf("the soak has lost time: %+v", soak)
	}
	op.startedSince(before, 1)
	op.goesBack(cluster.Initial, nil)
	op.brokersRunWith("num.io.threads=5", "num.replica.fetchers=2")
}

func (op *operator) editAndAccept(line string) {
	for _, id := range op.c.BrokerIDs() {
		write(op.t, op.c.PropertiesPath(id), read(op.t, op.c.PropertiesPath(id))+line+"\n")
	}
	op.until("the edits are reported", time.Minute, func() bool {
		lead, _ := op.status().Lead()
		return lead.ID == status.FileEdited && len(lead.Nodes) == len(op.c.BrokerIDs())
	})
	if op.status().Critical() {
		op.t.Error("a harmless edit is critical")
	}
	op.approveNodePlan("accept")
}

func (op *operator) brokersRunWith(lines ...string) {
	brokers, err := adminOf(op.t, op.c).DescribeBrokerConfigs(op.t.Context(), op.c.BrokerIDs()...)
	effective := map[string]int{}
	for _, b := range brokers {
		for _, config := range b.Configs {
			effective[config.Key+"="+config.MaybeValue()]++
		}
	}
	for _, line := range lines {
		if err != nil || effective[line] != len(op.c.BrokerIDs()) {
			op.t.Errorf("%d brokers run with %s (%v)", effective[line], line, err)
		}
	}
}

func soaksFor(seconds float64) func(status.Status) bool {
	return func(s status.Status) bool {
		return s.Step != nil && s.Step.Kind == plan.SoakEnd && s.Soak.ElapsedSeconds > seconds
	}
}

func (op *operator) approveNodePlan(kind string, flags ...string) {
	op.t.Helper()
	command := append([]string{"node", kind, op.name}, flags...)
	exit, out, errs := op.run(command...)
	digest := regexp.MustCompile(`--digest (\w+)`).FindStringSubmatch(out + errs)
	if op.t.Log(out, errs); exit != 4 || digest == nil {
		op.t.Fatalf("%v exits %d", command, exit)
	}
	query := "&kind=" + kind
	if len(flags) > 0 {
		query += "&node=" + flags[1]
	}
	if page := op.get("/change?name=" + op.name + query); !strings.Contains(page, digest[1]) {
		op.t.Errorf("the dashboard does not offer that plan:\n%s", page)
	}
	op.must(append(command, "--digest", digest[1])...)
}

func TestRestart_RestoresABrokerWhoseEditNamesAMissingClass(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	op := newOperator(t, c, payments())
	originals := op.files(c.BrokerIDs())
	op.drive(4*time.Minute, complete(cluster.Load))
	before := op.files(c.BrokerIDs())[1]
	write(t, c.PropertiesPath(1), before+"metric.reporters=com.example.MissingReporter\n")
	op.awaitCondition(status.FileEdited)
	op.approveNodePlan("accept")
	op.approveNodePlan("restart", "--node", "1")
	if op.awaitRestoration(1); op.files(c.BrokerIDs())[1] != before {
		t.Error("broker 1 has another file than before the edit")
	}
	op.must("migration", "abandon", op.name)
	op.goesBack(cluster.Initial, originals)
}
