package lab_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// change is something that a tenant or an operator does while the migration rests.
type change struct {
	name string
	// hazard is set if Kafka itself can be harmed by it.
	hazard bool
	only   cluster.Phase
	make   func(*days)
}

func allChanges() []change {
	restart := func(nodes string) func(*days) { return func(d *days) { d.restartNodes(nodes) } }
	return []change{
		{name: "a burst of changes and quota removals", hazard: true, make: (*days).burst},
		{name: "the removal of a last quota", hazard: true, make: func(d *days) { d.toggleQuota("batch") }},
		{name: "the deletion of the user that Kafka replays first", make: (*days).deleteFirstUser},
		{name: "the deletion of the guard users", make: (*days).deleteGuards},
		{name: "a user in ZooKeeper", hazard: true, only: cluster.Load, make: (*days).createUserInZooKeeper},
		{name: "a longer retention", make: (*days).raiseRetention},
		{name: "a higher min.insync.replicas", make: func(d *days) { d.acceptEdit("min.insync.replicas=2") }},
		{name: "another thread count", make: func(d *days) { d.acceptEdit("num.io.threads=5") }},
		{name: "a restart of the controllers", make: restart("controllers")},
		{name: "a restart of one broker", make: restart("2")},
		{name: "a lost data directory", make: (*days).loseDataDirectory},
		{name: "a broker crash", hazard: true, make: func(d *days) { d.crash(pick(d.random, d.c.BrokerIDs())) }},
		{name: "a crash of the active controller", hazard: true, make: func(d *days) { d.crash(d.leader()) }},
	}
}

// tenantRequest runs the requests of one change. A tenant whose change fails is no longer checked,
// because a request without a response may still take effect.
func (d *days) tenantRequest(name string, state tenantState, requests func(context.Context) error) {
	ctx, cancel := context.WithTimeout(d.t.Context(), 10*time.Second)
	defer cancel()
	d.witness.promise(name, nil)
	if err := requests(ctx); err != nil {
		d.logf("the change of %s has failed: %v", name, err)
		return
	}
	d.witness.promise(name, &state)
	d.mu.Lock()
	defer d.mu.Unlock()
	if !state.removed {
		d.live = append(d.live, name)
	}
}

func (d *days) setPassword(ctx context.Context, name, password string) error {
	results, err := d.admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{{User: name, Mechanism: kadm.ScramSha256, Iterations: 4096, Password: password}})
	return errors.Join(err, results.Error())
}

func (d *days) newName() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.created++
	return fmt.Sprint("tenant-", d.created)
}

// takeTenant removes a tenant from the list for the time of a change. It leaves three.
func (d *days) takeTenant(choose func([]string) string) (name string, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.live) <= 3 {
		return "", false
	}
	name = choose(d.live)
	d.live = slices.DeleteFunc(d.live, func(other string) bool { return other == name })
	return name, true
}

func oldest(names []string) string { return names[0] }

func (d *days) addTenant() { d.createTenant(d.newName()) }

func (d *days) createTenant(name string) {
	state := tenantState{password: "secret", retention: "1000000"}
	d.tenantRequest(name, state, func(ctx context.Context) error {
		// Two replicas can be placed while a broker restarts.
		_, topicErr := d.admin.CreateTopic(ctx, 1, 2, map[string]*string{"retention.bytes": &state.retention, "min.insync.replicas": new("1")}, name)
		acls, aclErr := d.admin.CreateACLs(ctx, tenantACL(name))
		for _, created := range acls {
			aclErr = errors.Join(aclErr, created.Err)
		}
		return errors.Join(topicErr, aclErr, d.setPassword(ctx, name, state.password))
	})
}

func (d *days) changeTenant() {
	name, ok := d.takeTenant(oldest)
	if !ok {
		return
	}
	value := strconv.FormatInt(time.Now().UnixMilli(), 10)
	d.tenantRequest(name, tenantState{password: value, retention: value}, func(ctx context.Context) error {
		responses, err := d.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "retention.bytes", Value: &value}}, name)
		return errors.Join(err, firstOf(responses), d.setPassword(ctx, name, value))
	})
}

func (d *days) deleteUserAndTopic() { d.deleteTenant(oldest) }

func (d *days) deleteFirstUser() {
	d.addTenant()
	d.deleteTenant(func(names []string) string {
		return slices.MinFunc(names, func(a, b string) int { return int(kraftlog.ReplayHash(a)%16) - int(kraftlog.ReplayHash(b)%16) })
	})
}

func (d *days) deleteTenant(choose func([]string) string) {
	name, ok := d.takeTenant(choose)
	if !ok {
		return
	}
	d.witness.mu.Lock()
	state := d.witness.tenants[name]
	d.witness.mu.Unlock()
	state.removed = true
	d.tenantRequest(name, state, func(ctx context.Context) error {
		users, userErr := d.admin.AlterUserSCRAMs(ctx, []kadm.DeleteSCRAM{{User: name, Mechanism: kadm.ScramSha256}}, nil)
		acls, aclErr := d.admin.DeleteACLs(ctx, tenantACL(name))
		for _, deleted := range acls {
			aclErr = errors.Join(aclErr, deleted.Err)
		}
		_, topicErr := d.admin.DeleteTopic(ctx, name)
		return errors.Join(userErr, users.Error(), aclErr, topicErr)
	})
}

