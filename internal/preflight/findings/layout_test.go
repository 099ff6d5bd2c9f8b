package findings

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

// placed changes where nodes are: host by id.
func placed(s Survey, hosts map[int32]string) Survey {
	for i, n := range s.Migration.Nodes {
		if h, ok := hosts[n.ID]; ok {
			s.Migration.Nodes[i].Host = h
		}
	}
	return s
}

func everywhere(host string) map[int32]string {
	return map[int32]string{1: host, 2: host, 3: host, 3001: host, 3002: host, 3003: host}
}

func racks(s Survey, rack string, ids ...int32) Survey {
	for i, n := range s.Migration.Nodes {
		for _, id := range ids {
			if n.ID == id {
				s.Migration.Nodes[i].Rack = rack
			}
		}
	}
	return s
}

func TestListeners(t *testing.T) {
	judgeAll(t, []seen{
		{"plain", healthy(), "MIG341", Clear, ""},
		{"both keys", withFile(healthy(), 1, "inter.broker.listener.name=PLAINTEXT\nsecurity.inter.broker.protocol=PLAINTEXT\n"), "MIG341", Found, "both set"},
		{"a name that the map lacks", withFile(healthy(), 1, "listeners=INTERNAL://:9092\n"), "MIG341", Found, "INTERNAL"},
		{"advertised as 0.0.0.0", withFile(healthy(), 1, "advertised.listeners=PLAINTEXT://0.0.0.0:9092\n"), "MIG341", Found, "0.0.0.0"},
		{"two listeners on one port", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,SSL://b1:9092\n"), "MIG341", Found, "port 9092"},
		{"one port, IPv4 and IPv6", withFile(healthy(), 1, "listeners=PLAINTEXT://10.0.0.1:9092,SSL://[2001:db8::1]:9092\n"), "MIG341", Clear, ""},
		{"an inter-broker listener that is not advertised", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,SSL://:9093\nadvertised.listeners=SSL://b1:9093\n"), "MIG341", Found, "PLAINTEXT is not in advertised.listeners"},
		{"a word for a number", withFile(healthy(), 1, "num.io.threads=eight\n"), "MIG348", Found, `num.io.threads="eight"`},
		{"a comment behind a value", withFile(healthy(), 1, "auto.create.topics.enable=false # since 2019\n"), "MIG348", Found, "not true or false"},
		{"one broker on TLS (FR-045)", withFile(healthy(), 2, "listeners=SSL://:9092\nsecurity.inter.broker.protocol=SSL\n"), "MIG342", Found, "broker 2"},
		{"all on TLS", everyFile(healthy(), "listeners=SSL://:9092\nsecurity.inter.broker.protocol=SSL\n"), "MIG342", Clear, ""},
		{"a broker's CONTROLLER listener (FR-047)", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,controller://:29093\nlistener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n"), "MIG343", Found, "CONTROLLER"},
		{"9093 is the broker's TLS port (FR-026)", placed(withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,SSL://:9093\n"), map[int32]string{3001: "b1"}), "MIG344", Found, "port 9093"},
		{"the same port on another host", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,SSL://:9093\n"), "MIG344", Clear, ""},
		{"localhost among several machines", withFile(healthy(), 1, "advertised.listeners=PLAINTEXT://localhost:9092\n"), "MIG345", Found, "localhost"},
		{"localhost on one machine", placed(withFile(healthy(), 1, "advertised.listeners=PLAINTEXT://127.0.0.1:9092\n"), everywhere("127.0.0.1")), "MIG345", Clear, ""},
		{"a control plane (FR-047)", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,SSL://:29093\ncontrol.plane.listener.name=SSL\n"), "MIG346", Found, "SSL"},
		{"no control plane", healthy(), "MIG346", Clear, ""},
		{"a control plane in other letters", withFile(healthy(), 1, "listeners=PLAINTEXT://:9092,control://:9099\nlistener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROL:PLAINTEXT\ncontrol.plane.listener.name=CONTROL\n"), "MIG341", Clear, ""},
		{"a control plane that is no listener", withFile(healthy(), 1, "control.plane.listener.name=CONTROL\n"), "MIG341", Found, "CONTROL"},
		{"a controller of no file yet", leads(healthy(), "127.0.1.1"), "MIG347", Clear, ""},
		{"bound to its name by its file", leads(withFile(healthy(), 3001, "=listeners=CONTROLLER://c1:9093\n"), "127.0.1.1"), "MIG347", Found, "127.0.1.1"},
		{"bound to its name by migrations.yaml", leads(listens(healthy(), "CONTROLLER://c1:9093"), "127.0.1.1"), "MIG347", Found, "only on c1,"},
		{"a name that leads out", leads(withFile(healthy(), 3001, "=listeners=CONTROLLER://c1:9093\n"), "10.0.0.1"), "MIG347", Clear, ""},
		{"a name that nobody could ask for", withFile(healthy(), 3001, "=listeners=CONTROLLER://c1:9093\n"), "MIG347", Unknown, "getent"},
		{"a line that the plan writes anew", leads(withFile(healthy(), 3001, "=listeners=CONTROLLER://c1:9094\n"), "127.0.1.1"), "MIG347", Clear, ""},
		{"a file that migrations.yaml corrects", leads(listens(withFile(healthy(), 3001, "=listeners=CONTROLLER://c1:9093\n"), "CONTROLLER://:9093"), "127.0.1.1"), "MIG347", Clear, ""},
		{"an address written as such", listens(healthy(), "CONTROLLER://10.0.0.1:9093"), "MIG347", Clear, ""},
	})
}

func TestSessionsThatBecomeShorter(t *testing.T) {
	raised := func(ms string) Survey { return withFile(healthy(), 1, "zookeeper.session.timeout.ms="+ms+"\n") }
	given := raised("60000")
	for i := range given.Migration.Nodes {
		given.Migration.Nodes[i].Settings = []config.Setting{{Key: "broker.session.timeout.ms", Value: "60000"}}
	}
	judgeAll(t, []seen{
		{"a minute", raised("60000"), "MIG349", Found, `zookeeper.session.timeout.ms="60000": the controllers use broker.session.timeout.ms instead (default 9 s)`},
		{"a minute for the controllers too", given, "MIG349", Clear, ""},
		{"the default", raised("18000"), "MIG349", Clear, ""},
	})
}

func TestHowControllersAndFoldersAreSpread(t *testing.T) {
	shared := placed(healthy(), map[int32]string{3001: "b1"})
	for i, n := range shared.Migration.Nodes {
		if n.ID == 3001 {
			shared.Migration.Nodes[i].LogDirs = []string{"/d1/a/metadata"}
		}
	}
	unread := placed(healthy(), map[int32]string{3001: "b1"})
	unread.Snapshot.Meta[1] = facts.Fact[[]facts.MetaProperties]{}
	judgeAll(t, []seen{
		{"spread", healthy(), "MIG371", Clear, ""},
		{"two of three on one host (FR-090)", placed(healthy(), map[int32]string{3001: "h", 3002: "h"}), "MIG371", Found, "3001, 3002 of 3"},
		{"everything on one machine", placed(healthy(), everywhere("h")), "MIG371", Clear, ""},
		{"two of three in one rack (FR-091)", racks(healthy(), "a", 3001, 3002), "MIG372", Found, "rack a"},
		{"a cluster of one rack", racks(healthy(), "a", 1, 2, 3, 3001, 3002, 3003), "MIG372", Clear, ""},
		{"no racks on controllers", racks(healthy(), "", 3001, 3002, 3003), "MIG372", Clear, ""},
		{"the rack of the registration", healthy(), "MIG373", Clear, ""},
		{"another rack than registered", racks(healthy(), "x", 2), "MIG373", Found, "broker 2"},
		{"a controller in a broker's folder", shared, "MIG354", Found, "/d1/a/metadata"},
		{"folders not known", unread, "MIG354", Skipped, ""},
		{"folders apart", healthy(), "MIG354", Clear, ""},
		{"log.dir beside log.dirs (FR-009)", withFile(healthy(), 1, "log.dir=/old\n"), "MIG351", Found, "/old"},
		{"a folder twice (FR-009)", withFile(healthy(), 1, "log.dirs=/d1/a, /d1/b , /d1/a/\n"), "MIG352", Found, "/d1/a"},
		{"blanks around folders (FR-009)", withFile(healthy(), 1, "log.dirs=/d1/a, /d1/b \n"), "MIG352", Clear, ""},
		{"several folders (FR-009)", healthy(), "MIG353", Found, "2 log directories"},
		{"controlled shutdown off", withFile(healthy(), 1, "controlled.shutdown.enable=false\n"), "MIG359", Found, "broker 1"},
		{"controlled shutdown on", healthy(), "MIG359", Clear, ""},
	})
}

// leads has controller 3001's machine answer this for the name it listens on.
func leads(s Survey, address string) Survey {
	m := s.Machines[3001]
	m.Leads = known(address)
	s.Machines[3001] = m
	return s
}

// listens sets listeners in migrations.yaml, for controller 3001.
func listens(s Survey, text string) Survey {
	for i, n := range s.Migration.Nodes {
		if n.ID == 3001 {
			s.Migration.Nodes[i].Settings = append(n.Settings, config.Setting{Key: "listeners", Value: text})
		}
	}
	return s
}
