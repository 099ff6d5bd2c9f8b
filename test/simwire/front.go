// Package simwire puts a simulated cluster behind sockets of this machine, where
// real readers and clients find it: a ZooKeeper, brokers and controllers that
// speak their protocols. Each answer is made of the cluster's state at the time
// of the request.
package simwire

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/zkread/zkfake"
)

// Front is a cluster that is being served.
type Front struct {
	zooKeeper *zkfake.Server
	members   []string // of the ensemble, as host:port
	listeners map[int32]*listener
}

// Serve puts the cluster behind sockets of this machine. A node that does not
// run drops who connects.
func Serve(c *simcluster.Cluster) (*Front, error) {
	f := &Front{listeners: map[int32]*listener{}}
	brokers := &brokers{c: c, at: f.address}
	controllers := &controllers{c: c, log: metadataLog{at: f.address}}
	for _, n := range c.Migration().Nodes {
		answer := brokers.answer
		if n.Role == cluster.Controller {
			answer = controllers.answer
		}
		l, err := listen(c, n.ID, answer)
		if err != nil {
			f.Close()
			return nil, fmt.Errorf("serve node %d: %w", n.ID, err)
		}
		f.listeners[n.ID] = l
	}
	var err error
	if f.zooKeeper, f.members, err = serveTree(c, f.address); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// address is where a node listens.
func (f *Front) address(id int32) (host string, port int) {
	a := f.listeners[id].Addr().(*net.TCPAddr)
	return a.IP.String(), a.Port
}

// Describe fills in the addresses of a migration.
func (f *Front) Describe(m *config.Migration) {
	m.ZooKeeper.Connect = strings.Join(f.members, ",")
	m.Kafka.Bootstrap = nil
	for i := range m.Nodes {
		n := &m.Nodes[i]
		host, port := f.address(n.ID)
		n.Host, n.Port = host, port
		if n.Role == cluster.Broker && len(m.Kafka.Bootstrap) < 3 {
			m.Kafka.Bootstrap = append(m.Kafka.Bootstrap, net.JoinHostPort(host, strconv.Itoa(port)))
		}
	}
}

// Asked counts the requests so far, of the ZooKeeper servers together and of each node.
func (f *Front) Asked() (zooKeeper int, nodes map[int32]int) {
	nodes = map[int32]int{}
	for id, l := range f.listeners {
		nodes[id] = int(l.asked.Load())
	}
	return f.zooKeeper.Requests(), nodes
}

// Close ends all of it.
func (f *Front) Close() {
	if f.zooKeeper != nil {
		f.zooKeeper.Close()
	}
	for _, l := range f.listeners {
		l.close()
	}
}
