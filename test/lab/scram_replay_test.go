package lab_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

// Without the gate, the roll continues until no broker accepts a SCRAM login.
func TestScramLoaded_StopsTheRollAtABrokerThatLostItsCredentials(t *testing.T) {
	nightly(t)
	t.Parallel()
	// Kafka drops the mechanism if the deleted user comes first in a Java HashMap.
	const deleted = "retired-1031" // in the bucket before that of "b"
	c := startCluster(t, lab.Options{})
	admin := adminOf(t, c)
	alter := func(remove []kadm.DeleteSCRAM, users ...string) {
		var create []kadm.UpsertSCRAM
		for _, user := range users {
			create = append(create, kadm.UpsertSCRAM{User: user, Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "secret"})
		}
		results, err := admin.AlterUserSCRAMs(t.Context(), remove, create)
		if err == nil {
			err = results.Error()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	alter(nil, deleted, "b", "c")
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	op.drive(5*time.Minute, complete(cluster.Load))
	alter([]kadm.DeleteSCRAM{{User: deleted, Mechanism: kadm.ScramSha256}})
	before := op.starts(c.BrokerIDs())

	rolled := func(s status.Status) bool {
		return s.Phase != nil && *s.Phase == cluster.DualWrite && s.RunStatus == status.NeedsApproval
	}
	var failing status.Gate
	s := op.drive(3*time.Minute, func(s status.Status) bool {
		at := slices.IndexFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.ScramLoaded && g.Verdict == string(gates.Fail) })
		if at >= 0 {
			failing = s.Gates[at]
		}
		return at >= 0 && failing.Since != nil && time.Since(*failing.Since) > 5*time.Second || rolled(s)
	})
	_, shown, _ := op.ask("status", op.name)
	t.Log(shown)
	var restarted []int32
	for id, starts := range op.starts(c.BrokerIDs()) {
		if starts > before[id] {
			restarted = append(restarted, id)
		}
	}
	if len(restarted) != 1 || !mentionsAll(s.Story.ToDo, deleted) {
		t.Fatalf("restarted %v, gate %+v, action %q", restarted, failing, s.Story.ToDo)
	}

	alter(nil, deleted)
	broker := strconv.Itoa(int(restarted[0]))
	if err := c.Stop(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	if err := c.Start(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	op.drive(5*time.Minute, rolled)
}
