package simcluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

const (
	kafkaVersion     = "3.9.2"
	defaultClusterID = "simulatedClusterAbcdeg"
	firstController  = 3001
	firstBroker      = 1
	zooKeeperAddress = "zk1:2181,zk2:2181,zk3:2181"
)

// migration describes the cluster as migrations.yaml would. The argv lists
// name what the simulated node understands.
func (o Options) migration() config.Migration {
	m := config.Migration{Name: o.Name,
		ZooKeeper: config.ZooKeeper{Connect: zooKeeperAddress},
		Kafka:     config.Kafka{Version: kafkaVersion, Bootstrap: []string{"broker1:9092"}},
		Quorum:    config.Quorum{Mode: "static", Listener: config.QuorumListener{Name: "CONTROLLER", Protocol: "PLAINTEXT", Port: 9093}},
		Gates:     config.Gates{GoodPolls: 2, PollInterval: 2 * time.Second, StepTimeout: 3 * time.Minute, MaxFactAge: 15 * time.Second},
		Soaks:     []config.Soak{{Phase: cluster.DualWrite, Duration: o.Soak}},
		Drill:     config.Drill{Phases: []cluster.Phase{cluster.DualWrite}, Kinds: []string{"clean", "crash"}, MaxUnavailable: 15 * time.Second},
		Roll:      cmp.Or(o.Roll, config.Roll{Batch: "node"}),
		Canary:    config.Canary{Topic: "__migrator_canary", Interval: 100 * time.Millisecond},
		Approve:   cluster.Phases(),
	}
	if m.Procedure = o.Procedure; o.DrillPhases != nil {
		m.Drill.Phases = o.DrillPhases
	}
	if o.Hooks {
		m.Hooks = simHooks()
	}
	if o.ByRack {
		m.Roll = config.Roll{Batch: "rack", First: "node"}
	}
	for i := range o.Brokers {
		id := int32(firstBroker + i)
		n := commonNode(id, "broker")
		n.Node = cluster.Node{ID: id, Role: cluster.Broker, Host: fmt.Sprintf("broker%d%s", id, o.Domain), Rack: fmt.Sprintf("rack%d", i%o.Racks+1)}
		m.Nodes = append(m.Nodes, n)
	}
	for i := range o.Controllers {
		id := int32(firstController + i)
		n := commonNode(id, "controller")
		n.Node = cluster.Node{ID: id, Role: cluster.Controller, Host: fmt.Sprintf("controller%d%s", i+1, o.Domain), Port: 9093}
		n.LogDirs = []string{"/data/meta"}
		n.Settings = []config.Setting{{Key: "log.dirs", Value: "/data/meta"}}
		n.Commands.Format = []string{"sim", "format", fmt.Sprint(id), "{cluster_id}", "{metadata_version}"}
		n.Commands.Enable = []string{"sim", "enable", fmt.Sprint(id)}
		m.Nodes = append(m.Nodes, n)
	}
	for i, n := range m.Nodes {
		if o.LogCommands {
			m.Nodes[i].Logs = config.Logs{Argv: []string{"sim", "logs", "-n", "0", fmt.Sprint(n.ID)}}
		}
		if o.NoLogs {
			m.Nodes[i].Logs = config.Logs{None: true}
		}
		if o.Manager == Systemd {
			m.Nodes[i].Commands = systemdCommands(n)
		}
		if slices.Contains(o.Manual, n.ID) {
			m.Nodes[i].Access = config.Access{Kind: config.Manual, Files: fmt.Sprintf("/srv/by-hand/%d", n.ID)}
		}
	}
	if o.From != "" {
		o.journey(&m)
	}
	return m
}

func commonNode(id int32, role string) config.Node {
	argv := func(verb string) []string { return []string{"sim", verb, fmt.Sprint(id)} }
	return config.Node{Access: config.Access{Kind: config.Local}, Properties: fmt.Sprintf("/etc/kafka/%s-%d.properties", role, id),
		Logs:     config.Logs{Files: []string{fmt.Sprintf("/var/log/kafka/%d.log", id)}},
		Commands: config.Commands{Start: argv("start"), Stop: argv("stop"), Running: argv("running"), Kill: argv("kill")}}
}

// firstFile is a broker's file before the migration.
func firstFile(n config.Node) []byte {
	return fmt.Appendf(nil, `broker.id=%d
broker.rack=%s
listeners=PLAINTEXT://%s:9092
log.dirs=/data/kafka
zookeeper.connect=%s
inter.broker.protocol.version=3.9
default.replication.factor=3
min.insync.replicas=2
`, n.ID, n.Rack, n.Host, zooKeeperAddress)
}

func systemdCommands(n config.Node) config.Commands {
	argv := func(words ...string) []string { return slices.Concat([]string{"systemctl"}, words, []string{"kafka"}) }
	commands := config.Commands{Start: argv("start"), Stop: argv("stop"), Running: argv("is-active", "--quiet"), Kill: argv("kill", "--signal=KILL")}
	if n.Role == cluster.Controller {
		commands.Format, commands.Enable, commands.Disable = n.Commands.Format, argv("enable"), argv("disable")
	}
	return commands
}
