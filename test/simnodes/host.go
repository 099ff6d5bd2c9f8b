package simnodes

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// host is the directory that represents a node's host.
type host struct {
	id   int32
	role cluster.Role
	dir  string
}

func (m host) properties() string    { return filepath.Join(m.dir, "server.properties") }
func (m host) data() string          { return filepath.Join(m.dir, "data") }
func (m host) log() string           { return filepath.Join(m.dir, "server.log") }
func (m host) pid() string           { return filepath.Join(m.dir, "pid") } // exists while the node runs
func (m host) keepalivePipe() string { return filepath.Join(m.dir, "life") }
func (m host) enabled() string       { return filepath.Join(m.dir, "enabled") }

// createDirs creates the host's directories. A broker gets a formatted log directory, and a
// controller gets none.
func (m host) createDirs(clusterID string) error {
	if m.role == cluster.Controller {
		return errors.Join(os.MkdirAll(m.dir, 0o750), os.WriteFile(m.log(), nil, 0o640), m.createKeepalivePipe())
	}
	return errors.Join(os.MkdirAll(m.data(), 0o750), os.WriteFile(filepath.Join(m.data(), ".lock"), nil, 0o640),
		os.WriteFile(m.log(), nil, 0o640), m.createKeepalivePipe(),
		os.WriteFile(filepath.Join(m.data(), metaFile), fmt.Appendf(nil, "version=0\nbroker.id=%d\ncluster.id=%s\n", m.id, clusterID), 0o640))
}

func (m host) describe(n *config.Node, script string) {
	id := strconv.Itoa(int(m.id))
	command := func(verb string, more ...string) []string { return append([]string{"sh", script, verb, id}, more...) }
	n.Access = config.Access{Kind: config.Local}
	n.Properties, n.Logs = m.properties(), config.Logs{Files: []string{m.log()}}
	n.Commands = config.Commands{Start: command("start"), Stop: command("stop"), Kill: command("kill"), Running: []string{"test", "-e", m.pid()}}
	if m.role == cluster.Broker {
		return
	}
	n.LogDirs, n.Settings = []string{m.data()}, []config.Setting{{Key: "log.dirs", Value: m.data()}}
	n.Commands.Format = command("format", "{cluster_id}", "{metadata_version}")
	n.Commands.Enable, n.Commands.Disable = []string{"touch", m.enabled()}, []string{"rm", "-f", m.enabled()}
}

// originalProperties returns a broker's properties file from before the migration.
func (m host) originalProperties(n config.Node, zooKeeper string) []byte {
	port := n.Port
	if port == 0 {
		port = 9092
	}
	return fmt.Appendf(nil, `broker.id=%d
broker.rack=%s
listeners=PLAINTEXT://%s
log.dirs=%s
zookeeper.connect=%s
inter.broker.protocol.version=3.9
default.replication.factor=3
min.insync.replicas=2
`, n.ID, n.Rack, net.JoinHostPort(n.Host, strconv.Itoa(port)), m.data(), zooKeeper)
}

const (
	metaFile  = "meta.properties"
	cleanFile = ".kafka_cleanshutdown"
)

// isFormatted reports whether the log directory contains meta.properties.
func (m host) isFormatted() bool {
	_, err := os.Stat(filepath.Join(m.data(), metaFile))
	return err == nil
}

// readProperties returns the properties file, or nil if it does not exist.
func (m host) readProperties() ([]byte, error) {
	file, err := os.ReadFile(m.properties())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return file, err
}

// logDirs returns the log directories in the file and how many of them are formatted.
func (m host) logDirs(file []byte) (dirs []string, formatted int, err error) {
	if file == nil {
		return nil, 0, nil
	}
	dirs, err = configgen.LogDirs(file)
	if err != nil {
		return nil, 0, err
	}
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, metaFile)); err == nil {
			formatted++
		}
	}
	return dirs, formatted, nil
}
