package config

import (
	"net"
	"strconv"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/zkread/zkconnect"
)

// Retire configures how an upgrade decommissions ZooKeeper.
type Retire struct {
	Quiet time.Duration // how long ZooKeeper must have had no sessions from other clients
	// Servers lists the servers of zookeeper.connect in order, with host, port, access and stop
	// command. If it is empty, an operator stops them.
	Servers []Node
}

type rawRetire struct {
	Quiet  text       `yaml:"quiet"`
	Access *rawAccess `yaml:"access"`
	Stop   texts      `yaml:"stop"`
}

func (c *checker) retire(at string, raw rawRetire, m *Migration) {
	r := &m.ZooKeeper.Retire
	c.positive(at+".quiet", raw.Quiet, &r.Quiet)
	ensemble, err := zkconnect.Parse(m.ZooKeeper.Connect)
	if !raw.Stop.set || err != nil {
		return
	}
	for i, address := range ensemble.Servers {
		host, port, _ := net.SplitHostPort(address) // Parse returns valid host:port pairs
		// The controller role makes the {port} placeholder available.
		n := Node{Node: cluster.Node{ID: int32(i + 1), Role: cluster.Controller, Host: host}}
		n.Port, _ = strconv.Atoi(port)
		c.access(source{c: c, nodeAt: at, defaultsAt: at, own: rawSettings{Access: raw.Access}}, &n)
		n.Commands.Stop = c.argv(at+".stop", raw.Stop, filler{c: c, node: &n, nodeAt: at})
		if !n.Access.IsManual() {
			r.Servers = append(r.Servers, n)
		}
	}
}

// Address returns host:port for a node that has a port.
func (n Node) Address() string { return net.JoinHostPort(n.Host, strconv.Itoa(n.Port)) }
