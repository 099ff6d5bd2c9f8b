package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// Host is the state of a node as read from its host.
type Host struct {
	config.Node
	// Unread is the reason why the host could not be fully inspected.
	Unread  string
	Running bool
	File    *configgen.Document // nil if the properties file does not exist
	// Folder is the metadata directory. A broker's log is loaded only if it is the newest or the
	// longest.
	Folder quorum.Folder
	// Wiped is the log removed from Folder because it replaced the cluster's history. Folder.Damage
	// then gives the reason.
	Wiped *kraftlog.Stored
	// Unreplayable is the log removed from Folder because a controller would crash on it.
	// Folder.Damage then gives the reason.
	Unreplayable *kraftlog.Stored
	// Cause is the failure reason from the controller's server log, if that log was read.
	Cause *facts.Cause
	// LogUnread is the reason why the server log could not be read.
	LogUnread string
	Dirs      []string // all directories that need a meta.properties
	// Beside is set if a backup directory can be created next to Folder.
	Beside  bool
	FreeKiB *int64
}

// Combined reports whether a controller is also a broker.
func (m Host) Combined() bool {
	return m.Role == cluster.Controller && m.File != nil && slices.Contains(m.File.List("process.roles"), "broker")
}

// OnZooKeeper reports whether a broker is in plain ZooKeeper mode. Any metadata log that it has is
// left over from a reverted migration.
func (m Host) OnZooKeeper() bool {
	return m.File != nil && controllerListener(m.File) == "" && len(m.File.List("zookeeper.connect")) > 0
}

// Folders returns a node's log directories as paths on its host, metadata directory first.
func Folders(n config.Node, file *configgen.Document) ([]string, error) {
	if file == nil {
		return n.LogDirs, nil
	}
	dirs, err := configgen.LogDirs(file.Bytes())
	if len(n.LogDirs) > 0 && (err != nil || n.Contained()) {
		dirs, err = slices.Clone(n.LogDirs), nil
	}
	if i := slices.Index(dirs, strings.Join(file.List("metadata.log.dir"), ",")); i > 0 {
		dirs[0], dirs[i] = dirs[i], dirs[0]
	}
	if err == nil && (len(dirs) == 0 || slices.ContainsFunc(dirs, func(dir string) bool { return !path.IsAbs(dir) })) {
		return nil, fmt.Errorf("the log directories in %s are not absolute paths", n.Properties)
	}
	return dirs, err
}

// Floor is evidence that every record before an offset was committed.
type Floor struct {
	End    int64
	Source string
}

// Survey contains the cluster state from which a plan is built.
type Survey struct {
	Observation quorum.Observation
	Machines    []Host
	Floors      []Floor
	Seen        *Seen
	Forks       []Fork
}

// Machine returns the host of a node. Unread is set if the node is not in migrations.yaml.
func (s Survey) Machine(id int32) Host {
	for _, m := range s.Machines {
		if m.ID == id {
			return m
		}
	}
	return Host{Node: config.Node{Node: cluster.Node{ID: id, Role: cluster.Controller}}, Unread: "it is not in migrations.yaml"}
}

func (s Survey) hostsWithRole(role cluster.Role) []Host {
	return slices.DeleteFunc(slices.Clone(s.Machines), func(m Host) bool { return m.Role != role })
}

// Newest returns the node with the most recent log, by epoch and then offset. A controller wins a
// tie.
func (s Survey) Newest() (newest Host, found bool) {
	for _, m := range append(s.hostsWithRole(cluster.Controller), s.hostsWithRole(cluster.Broker)...) {
		if m.Folder.HasLog() && m.Folder.Position().Compare(newest.Folder.Position()) > 0 {
			newest, found = m, true
		}
	}
	return newest, found
}

// Voters returns the voters in the newest log. For a static quorum, it reads them from the
// properties file of the controller with the newest log.
func (s Survey) Voters() ([]cluster.Node, error) {
	m, found := s.Newest()
	if !found {
		return nil, errors.New("no metadata log was found on any node: check access and paths in migrations.yaml" + s.describeUnreadable())
	}
	// A broker's list may still contain controllers that were removed long ago.
	if c, found := (Survey{Machines: s.hostsWithRole(cluster.Controller)}).Newest(); found && m.Folder.Log.Voters() == nil {
		m = c
	}
	return m.voters()
}

func (m Host) voters() ([]cluster.Node, error) {
	var nodes []cluster.Node
	for _, v := range m.Folder.Log.Voters() {
		n := cluster.Node{ID: v.ID, Role: cluster.Controller}
		for i, e := range v.Endpoints {
			if i == 0 || e.Name == controllerListener(m.File) {
				n.Host, n.Port = sanitize.Line(e.Host), int(e.Port)
			}
		}
		nodes = append(nodes, n)
	}
	if len(nodes) == 0 && m.File != nil {
		var err error
		if nodes, err = configgen.StaticVoters(m.File); err != nil {
			return nil, fmt.Errorf("%s of %s: %w", m.Properties, m.Name(), err)
		}
		if lastVoters := m.Folder.Listed; len(lastVoters) > 0 && !sameIDs(lastVoters, cluster.IDs(nodes)) {
			return nil, fmt.Errorf("%s last ran with the voters %s, but controller.quorum.voters in %s has been edited since. Starting it with that list can delete every topic: restore the previous list", m.Name(), humanize.Numbers(lastVoters), m.Properties)
		}
	}
	if len(nodes) == 0 {
		return nil, fmt.Errorf("neither the metadata log of %s nor its file %s lists any voter", m.Name(), m.Properties)
	}
	return nodes, nil
}

func sameIDs(a, b []int32) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// controllerListener returns the name of the listener that controllers use to reach each other.
func controllerListener(file *configgen.Document) string {
	if file == nil {
		return ""
	}
	return strings.ToUpper(cmp.Or(file.List("controller.listener.names")...))
}

// Intact reports whether a controller still has the metadata directory with which it voted in the
// given history. A directory from before a recovery does not count, because starting it would
// restore a stale history.
func (m Host) Intact(history *kraftlog.Stored) bool {
	return m.Folder.HasLog() && !recoveredSince(m.Folder.Log.Epoch, history.Epoch) && !slices.ContainsFunc(history.Voters(), func(v kraftlog.Voter) bool {
		return v.ID == m.ID && v.DirectoryID() != m.Folder.DirectoryID
	})
}

// Unfit returns the reason why an inspected controller is not Intact.
func (m Host) Unfit() string {
	if m.Folder.HasLog() {
		return "the metadata log in " + m.Folder.Dir + " is not the one that it last voted with"
	}
	return cmp.Or(m.Folder.Damage, "there is no metadata log in "+m.Folder.Dir)
}

// runningEvidence returns evidence that a controller is running, or "" if there is none.
func (s Survey) runningEvidence(id int32) string {
	for _, c := range s.Observation.Controllers {
		if c.ID == id && !c.Reach.Gone() {
			return "its port " + c.Address + " answers"
		}
	}
	if s.Machine(id).Running {
		return "its process is running"
	}
	return ""
}
