// Package privileges lists the Kafka ACLs and sudo rules that migrator needs. Preflight checks these
// ACLs, the manual is generated from both lists, and tests on real Kafka grant exactly them.
package privileges

import (
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// Resource types, as Kafka spells them in ZooKeeper.
const (
	Cluster         = "Cluster"
	Topic           = "Topic"
	Group           = "Group"
	TransactionalID = "TransactionalId"
)

// Need is what preflight does with an ACL.
type Need int

// Values of Need.
const (
	Used     Need = iota // preflight's own requests need it
	Required             // a plan needs it, so preflight does not pass without it
	Optional             // without it, migrator skips a check
)

// ACL allows one operation. A Name that ends in * is a prefix.
type ACL struct {
	Resource, Name, Operation string
	Need                      Need
	Purpose                   string // completes "needed to"
	If                        Condition
	Recovery                  bool // quorum recovery needs it too
}

// Condition limits an ACL to some migrations. The zero value applies to all.
type Condition struct {
	Text  string
	holds func(config.Migration) bool
}

// RequiredBy reports whether preflight demands the ACL for a migration.
func (a ACL) RequiredBy(m config.Migration) bool {
	return a.Need != Optional && (a.If.holds == nil || a.If.holds(m))
}

// From 2.8 on, Write on any topic is enough for an idempotent producer (KIP-679).
var before28 = Condition{"`kafka.version` is below 2.8", func(m config.Migration) bool {
	v, ok := cluster.ParseVersion(m.Kafka.Version)
	return ok && !v.AtLeast(2, 8)
}}

var toKafka4 = Condition{"`software` lists 4.x", func(m config.Migration) bool { return m.Installs(cluster.Series4) != "" }}

// ACLs returns the ACLs for requests to brokers. Controllers need a super user instead.
func ACLs(canary string, criticalGroups ...string) []ACL {
	const name = "kafka-cluster"
	var always Condition
	acls := []ACL{
		{Cluster, name, "Describe", Used, "read log directories, reassignments and the quorum state", always, true},
		{Cluster, name, "DescribeConfigs", Used, "read the brokers' effective configs", always, true},
		{Cluster, name, "Alter", Required, "elect the preferred leaders and raise feature levels", always, true},
		{Cluster, name, "IdempotentWrite", Required, "produce the canary records before Kafka 2.8", before28, false},
		{Cluster, name, "AlterConfigs", Required, "set the request logger, which finds clients that Kafka 4.x rejects", toKafka4, false},
		{Topic, "*", "Describe", Used, "see every partition; Kafka silently omits unauthorized topics", always, true},
		{Topic, "*", "DescribeConfigs", Used, "read min.insync.replicas of every topic", always, true},
		{Topic, canary, "Create", Required, "create the canary topic", always, false},
		{Topic, canary, "Write", Required, "produce the canary records", always, false},
		{Topic, canary, "Read", Required, "read the canary records back", always, false},
		{Topic, canary, "AlterConfigs", Required, "make the metadata writes that show that a controller is active", always, false},
		{Topic, canary, "Delete", Required, "delete the canary topic at the end", always, false},
		{TransactionalID, canary, "Write", Optional, "check transactions", always, false},
		{Group, canary, "Read", Optional, "check offset commits", always, false},
		{Group, "*", "Describe", Optional, "watch the consumer groups", always, false},
	}
	for _, group := range criticalGroups {
		acls = append(acls, ACL{Group, group, "Describe", Required, "watch a group in `gates.critical_groups`", always, false})
	}
	return acls
}

// Sudoers is the sudoers file for a migrator that logs in as Kafka's user.
const Sudoers = `Defaults:kafka !requiretty
# Brokers
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl start kafka
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl stop kafka
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl reset-failed kafka
# Controllers
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl start kafka-controller
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl stop kafka-controller
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl reset-failed kafka-controller
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl kill --signal=KILL kafka-controller
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl enable kafka-controller
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl disable kafka-controller
# Only with software: install and back, for each of your versions
kafka ALL=(root) NOPASSWD: /usr/bin/ln -sfn /opt/kafka-2.4.1 /opt/kafka
kafka ALL=(root) NOPASSWD: /usr/bin/ln -sfn /opt/kafka-3.9.2 /opt/kafka
kafka ALL=(root) NOPASSWD: /usr/bin/ln -sfn /opt/kafka-4.4.0 /opt/kafka
# Only with zookeeper.retire.stop
kafka ALL=(root) NOPASSWD: /usr/bin/systemctl disable --now zookeeper
`