// toggleQuota sets and removes the only quota of a client ID.
func (d *days) toggleQuota(clientID string) {
	all := tenants{op: d.operator, admin: d.admin}
	if err := errors.Join(all.alterQuota(clientID, false), all.alterQuota(clientID, true)); err != nil {
		d.t.Error(err)
	}
}

func (d *days) burst() {
	var wg sync.WaitGroup
	for i, request := range []func(){d.addTenant, d.addTenant, d.changeTenant, d.addTenant, d.deleteUserAndTopic, d.deleteUserAndTopic} {
		wg.Go(request)
		wg.Go(func() { d.toggleQuota(fmt.Sprint("burst-", i)) })
	}
	wg.Wait()
}

func (d *days) deleteGuards() {
	d.deleteFirstUser()
	var guards []kadm.DeleteSCRAM
	for _, name := range kraftlog.ScramGuards() {
		guards = append(guards, kadm.DeleteSCRAM{User: name, Mechanism: kadm.ScramSha256})
	}
	d.polls(6)
	if _, err := d.admin.AlterUserSCRAMs(d.t.Context(), guards, nil); err != nil { // those that do not exist fail one by one
		d.t.Error(err)
	}
}

func (d *days) createUserInZooKeeper() {
	name := d.newName()
	if out, err := d.c.Tool(d.t.Context(), "1", "kafka.admin.ConfigCommand", "--zookeeper", d.c.ZooKeeperConnect(), "--alter",
		"--add-config", "SCRAM-SHA-256=[password=secret]", "--entity-type", "users", "--entity-name", name); err != nil {
		d.t.Fatal(err, out)
	}
	d.repeat = func() { d.createTenant(name) }
	d.until("the status leads to the remedy", time.Minute, func() bool { d.followAdvice(d.observe()); return d.repeat == nil })
}

// acceptEdit appends a line to every broker's file, and accepts it as the status advises.
func (d *days) acceptEdit(line string) {
	if slices.Contains(d.edits, line) {
		return
	}
	for _, id := range d.c.BrokerIDs() {
		write(d.t, d.c.PropertiesPath(id), read(d.t, d.c.PropertiesPath(id))+line+"\n")
	}
	d.edits = append(d.edits, line)
	d.polls(3)
	d.settle()
}

// raiseRetention is followed by records that the old retention would delete.
func (d *days) raiseRetention() {
	d.acceptEdit("log.retention.hours=9000")
	d.restartNodes("brokers")
	d.witness.watchRecords(oldRecordsTopic)
}

// restartNodes lifts a pause for its plan, and leaves the migration paused if it was.
func (d *days) restartNodes(nodes string) {
	d.until("the restart is approved", time.Minute, func() bool { return d.tryNodePlan("restart", "--node", nodes) })
	d.operateUntil("the restart ends", func(s status.Status) bool { return s.RunStatus == status.NeedsApproval || s.RunStatus == status.Paused })
}

func (d *days) loseDataDirectory() {
	d.kill()
	if err := os.RemoveAll(d.data); err != nil {
		d.t.Fatal(err)
	}
	d.start()
}

func (d *days) crash(id int32) {
	d.killNode(fmt.Sprint(id))
	if slices.Contains(d.c.BrokerIDs(), id) {
		d.awaitSessionExpiry(id)
	}
}

// followRunbookToLoad reverts the brokers by hand while the service is off, with the runbook's files.
func (d *days) followRunbookToLoad() {
	d.logf("event: the runbook")
	d.kill()
	out := filepath.Join(d.t.TempDir(), "runbook")
	if exit, _, errs := runMigrator(d.t.Context(), d.t, "plan", d.name, "--config", d.config, "--revert", "load", "--runbook", "--out", out); exit != 0 {
		d.t.Fatalf("the runbook exits %d: %s", exit, errs)
	}
	files, err := filepath.Glob(filepath.Join(out, "*"))
	if err != nil || len(files) != len(d.c.BrokerIDs()) {
		d.t.Fatalf("files of the runbook: %v, %v", files, err)
	}
	for _, file := range files {
		_, node, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".properties"), "node-")
		id, err := strconv.ParseInt(node, 10, 32)
		if err != nil {
			d.t.Fatal(err)
		}
		d.stopsAll([]int32{int32(id)})
		write(d.t, d.c.PropertiesPath(int32(id)), read(d.t, file))
		startAndWait(d.t, d.c, node)
		d.until("the ISRs are full", time.Minute, func() bool {
			topics, err := adminOf(d.t, d.c).ListTopics(d.t.Context(), "orders", oldRecordsTopic)
			return err == nil && len(topics["orders"].Partitions[0].ISR) == 3 && len(topics[oldRecordsTopic].Partitions[0].ISR) == 3
		})
	}
	d.start()
	d.loseDataDirectory()
	d.settle()
}
