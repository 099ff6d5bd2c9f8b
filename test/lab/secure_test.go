package lab_test

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/privileges"
	"migrator/internal/rehearse/lab"
)

// secured is a kind of protected cluster, with what a migration of it needs
// beyond a plain one and the users who try their rights through all of it.
type secured struct {
	options lab.Options
	yaml    lab.YAMLOptions
	super   []kgo.Opt // a super user's client
	names   func(user string) string
	alsoUs  []string // further principals of migrator, on other listeners
	users   []user
	client  string // the client.properties that yaml names, if any
	// sameDoor: clients can connect to the controllers as they do to brokers.
	sameDoor bool
}

// start brings the cluster up with topics, rules and acting users.
func (s secured) start(t *testing.T) (*operator, *rights) {
	t.Helper()
	c, r := s.cluster(t)
	s.yaml.Name = "payments"
	return newOperator(t, c, s.yaml), r
}

func (s secured) cluster(t *testing.T) (*lab.Cluster, *rights) {
	t.Helper()
	c := startCluster(t, s.options)
	admin := s.admin(t, c)
	defer admin.Close()
	grant(t, admin, int16(min(3, len(c.BrokerIDs()))), s.rules()...)
	r := watchRights(t, c.Bootstrap(), s.users...)
	if s.sameDoor && isNightly() {
		r.alsoAt(c.ControllerAddresses())
	}
	return c, r
}

func (s secured) admin(t *testing.T, c *lab.Cluster) *kadm.Client {
	t.Helper()
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Bootstrap()...)}, s.super...)...)
	if err != nil {
		t.Fatal(err)
	}
	return kadm.NewClient(client)
}

func (s secured) rules() []*kadm.ACLBuilder {
	out := usersRights(s.names)
	for _, us := range append(s.alsoUs, s.names("migrator")) {
		out = append(out, ourRights(us, s.yaml.Software...)...)
	}
	return out
}

// usersRights: alice may write to the guarded topic and configure it, bob only
// read it, and mallory has none.
func usersRights(names func(string) string) []*kadm.ACLBuilder {
	return []*kadm.ACLBuilder{
		kadm.NewACLs().Topics(guarded).Allow(names("alice")).AllowHosts().ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpWrite, kadm.OpDescribe, kadm.OpAlterConfigs),
		kadm.NewACLs().Topics(guarded).Allow(names("bob")).AllowHosts().ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead, kadm.OpDescribe),
	}
}

// losesARight takes a right away from migrator in the middle of a roll: what it
// cannot see any more is unknown with the reason, nothing more is restarted,
// and the step goes on when the right is back.
func (op *operator) losesARight(s secured) {
	op.t.Helper()
	admin := s.admin(op.t, op.c)
	defer admin.Close()
	right := describeTopics(s.names("migrator"))
	changeACLs(op, admin.DeleteACLs, right)
	op.until("a gate says which right is missing", time.Minute, func() bool {
		return slices.ContainsFunc(op.status().Gates, func(g status.Gate) bool {
			return g.Verdict == "unknown" && strings.Contains(g.Evidence, "MIG337")
		})
	})
	batch := op.status().Step.Batch
	others := slices.DeleteFunc(op.c.BrokerIDs(), func(id int32) bool { return slices.Contains(batch, id) })
	before := op.starts(others)
	op.pause(10 * time.Second)
	if after := op.starts(others); !maps.Equal(before, after) {
		op.t.Errorf("brokers were started while partitions could not be seen: %v, then %v", before, after)
	}
	changeACLs(op, admin.CreateACLs, right)
}

// changeACLs retries, because during a roll the request can reach a broker that is stopping.
func changeACLs[R any](op *operator, change func(context.Context, *kadm.ACLBuilder) (R, error), acls *kadm.ACLBuilder) {
	op.t.Helper()
	op.until("a broker answers the ACL change", time.Minute, func() bool {
		_, err := change(op.t.Context(), acls)
		if err != nil {
			op.t.Logf("retrying the ACL change: %v", err)
		}
		return err == nil
	})
}

