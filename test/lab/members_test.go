package lab_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/configgen"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// members is a migration of some of a lab's brokers. The others are spare hosts.
type members struct {
	*operator
	yaml      string // with all brokers
	templates map[int32]string
}

func TestMembers_AddReplaceAndRemoveInEveryPhase(t *testing.T) {
	nightly(t)
	t.Parallel()
	m, apps := startMembers(t)

	m.drive(5*time.Minute, offers("hybrid"))
	m.startsAll([]int32{4}) // automation uses the old template
	m.until("the unlisted broker blocks the migration", time.Minute, func() bool { return m.status().Blocked != nil })
	if s := m.status(); s.Critical() {
		t.Errorf("the unlisted broker raises %+v", s.Conditions())
	}
	m.list(1, 2, 3, 4)
	m.follow("add", 4)
	m.replaceDisk(2)
	m.node("remove", 4)
	m.list(1, 2, 3)
	m.reinstall(4)

	m.drive(3*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() })
	m.must("pause", m.name)
	m.drive(2*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Paused })
	m.list(1, 2, 3, 4)
	m.follow("add", 4)
	m.replaceDisk(2)
	m.retire(3, 4)
	m.list(1, 2, 4)
	m.must("resume", m.name)

	soak := m.drive(5*time.Minute, func(s status.Status) bool {
		return s.Step != nil && s.Step.Kind == plan.SoakEnd && s.Soak.ElapsedSeconds > 3
	}).Soak
	m.list(1, 2, 4, 5)
	m.startAsDocumented(5)
	m.follow("add", 5)
	m.replaceDisk(1)
	m.retire(4, 5)
	m.list(1, 2, 5)
	if now := m.status().Soak; now.ElapsedSeconds < soak.ElapsedSeconds || now.RestartedBecause != nil {
		t.Errorf("the soak was %+v, and is %+v", soak, now)
	}
	m.drive(3*time.Minute, offers("finalize"))

	m.goesBack(cluster.Initial, map[int32]string{1: m.templates[1], 2: m.templates[2]})
	if d, err := configgen.DeltaOf([]byte(m.templates[5]), []byte(m.files([]int32{5})[5])); err != nil || len(d.Keys()) > 0 {
		t.Errorf("the derived file of broker 5 differs from its template in %v: %v", d.Keys(), err)
	}
	m.drive(10*time.Minute, finished)
	m.keptEverything(apps)
	m.completedEveryPlan()
}

