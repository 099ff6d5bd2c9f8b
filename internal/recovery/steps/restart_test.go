package steps

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/zkread/zkfake"
)

const restartProperties = "node.id=%d\nprocess.roles=controller\ncontroller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093\nzookeeper.metadata.migration.enable=true\n"

// restartingCluster is at the second step of a plan that restarts the voters 1 to 3 during a
// migration. A node's commands append their names to its file "commands".
func restartingCluster(t *testing.T) *Runner {
	p := recovery.Plan{Verb: recovery.VerbRestart}
	for id := range int32(3) {
		p.Steps = append(p.Steps, recovery.Step{Kind: recovery.RestartController, Node: id + 1})
	}
	q := runningCluster(t, quorum.Observation{}, p)
	q.Index, q.Cluster.Nodes, q.Cluster.QuorumOnly, q.Cluster.Gates.StepTimeout = 1, q.Cluster.Nodes[:3], true, time.Minute
	for i, n := range q.Cluster.Nodes {
		dir := q.Plan.Places[n.ID].Dirs[0]
		kraftlogtest.Log{}.Elect(1).MigrationState(1).Write(t, dir, n.ID, 17)
		if err := os.WriteFile(n.Properties, fmt.Appendf(nil, restartProperties, n.ID), 0o600); err != nil {
			t.Fatal(err)
		}
		q.Cluster.Nodes[i].LogDirs = []string{dir}
		q.Cluster.Nodes[i].Commands.Stop = []string{"sh", "-c", `cd "$0" && echo stop >>commands && rm alive`, dir}
		q.Cluster.Nodes[i].Commands.Start = []string{"sh", "-c", `cd "$0" && echo start >>commands && touch alive`, dir}
	}
	return q
}

func nodeCommands(q *Runner, id int32) string {
	text, _ := os.ReadFile(nodeFile(q, id, "commands")) // it is missing until the first command
	return strings.Join(strings.Fields(string(text)), " ")
}

func TestRestartController_ChecksTheCurrentQuorum(t *testing.T) {
	const (
		exit     = "rm alive"
		dropFlag = "sed -i /migration.enable/d properties"
	)
	stalled, working, hung := quorumOf(3, 0, 1, 2, 3), quorumOf(3, 1, 1, 2, 3), quorumOf(3, 1, 1, 3)
	partitioned, rivals := quorumOf(3, 0, 1, 2, 3), quorumOf(3, 1, 1, 2, 3)
	partitioned.Witnesses, rivals.Controllers[2] = []int32{9}, quorumOf(3, 3, 3).Controllers[2]
	for name, tt := range map[string]struct {
		now            quorum.Observation
		before, atStop string // scripts in the node's directory
		staysSilent    bool   // after its start
		commands, err  string
	}{
		"stalled":                      {now: stalled, commands: "stop start"},
		"working":                      {now: working},
		"working, no flag":             {now: working, before: dropFlag},
		"working, hung":                {now: hung, commands: "stop start"},
		"working, hung, no flag":       {now: hung, before: dropFlag, err: "could finalize"},
		"the previous one is silent":   {now: quorumOf(3, 0, 2, 3), err: "controller 1 does not respond: restore it, or plan again with `migrator quorum restart NAME --replan`"},
		"it does not come back":        {now: stalled, staysSilent: true, commands: "stop start", err: "controller 2 does not respond"},
		"a broker gets metadata":       {now: partitioned, err: "receives new metadata"},
		"two leaders":                  {now: rivals, err: "two-leaders"},
		"no flag":                      {now: stalled, before: dropFlag, err: "could finalize"},
		"no flag since the stop":       {now: stalled, atStop: dropFlag, commands: "stop", err: "could finalize"},
		"the voters were edited":       {now: stalled, before: "sed -i s/3@/4@/ properties", err: "controller.quorum.voters"},
		"resumed after the stop":       {now: quorumOf(3, 0, 3), before: exit, commands: "start"},
		"resumed on a working quorum":  {now: hung, before: exit, commands: "start"},
		"resumed without a log":        {now: hung, before: exit + "; rm -r __cluster_metadata-0", err: "no metadata log"},
		"resumed after the flag's end": {now: hung, before: exit + "; " + dropFlag, err: "could finalize"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := restartingCluster(t)
			stop := q.Cluster.Nodes[1].Commands.Stop
			stop[2] += "; " + tt.atStop
			if err := runLocal(t.Context(), time.Minute, []string{"sh", "-c", `cd "$0"; ` + tt.before, stop[3]}, nil); err != nil {
				t.Fatal(err)
			}
			// A check that fails is repeated until the timeout. Counting polls ends that at any machine speed.
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			polls := 0
			q.observer = func(config.Migration) quorum.Observation {
				if polls++; polls > 4 {
					cancel()
				}
				switch started := strings.HasSuffix(nodeCommands(q, 2), "start"); {
				case started && tt.staysSilent:
					return quorumOf(3, 0, 1, 3)
				case started:
					return stalled
				}
				return tt.now
			}
			detail, err := q.Do(ctx, q.Plan.Steps[q.Index])
			if got := nodeCommands(q, 2); got != tt.commands || (err == nil) != (tt.err == "") || err != nil && !strings.Contains(err.Error(), tt.err) {
				t.Errorf("commands %q, error %v; want %q, %q", got, err, tt.commands, tt.err)
			}
			if skipped := tt.commands == "" && tt.err == ""; strings.HasPrefix(detail, "skipped") != skipped {
				t.Errorf("detail %q, want skipped %t", detail, skipped)
			}
		})
	}
}

// A skip would leave the controller down if it exits later.
func TestRestartController_IsNotSkippedAfterItsStopCommand(t *testing.T) {
	q := restartingCluster(t)
	q.observer = func(config.Migration) quorum.Observation { return quorumOf(3, 1, 1, 2, 3) }
	_, err := q.grant(t.Context(), q.stalledChecks(2)(true))
	if err == nil || errors.As(err, new(*recovery.Refusal)) {
		t.Errorf("got %v, want a wait", err)
	}
}

func TestVerifyCommits_ReportsAQuorumThatIsStillStalled(t *testing.T) {
	for leader, stalled := range []bool{true, false} {
		q := runningCluster(t, quorumOf(3, int32(leader), 1, 2, 3), recovery.Plan{Verb: recovery.VerbRestart})
		_, err := q.Do(t.Context(), recovery.Step{Kind: recovery.VerifyCommits})
		if (err != nil) != stalled || stalled && !strings.Contains(err.Error(), "server logs") {
			t.Errorf("leader %d: %v", leader, err)
		}
	}
}

func TestRestartController_StaysDownAfterARollback(t *testing.T) {
	zk, err := zkfake.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer zk.Close()
	zk.PutEphemeral("/controller", []byte(`{"version":2,"brokerid":9,"timestamp":"1","kraftControllerEpoch":-1}`))
	q := restartingCluster(t)
	q.Cluster.QuorumOnly, q.Cluster.ZooKeeper.Connect = false, zk.Addr()
	q.observer = func(config.Migration) quorum.Observation { return quorumOf(3, 0, 1, 2, 3) }
	if err := os.Remove(nodeFile(q, 2, "alive")); err != nil {
		t.Fatal(err)
	}
	if _, err = q.Do(t.Context(), q.Plan.Steps[q.Index]); err == nil || !strings.Contains(err.Error(), quorum.SupersededReason) || nodeCommands(q, 2) != "" {
		t.Errorf("commands %q, error %v", nodeCommands(q, 2), err)
	}
}