func describeTopics(principal string) *kadm.ACLBuilder {
	return kadm.NewACLs().Topics("*").Allow(principal).AllowHosts().ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDescribe)
}

// ourRights are the ACLs that a migration with this software requires, without the optional ones.
func ourRights(principal string, software ...lab.Jars) (out []*kadm.ACLBuilder) {
	var node config.Node
	for _, jars := range software {
		node.Software = append(node.Software, config.Software{Version: jars.Version})
	}
	for _, a := range privileges.ACLs("__migrator_canary") {
		if !a.RequiredBy(config.Migration{Nodes: []config.Node{node}}) {
			continue
		}
		operation, _ := kmsg.ParseACLOperation(a.Operation) // creating an unknown one fails
		acl := kadm.NewACLs().Allow(principal).AllowHosts().ResourcePatternType(kadm.ACLPatternLiteral).Operations(operation)
		if a.Resource == privileges.Cluster {
			out = append(out, acl.Clusters())
		} else {
			out = append(out, acl.Topics(a.Name))
		}
	}
	return out
}

// byCertificate is the principal of a certificate as Kafka builds it.
func byCertificate(name string) string { return "User:CN=" + name + ",O=Lab" }

func byLogin(name string) string { return "User:" + name }

// together is a list for super.users.
func together(names func(string) string, users ...string) string {
	var out []string
	for _, u := range users {
		out = append(out, names(u))
	}
	return "super.users=" + strings.Join(out, ";")
}

