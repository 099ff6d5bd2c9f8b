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

// machine is a node's folder.
type machine struct {
	id   int32
	role cluster.Role
	dir  string
}

func (m machine) properties() string { return filepath.Join(m.dir, "server.properties") }
func (m machine) data() string       { return filepath.Join(m.dir, "data") }
func (m machine) log() string        { return filepath.Join(m.dir, "server.log") }
func (m machine) pid() string        { return filepath.Join(m.dir, "pid") } // exists while the node runs
func (m machine) life() string       { return filepath.Join(m.dir, "life") }
func (m machine) enabled() string    { return filepath.Join(m.dir, "enabled") }

// lay makes the folders. A broker has served for long; a controller is nothing yet.
func (m machine) lay(clusterID string) error {
	if m.role == cluster.Controller {
		return errors.Join(os.MkdirAll(m.dir, 0o750), os.WriteFile(m.log(), nil, 0o640), m.makeLife())
	}
	return errors.Join(os.MkdirAll(m.data(), 0o750), os.WriteFile(m.log(), nil, 0o640), m.makeLife(),
		os.WriteFile(filepath.Join(m.data(), metaFile), fmt.Appendf(nil, "version=0\nbroker.id=%d\ncluster.id=%s\n", m.id, clusterID), 0o640))
}

func (m machine) describe(n *config.Node, script string) {
	id := strconv.Itoa(int(m.id))
	order := func(verb string, more ...string) []string { return append([]string{"sh", script, verb, id}, more...) }
	n.Access = config.Access{Kind: config.Local}
	n.Properties, n.Logs = m.properties(), config.Logs{Files: []string{m.log()}}
	n.Commands = config.Commands{Start: order("start"), Stop: order("stop"), Kill: order("kill"), Running: []string{"test", "-e", m.pid()}}
	if m.role == cluster.Broker {
		return
	}
	n.LogDirs, n.Settings = []string{m.data()}, []config.Setting{{Key: "log.dirs", Value: m.data()}}
	n.Commands.Format = order("format", "{cluster_id}", "{metadata_version}")
	n.Commands.Enable, n.Commands.Disable = []string{"touch", m.enabled()}, []string{"rm", "-f", m.enabled()}
}

// original is a broker's file before the migration.
func (m machine) original(n config.Node, zooKeeper string) []byte {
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

// formatted says that the folder of a controller is.
func (m machine) formatted() bool {
	_, err := os.Stat(filepath.Join(m.data(), metaFile))
	return err == nil
}

// file is the properties file as a process finds it; nil for none.
func (m machine) file() ([]byte, error) {
	file, err := os.ReadFile(m.properties())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return file, err
}

// folders are those that the file names, and how many of them are formatted.
func (m machine) folders(file []byte) (dirs []string, formatted int, err error) {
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
