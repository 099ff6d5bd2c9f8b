package lab_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/kafka/kraftlog"
)

// The test recovers from a broker's metadata log whose first segments were deleted and whose
// snapshot takes several reads. It uses ACLs for volume, because as many partitions would not fit
// on one host.
func TestQuorum_RecoversLargeMetadata(t *testing.T) {
	nightly(t)
	t.Parallel()
	const batches, perBatch = 600, 500 // Kafka's time for a request is quadratic in its size
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3, heap: "768m", extra: []string{"metadata.log.segment.bytes=8388608",
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"}})
	k.createTopics("orders", 3)
	for batch := range batches {
		if batch == batches-1 {
			k.each(k.Kill, 3001)
		}
		var topics []string
		for i := range perBatch {
			topics = append(topics, fmt.Sprintf("ledger-%0100d", batch*perBatch+i))
		}
		poll(k.ctx, t, "the ACLs are created", func() bool {
			results, err := k.admin.CreateACLs(k.ctx, kadm.NewACLs().Topics(topics...).ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:reader").Operations(kadm.OpRead))
			return err == nil && results[0].Err == nil
		})
	}
	k.verifyTopics()
	k.loseDisks(3002, 3003)
	files, err := os.ReadDir(filepath.Join(k.DataDir(1), kraftlog.Folder))
	k.must(err)
	sizes := map[string]int64{}
	for _, f := range files {
		if info, err := f.Info(); err == nil {
			sizes[filepath.Ext(f.Name())] += info.Size()
		}
	}
	t.Logf("figure: %d MiB of segments, %d MiB of snapshots", sizes[".log"]>>20, sizes[".checkpoint"]>>20)

	k.runMeasured([]string{"quorum", "inspect", k.DataDir(3001), k.DataDir(3002) + ".burnt", k.DataDir(1)})
	k.runMeasured(k.planFromBroker(k.args("recover")).approval)
	k.restoreDisks(3002, 3003)
	k.runMeasured(k.plan(k.args("rejoin")).approval)
	k.each(k.Kill, 3001)
	k.verifyTopics()
	// The response has about 40 MB, which takes longer than the default timeout on a busy host.
	longTimeoutAdmin, err := kadm.NewOptClient(kgo.SeedBrokers(k.Bootstrap()...), kgo.RequestTimeoutOverhead(slower*time.Minute))
	k.must(err)
	defer longTimeoutAdmin.Close()
	found, err := longTimeoutAdmin.DescribeACLs(k.ctx, kadm.NewACLs().Topics().ResourcePatternType(kadm.ACLPatternAny).Allow().AllowHosts().Operations())
	if k.must(err); len(found[0].Described) != batches*perBatch {
		t.Errorf("%d of %d ACLs are left (%v)", len(found[0].Described), batches*perBatch, found[0].Err)
	}
}

// runMeasured runs a command that must succeed and logs its time and memory usage.
func (k *kraft) runMeasured(args []string) {
	k.t.Helper()
	cmd, begun := exec.CommandContext(k.ctx, migratorBinary(), args...), time.Now()
	output, err := cmd.CombinedOutput()
	k.t.Logf("%s", output)
	k.must(err)
	end := cmd.ProcessState
	k.t.Logf("figure: %s took %.1f s, %.1f s of CPU time, %d MiB", args[1], time.Since(begun).Seconds(), (end.UserTime() + end.SystemTime()).Seconds(), end.SysUsage().(*syscall.Rusage).Maxrss>>10)
}