func startMembers(t *testing.T) (*members, *canary.Canary) {
	c := startCluster(t, lab.Options{Brokers: 5})
	m := &members{operator: &operator{t: t, c: c}, yaml: c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "40s", DrillKinds: []string{"clean"},
		MaxUnavailable: "1m", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m", CanaryInterval: "500ms"})}
	m.templates = m.files(c.BrokerIDs())
	m.stopsAll([]int32{4, 5})
	m.reinstall(4)
	m.reinstall(5)
	m.operator = newOperatorOf(t, c, "payments", m.listing(1, 2, 3))
	m.drive(3*time.Minute, complete(cluster.Initial))
	at := canary.Cluster{Bootstrap: c.Bootstrap()[:2]}
	if err := canary.CreateTopic(t.Context(), at, "orders", 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	apps, err := canary.Start(t.Context(), canary.Options{Cluster: at, Topic: "orders", MetadataInterval: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = apps.Stop(t.Context()) }) // keptEverything checks the error
	return m, apps
}

func (m *members) listing(ids ...int32) string {
	yaml := m.yaml
	for i, id := range m.c.BrokerIDs() {
		if !slices.Contains(ids, id) {
			yaml = regexp.MustCompile(fmt.Sprintf(`(?m)^ *- \{id: %d,.*\n`, id)).ReplaceAllString(yaml, "")
		}
		if id > 2 { // only the brokers that stay are bootstrap servers
			yaml = replaceText(m.t, yaml, fmt.Sprintf(", %q", m.c.Bootstrap()[i]), "")
		}
	}
	return yaml
}

func (m *members) list(ids ...int32) {
	m.t.Helper()
	write(m.t, m.config, m.listing(ids...))
	m.signal(syscall.SIGHUP)
	m.until("the reload is applied", time.Minute, func() bool {
		s := m.status()
		return len(s.Nodes) == len(ids)+len(m.c.ControllerIDs()) && s.ObservedAt != nil
	})
}

// reinstall leaves a stopped broker with an empty disk and its ZooKeeper-mode file.
func (m *members) reinstall(id int32) {
	if err := errors.Join(os.RemoveAll(m.c.DataDir(id)), os.Mkdir(m.c.DataDir(id), 0o700)); err != nil {
		m.t.Fatal(err)
	}
	write(m.t, m.c.PropertiesPath(id), m.templates[id])
}

func (m *members) replaceDisk(id int32) {
	m.t.Helper()
	m.killNode(fmt.Sprint(id))
	m.reinstall(id)
	m.follow("replace", id)
}

// follow runs a node command once the status asks for it.
func (m *members) follow(verb string, id int32) {
	m.t.Helper()
	var shown string
	defer func() { m.t.Log(shown) }()
	m.until("the status names node "+verb, 30*time.Second, func() bool {
		_, shown, _ = m.ask("status", m.name)
		return strings.Contains(shown, "migrator node "+verb)
	})
	m.node(verb, id)
}

// node reviews and approves the plan of a node command, and waits for its end.
func (m *members) node(verb string, id int32) {
	m.t.Helper()
	args, begun := []string{"node", verb, m.name, "--node", fmt.Sprint(id)}, time.Now()
	m.until("the plan is approved", 20*time.Second, func() bool {
		exit, out, errs := m.ask(args...)
		m.t.Logf("%v exited %d:\n%s%s", args, exit, out, errs)
		if digest := regexp.MustCompile(`--digest (\w{64})`).FindStringSubmatch(out + errs); digest != nil {
			exit, _, _ = m.ask(append(args, "--digest", digest[1])...)
		}
		return exit == 0
	})
	m.drive(2*time.Minute, func(s status.Status) bool { return s.Plan == nil || s.Plan.Name != "node-"+verb })
	m.t.Logf("figure: %s of broker %d in %s took %s", verb, id, *m.status().Phase, time.Since(begun).Round(time.Second))
}

// retire moves the replicas of a broker to another one, and removes it.
func (m *members) retire(id, heir int32) {
	m.t.Helper()
	if exit, out, errs := m.ask("node", "remove", m.name, "--node", fmt.Sprint(id)); exit != 3 {
		m.t.Fatalf("the removal of a broker with replicas exited %d: %s%s", exit, out, errs)
	}
	admin := adminOf(m.t, m.c)
	m.until("the replicas have moved", time.Minute, func() bool {
		topics, err := admin.ListTopicsWithInternal(m.t.Context())
		var moves kadm.AlterPartitionAssignmentsReq
		topics.EachPartition(func(p kadm.PartitionDetail) {
			if slices.Contains(p.Replicas, id) {
				moves.Assign(p.Topic, p.Partition, append(slices.DeleteFunc(slices.Clone(p.Replicas), func(r int32) bool { return r == id || r == heir }), heir))
			}
		})
		_, _ = admin.AlterPartitionAssignments(m.t.Context(), moves) // repeated until no replica is left
		return err == nil && len(moves) == 0
	})
	m.node("remove", id)
}

// startAsDocumented adds a KRaft broker with kafka-storage.sh, so it has never had a ZooKeeper-mode file.
func (m *members) startAsDocumented(id int32) {
	d, err := configgen.DeltaOf([]byte(m.templates[1]), []byte(m.files([]int32{1})[1]))
	if err != nil {
		m.t.Fatal(err)
	}
	d.Set["node.id"] = fmt.Sprint(id)
	file, err := d.Apply([]byte(m.templates[id]))
	write(m.t, m.c.PropertiesPath(id), string(file))
	if err == nil {
		_, err = m.c.Tool(m.t.Context(), fmt.Sprint(id), "kafka.tools.StorageTool", "format", "--cluster-id="+*m.status().ClusterID, "--config", m.c.PropertiesPath(id))
	}
	if err != nil {
		m.t.Fatal(err)
	}
	m.startsAll([]int32{id})
	m.until("the broker serves", time.Minute, func() bool {
		return slices.ContainsFunc(m.status().Nodes, func(n status.Node) bool { return n.ID == id && !n.Lost && n.Mode != nil })
	})
}

func (m *members) keptEverything(apps *canary.Canary) {
	err := apps.Stop(m.t.Context())
	read, errRead := apps.Verify(m.t.Context())
	m.t.Logf("figure: %d records acknowledged, %d read back", read.Acked, read.ReadBack)
	if err = errors.Join(err, errRead); err != nil || read.Acked == 0 || read.ReadBack != read.Acked {
		m.t.Errorf("the application: %+v, %v", read, err)
	}
}

func (m *members) completedEveryPlan() {
	for _, p := range m.evidence().Plans {
		if p.Ended == nil || p.Void != "" {
			m.t.Errorf("the evidence does not show the plan %s as complete: %s", p.Name, p.Void)
		}
	}
}
