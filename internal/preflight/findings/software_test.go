package findings

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// travelling is a healthy cluster of Kafka 3.6.2, with two folders a broker, on its way to 4.1.1.
func travelling(route string, change func(*Survey)) Survey {
	s := withZnodes(map[string]*string{"/config/topics/orders": settings(`"segment.bytes":"10000","message.format.version":"0.10.2"`)})
	s.Migration.Kafka.Version, s.Migration.Route = "3.6.2", route
	for i, n := range s.Migration.Nodes {
		for _, version := range []string{"3.9.2", "4.1.1"} {
			s.Migration.Nodes[i].Software = append(s.Migration.Nodes[i].Software, config.Software{Version: version, Install: []string{"ln", "-sfn", "/opt/" + version, "/opt/kafka"}})
		}
		if n.Role == cluster.Broker {
			s = runsWith(without(s, n.ID, protocolVersion), n.ID)
		}
	}
	if change != nil {
		change(&s)
	}
	return s
}

func TestFindingsOfAJourney(t *testing.T) {
	with := func(change func(*Survey)) Survey { return travelling(config.Documented, change) }
	told := func(f facts.Fact[facts.Present]) Survey {
		return with(func(s *Survey) {
			s.Machines[2] = Machine{Software: []facts.Fact[facts.Present]{known(facts.Present{Asked: true}), f}}
		})
	}
	file := func(text string) Survey { return with(func(s *Survey) { *s = withFile(*s, 1, text) }) }
	zooKeeper := func(version string) Survey {
		return with(func(s *Survey) { s.Snapshot.Ensemble = known([]facts.ZKMember{{Address: "zk1", Version: version}}) })
	}
	judgeAll(t, []seen{
		{"an old release is upgraded", with(nil), "MIG276", Clear, ""},
		{"two folders after the protocol is raised", with(nil), "MIG273", Clear, ""},
		{"two folders by express", travelling(config.Express, nil), "MIG273", Found, "route: documented"},
		{"upgraded by hand, at an unwritten protocol", with(func(s *Survey) { s.Releases = map[int32]facts.Fact[string]{1: known("3.9")} }), "MIG275", Found, "its properties file does not set one"},
		{"not there", told(known(facts.Present{Asked: true, Missing: "exits 1"})), "MIG441", Found, "broker 2 Seen:Kafka 4.1.1"},
		{"no answer", told(facts.Fact[facts.Present]{}), "MIG441", Unknown, "4.1.1"},
		{"nothing to ask", told(known(facts.Present{})), "MIG442", Found, "present:"},
		{"a machine each", with(nil), "MIG443", Clear, ""},
		{"one link for two", with(func(s *Survey) { s.Migration.Nodes[3].Host = "b1" }), "MIG443", Found, "broker 1, controller 3001"},
		{"a topic's format", with(nil), "MIG444", Found, "/config/topics/orders Seen:message.format.version=0.10.2 is an old format"},
		{"a broker's", file("log.message.format.version=2.8\n"), "MIG444", Found, "broker 1 Seen:log.message.format.version=2.8"},
		{"small segments", with(nil), "MIG445", Found, "segment.bytes is rejected"},
		{"a key with successors", file("log.message.timestamp.difference.max.ms=5\n"), "MIG445", Found, "set log.message.timestamp.before.max.ms"},
		{"ZooKeeper 3.4", zooKeeper("3.4.14"), "MIG446", Found, "3.4.14"},
		{"ZooKeeper 3.6", zooKeeper("3.6.3"), "MIG446", Clear, ""},
		{"data behind the link", file("log.dirs=/opt/kafka/data\n"), "MIG447", Found, "/opt/kafka/data"},
		{"data beside it", file("log.dirs=/opt/kafka-data\n"), "MIG447", Clear, ""},
	})
}
