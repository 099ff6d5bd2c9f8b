package simwire

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// Benchmarks run the fake servers in a child process of this test binary, so that the readers' cost
// can be measured separately.

const childCluster = "SIMWIRE_CLUSTER"

// size is how large a cluster is.
type size struct {
	Brokers, Topics, Partitions int  // partitions of each topic
	KRaft                       bool // the brokers run in KRaft mode, not in migration mode
}

func (s size) options() simcluster.Options {
	topics := make([]simcluster.Topic, s.Topics)
	for i := range topics {
		topics[i] = simcluster.Topic{Name: fmt.Sprintf("topic-%05d", i), Partitions: s.Partitions, Replicas: 3, MinISR: 2}
	}
	return simcluster.Options{Brokers: s.Brokers, Topics: topics, Reading: time.Nanosecond}
}

func TestMain(m *testing.M) {
	if spec := os.Getenv(childCluster); spec != "" {
		if err := serveAsChild(spec); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// serveAsChild serves a cluster in dual-write, prints its configuration, and returns when stdin is
// closed. It answers each line with the number of ZooKeeper requests so far.
func serveAsChild(spec string) error {
	var s size
	if err := json.Unmarshal([]byte(spec), &s); err != nil {
		return fmt.Errorf("%s: %w", childCluster, err)
	}
	c := simcluster.New(s.options())
	f, err := Serve(c)
	if err != nil {
		return err
	}
	defer f.Close()
	c.Advance()
	for c.End().State != cluster.StateMigration {
		time.Sleep(100 * time.Millisecond)
	}
	if s.KRaft {
		c.AdvanceBrokers()
	}
	m := c.Migration()
	f.Describe(&m)
	if err := json.NewEncoder(os.Stdout).Encode(m); err != nil {
		return fmt.Errorf("print the cluster configuration: %w", err)
	}
	questions := bufio.NewScanner(os.Stdin)
	for questions.Scan() {
		requests, _ := f.Asked()
		fmt.Println(requests)
	}
	return questions.Err()
}

// startChild starts a child process that serves a cluster in dual-write.
func startChild(t testing.TB, s size) (m config.Migration, zooKeeperRequests func() int) {
	t.Helper()
	spec, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), childCluster+"="+string(spec)), os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = in.Close()
		if err := cmd.Wait(); err != nil {
			t.Error(err)
		}
		t.Logf("the fake servers used %s of CPU time", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	})
	answers := json.NewDecoder(out)
	if err := answers.Decode(&m); err != nil {
		t.Fatal(err)
	}
	return m, func() (n int) {
		if _, err := fmt.Fprintln(in); errors.Join(err, answers.Decode(&n)) != nil {
			t.Fatal("the fake servers do not answer")
		}
		return n
	}
}
