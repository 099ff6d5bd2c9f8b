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

// Host is a node as it was found.
type Host struct {
	config.Node
	// Unread says why the machine, or some of it, could not be looked at.
	Unread  string
	Running bool
	File    *configgen.Document // nil: there is none
	// Folder is the one for the metadata log. Of a broker the log is read only if it is the newest or the longest.
	Folder quorum.Folder
	// Wiped is the log that Folder had, if it has replaced the cluster's history; Folder.Damage then says so.
	Wiped *kraftlog.Stored
	// Unreplayable is the log that Folder had, if a controller would crash on it; Folder.Damage then says why.
	Unreplayable *kraftlog.Stored
	// Cause is what the server log of a controller says about its failure, if it was read.
	Cause *facts.Cause
	// LogUnread says why its server log could not be read.
	LogUnread string
	Dirs      []string // all that need a meta.properties
	// Beside: a folder may be made next to Folder.
	Beside  bool
	FreeKiB *int64
}

// Combined says that a controller is a broker too.
func (m Host) Combined() bool {
	return m.Role == cluster.Controller && m.File != nil && slices.Contains(m.File.List("process.roles"), "broker")
}

// OnZooKeeper says that a broker follows no controller. Any metadata log of it is left from a migration that went back.
func (m Host) OnZooKeeper() bool {
	return m.File != nil && listener(m.File) == "" && len(m.File.List("zookeeper.connect")) > 0
}

// Folders are those of a node with this file as its machine names them, the metadata log's first.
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

// Survey is all that a plan is made from.
type Survey struct {
	Observation quorum.Observation
	Machines    []Host
	Floors      []Floor
	Seen        *Seen
	Forks       []Fork
}

// Machine finds a node; one that migrations.yaml does not have is unread.
func (s Survey) Machine(id int32) Host {
	for _, m := range s.Machines {
		if m.ID == id {
			return m
		}
	}
	return Host{Node: config.Node{Node: cluster.Node{ID: id, Role: cluster.Controller}}, Unread: "it is not in migrations.yaml"}
}

func (s Survey) with(role cluster.Role) []Host {
	return slices.DeleteFunc(slices.Clone(s.Machines), func(m Host) bool { return m.Role != role })
}

// Newest is the node whose log goes furthest, by epoch and then offset; of equals, a controller.
func (s Survey) Newest() (newest Host, found bool) {
	for _, m := range append(s.with(cluster.Controller), s.with(cluster.Broker)...) {
		if m.Folder.HasLog() && m.Folder.Position().Compare(newest.Folder.Position()) > 0 {
			newest, found = m, true
		}
	}
	return newest, found
}

// Voters are those that the newest log names or, in a static quorum, the file of the newest controller.
func (s Survey) Voters() ([]cluster.Node, error) {
	m, found := s.Newest()
	if !found {
		return nil, errors.New("no metadata log was found on any node: check access and paths in migrations.yaml" + s.unread())
	}
	// A broker's list may still have controllers that are long gone.
	if c, found := (Survey{Machines: s.with(cluster.Controller)}).Newest(); found && m.Folder.Log.Voters() == nil {
		m = c
	}
	return m.voters()
}

func (m Host) voters() ([]cluster.Node, error) {
	var nodes []cluster.Node
	for _, v := range m.Folder.Log.Voters() {
		n := cluster.Node{ID: v.ID, Role: cluster.Controller}
		for i, e := range v.Endpoints {
			if i == 0 || e.Name == listener(m.File) {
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
		if ran := m.Folder.Listed; len(ran) > 0 && !sameIDs(ran, cluster.IDs(nodes)) {
			return nil, fmt.Errorf("%s last ran with the voters %s, but controller.quorum.voters in %s has been edited since. Starting it with that list can delete every topic: restore the previous list", m.Name(), humanize.Numbers(ran), m.Properties)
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

// listener is the name of the one over which controllers reach each other.
func listener(file *configgen.Document) string {
	if file == nil {
		return ""
	}
	return strings.ToUpper(cmp.Or(file.List("controller.listener.names")...))
}

// Intact says that a controller still has the folder with which it voted in a log.
// One from before a recovery does not count: started, it would bring back an old history.
func (m Host) Intact(in *kraftlog.Stored) bool {
	return m.Folder.HasLog() && !recoveredSince(m.Folder.Log.Epoch, in.Epoch) && !slices.ContainsFunc(in.Voters(), func(v kraftlog.Voter) bool {
		return v.ID == m.ID && v.DirectoryID() != m.Folder.DirectoryID
	})
}

// Unfit says why a controller that was read is not Intact.
func (m Host) Unfit() string {
	if m.Folder.HasLog() {
		return "the metadata log in " + m.Folder.Dir + " is not the one that it last voted with"
	}
	return cmp.Or(m.Folder.Damage, "there is no metadata log in "+m.Folder.Dir)
}

// sign is what shows that a controller is not off; empty where nothing does.
func (s Survey) sign(id int32) string {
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
