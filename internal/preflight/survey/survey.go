// Package survey reads, once and without changing anything, what the findings
// judge beyond what every round observes. A reader that fails leaves its fact
// unknown with the cause.
package survey

import (
	"context"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/connect"
	"migrator/internal/remote/startcheck"
)

const session = 10 * time.Second

// Read looks at everything. snap is what the rounds have observed already;
// progress (may be nil) tells how many znodes are read of how many seen.
func Read(ctx context.Context, m config.Migration, snap facts.Snapshot, progress func(done, seen int)) (findings.Survey, error) {
	s, seen, err := around(ctx, m, snap, progress)
	if err != nil {
		return s, err
	}
	nodes(ctx, m, &s, seen, nil, time.Now())
	s.Logins = logins(ctx, m, snap) // the service has a gate for this instead
	s.Snapshot.Monitoring = Monitoring(ctx, m, snap)
	return s, ctx.Err()
}

// around reads what no machine has to be asked for.
func around(ctx context.Context, m config.Migration, snap facts.Snapshot, progress func(done, seen int)) (findings.Survey, chains, error) {
	s := findings.Survey{Migration: m, Snapshot: snap}
	s.Us = findings.Us{Brokers: subject(ctx, m.Kafka.TLS), Controllers: subject(ctx, m.Quorum.TLS),
		BrokerClaims: claims(ctx, m.Kafka.SASL), ControllerClaims: claims(ctx, m.Quorum.SASL)}
	brokers(ctx, m, &s)
	zk, err := connect.Reader(m.ZooKeeper, session)
	if err != nil {
		return s, nil, err
	}
	s.Tree = tree(ctx, zk, progress)
	s.Refused = refusedWrites(ctx, zk, snap)
	s.ACLs = controllerACLs(ctx, zk)
	zk.Close() // our own sessions must not be among the clients
	s.Clients = clients(ctx, m)
	return s, handshakes(ctx, m, &s), ctx.Err()
}

// nodes asks the machines, but for those whose answers are remembered.
func nodes(ctx context.Context, m config.Migration, s *findings.Survey, seen chains, memory *Cache, now time.Time) {
	machines(ctx, m, s, memory, now)
	settler{readZnodes, stillBare}.settle(ctx, s, now)
	statefulSets(ctx, s)
	deliveries(ctx, s, memory, now)
	entrypoints(ctx, s, memory, now)
	readings(ctx, s, memory, now)
	startChecks(ctx, s, memory, now)
	retireCommands(ctx, s, memory, now)
	keyStores(ctx, s, seen, memory)
	trusts(ctx, s, seen, memory)
}

// logins are tried while all controllers are running and no broker has entered migration mode.
func logins(ctx context.Context, m config.Migration, snap facts.Snapshot) (none facts.Fact[map[int32]facts.LoginCheck]) {
	for _, n := range m.Inventory().Nodes() {
		if mode, _ := snap.Mode(n).Get(); mode != cluster.KRaftMigrating && (n.Role == cluster.Controller || mode != cluster.ZK && mode != "") {
			return none
		}
	}
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, startcheck.LoginsLimit)
	defer cancel()
	checks, err := new(startcheck.LoginChecker).Check(ctx, m, snap)
	return factOf(checks, "login check", begun, err)
}

// subject is whose certificate we show.
func subject(ctx context.Context, t *config.TLS) facts.Fact[string] {
	const source = "migrator's client certificate"
	begun := time.Now()
	name, err := connect.Subject(ctx, t)
	return factOf(name, source, begun, err)
}