// quick are the limits of a test.
func quick() lab.YAMLOptions {
	return lab.YAMLOptions{PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", Soak: "5s"}
}

// TestTLSBetweenAllWithDeniedClients takes the first of the secured clusters through
// the whole migration, and checks its certificates once every broker has changed its authorizer.
func TestTLSBetweenAllWithDeniedClients(t *testing.T) {
	nightly(t)
	t.Parallel()
	op, r := tlsBetweenAll(t).start(t)
	op.drive(4*time.Minute, func(s status.Status) bool {
		r.at(s)
		return atRest(cluster.DualWrite)(s)
	})
	op.seesCertificates()
	op.drive(4*time.Minute, func(s status.Status) bool {
		r.at(s)
		return finished(s)
	})
	op.leavesEvidence()
}

// seesCertificates: all nodes run, so preflight sees what each of them shows and
// has nothing to say of it; and it sees what a super user's name lacks that is
// written as openssl prints it.
func (op *operator) seesCertificates() {
	op.t.Helper()
	_, _, said := preflight(op.t.Context(), op.t, op.config)
	for _, code := range []string{"MIG325", "MIG326", "MIG381", "MIG382", "MIG383", "MIG384", "MIG385", "MIG386"} {
		if strings.Contains(said, code) {
			op.t.Errorf("preflight says %s of certificates that are in order:\n%s", code, said)
		}
	}
	yaml, err := os.ReadFile(op.config)
	if err != nil {
		op.t.Fatal(err)
	}
	blanks := filepath.Join(op.t.TempDir(), "migrations.yaml")
	write(op.t, blanks, strings.ReplaceAll(string(yaml), "User:CN=3001,O=Lab", "User:CN=3001, O=Lab"))
	_, _, said = preflight(op.t.Context(), op.t, blanks)
	if want := []string{"MIG325", "User:CN=3001,O=Lab", "User:CN=3001, O=Lab"}; !lineMentions(said, want...) {
		op.t.Errorf("preflight does not say %q:\n%s", want, said)
	}
}

// TestSecuredClustersThereAndBack: each kind forward to the end of the soak with
// its drill, back to plain ZooKeeper, and forward again to the end.
func TestSecuredClustersThereAndBack(t *testing.T) {
	nightly(t)
	t.Parallel()
	// One at a time: beside two other clusters with their clients, the check of the logins times out.
	for _, p := range securedKinds() {
		t.Run(strings.ReplaceAll(p.name, " ", "-"), func(t *testing.T) {
			began := time.Now()
			kind := p.of(t)
			op, r := kind.start(t)
			originals := op.files(op.c.BrokerIDs())
			op.whileReverting = r.at
			op.drive(3*time.Minute, func(s status.Status) bool {
				r.at(s)
				return s.Step != nil && s.Step.Kind == "roll"
			})
			op.losesARight(kind)
			op.drive(5*time.Minute, func(s status.Status) bool {
				r.at(s)
				return s.RunStatus == status.NeedsApproval && s.Plan.Phase == cluster.Finalize
			})
			op.nothingInTheWay()
			op.quorumIs(kind.yaml.QuorumMode)
			op.goesBack(cluster.Initial, originals)
			op.nothingInTheWay()
			op.drive(7*time.Minute, func(s status.Status) bool {
				r.at(s)
				return s.RunStatus == status.Finished
			})
			op.leavesEvidence()
			t.Logf("%s: forward, back, and forward to the end in %s", p.name, time.Since(began).Round(time.Second))
		})
	}
}

// quorumIs: voters stand in the controllers' files, or in the metadata log
// (KIP-853), where Kafka does not compare their migration flags.
func (op *operator) quorumIs(mode string) {
	op.t.Helper()
	for _, id := range op.c.ControllerIDs() {
		if _, static := op.property(id, "controller.quorum.voters"); static == (mode == "dynamic") {
			op.t.Errorf("controller %d has static voters: %v, in a quorum of mode %q", id, static, mode)
		}
	}
}

// TestARightLostUntilTheStepBlocks: migrator, which ZooKeeper knows as its super
// user by digest, loses a right in the middle of a roll for so long that the step
// blocks. Once it has the right again a retry goes on; then all of it is undone,
// znodes that only their maker may write included.
func TestARightLostUntilTheStepBlocks(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind := zooKeepersSuperUser(t)
	kind.yaml.StepTimeout = "45s"
	op, r := kind.start(t)
	originals := op.files(op.c.BrokerIDs())
	op.whileReverting = r.at
	op.drive(3*time.Minute, func(s status.Status) bool {
		r.at(s)
		return s.Step != nil && s.Step.Kind == "roll"
	})
	admin := kind.admin(t, op.c)
	defer admin.Close()
	right := describeTopics(kind.names("migrator"))
	changeACLs(op, admin.DeleteACLs, right)
	op.until("the step blocks", 2*time.Minute, func() bool { return op.status().RunStatus == status.Blocked })
	if what := op.status().Blocked.What; !strings.Contains(what, "MIG337") {
		t.Errorf("the missing right is not named: %s", what)
	}
	before := op.starts(op.c.BrokerIDs())
	if exit, out, errs := op.run("retry", op.name); exit != 0 {
		t.Fatalf("retry exited %d: %s%s", exit, out, errs)
	}
	op.until("it blocks again while the right is missing", 2*time.Minute, func() bool { return op.status().RunStatus == status.Blocked })
	if after := op.starts(op.c.BrokerIDs()); !maps.Equal(before, after) {
		t.Errorf("brokers were started while partitions could not be seen: %v, then %v", before, after)
	}
	changeACLs(op, admin.CreateACLs, right)
	op.until("the block ends without a retry", 2*time.Minute, func() bool { return op.status().Blocked == nil })
	op.drive(4*time.Minute, func(s status.Status) bool {
		r.at(s)
		return complete(cluster.Load)(s)
	})
	op.goesBack(cluster.Initial, originals)
}

type securedKind struct {
	name string
	of   func(*testing.T) secured
}

func securedKinds() []securedKind {
	return []securedKind{{"TLS between all", tlsBetweenAll}, {"SCRAM between brokers", scramBetweenBrokers}, {"ZooKeeper locked", zooKeeperLocked}, {"several listeners", severalListeners},
		{"dynamic quorum", dynamicQuorum}}
}
