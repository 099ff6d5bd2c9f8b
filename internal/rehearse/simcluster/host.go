package simcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster/simlog"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

const writeTime = 50 * time.Millisecond

// host is a node's host as one service reaches it. This file has its file system.
type host struct {
	l  *Life
	id int32
}

// Host returns the connection to a Kafka node or a ZooKeeper server.
func (l *Life) Host(n config.Node) (remote.Node, error) {
	if n.Role == "" {
		return zooKeeperHost{l: l, member: int(n.ID) - 1}, nil
	}
	if n.Access.IsManual() {
		return manualHost{host{l, n.ID}}, nil
	}
	return host{l, n.ID}, nil
}

// manualHost offers only up-to-date copies of the files.
type manualHost struct{ remote.Node }

func (manualHost) Run(_ context.Context, argv []string) (remote.Result, error) {
	return remote.Result{}, &remote.NotStartedError{Argv: argv, Err: remote.ErrByHand}
}

func (h host) send(ctx context.Context, r request, serve func(*node) error) error {
	r.host = h.id
	return h.l.send(ctx, r, func() error { return serve(h.l.c.nodes[h.id]) })
}

func (n *node) dataDir() string {
	if n.broker() {
		return "/data/kafka"
	}
	return "/data/meta"
}

// fileAt returns a file's content, or fs.ErrNotExist.
func (c *Cluster) fileAt(n *node, name string) ([]byte, error) {
	for _, f := range n.kept {
		if name == remote.BackupPath(n.Properties, f.sha) {
			return f.data, nil
		}
	}
	dir, file := path.Dir(name), path.Base(name)
	switch {
	case name == n.Properties && n.file != nil:
		return n.file.data, nil
	case strings.HasPrefix(name, n.dataDir()) && n.diskError() != nil:
		return nil, n.diskError()
	case file == "meta.properties" && dir == n.dataDir() && n.meta != nil:
		return n.meta.encode(), nil
	case file == ".kafka_cleanshutdown" && dir == n.dataDir() && n.meta != nil && n.broker() && n.proc == nil && n.clean:
		return nil, nil
	}
	if data, ok := c.metadataLogIn(n, dir)[file]; ok {
		return data, nil
	}
	return nil, fs.ErrNotExist
}

func (m *meta) encode() []byte {
	if m.version == 0 {
		return fmt.Appendf(nil, "version=0\nbroker.id=%d\ncluster.id=%s\n", m.nodeID, m.clusterID)
	}
	return fmt.Appendf(nil, "version=1\nnode.id=%d\ncluster.id=%s\ndirectory.id=%s\n", m.nodeID, m.clusterID, m.directoryID)
}

// metadataLogIn returns the files of a controller's metadata log. Only the newest archive has one.
func (c *Cluster) metadataLogIn(n *node, dir string) map[string][]byte {
	parent, isLog := strings.CutSuffix(dir, "/"+kraftlog.Folder)
	current := n.meta != nil && parent == n.dataDir()
	archived := len(n.aside) > 0 && parent == n.aside[len(n.aside)-1]
	if !isLog || n.broker() || !current && !archived {
		return nil
	}
	image := c.finalImage()
	if image == nil {
		return nil
	}
	if c.encodedLog.files == nil || c.encodedLog.Position != (kraftlog.Position{Epoch: image.Epoch, End: image.Offset}) {
		c.encodedLog = encodedLog{kraftlog.Position{Epoch: image.Epoch, End: image.Offset}, simlog.Files(*image)}
	}
	return c.encodedLog.files
}

// encodedLog caches the files of the metadata log.
type encodedLog struct {
	kraftlog.Position
	files map[string][]byte
}

func (h host) ReadFile(ctx context.Context, name string) (data []byte, err error) {
	err = h.send(ctx, request{name: "read-" + path.Base(name)}, func(n *node) (err error) {
		data, err = h.l.c.fileAt(n, name)
		return err
	})
	return data, err
}

func (h host) Stat(ctx context.Context, name string) (info remote.Info, err error) {
	err = h.send(ctx, request{name: "stat"}, func(n *node) error {
		data, err := h.l.c.fileAt(n, name)
		info = remote.Info{Exists: err == nil, Size: int64(len(data))}
		switch {
		case !errors.Is(err, fs.ErrNotExist):
			return err
		case name == n.dataDir():
			info.Exists, info.Dir = n.meta != nil, n.meta != nil
		case slices.Contains(n.Logs.Files, name) && len(n.lines) > 0:
			info.Exists, info.ModTime = true, n.lines[len(n.lines)-1].at
		case n.meta != nil && path.Dir(name) == n.dataDir() && !n.broker():
			info.Exists = path.Base(name) == kraftlog.Folder
		}
		return nil
	})
	return info, err
}

func (h host) WriteFile(ctx context.Context, name string, data []byte, o remote.WriteOptions) error {
	if o.Trial {
		return h.send(ctx, request{name: "try-" + path.Base(name)}, func(*node) error { return nil })
	}
	if err := cmp.Or(sleep.For(ctx, writeTime), o.Confirmed(ctx)); err != nil {
		return err
	}
	return h.send(ctx, request{name: "write-" + path.Base(name), changes: true}, func(n *node) error {
		c, found := h.l.c, ""
		if old, err := c.fileAt(n, name); err == nil {
			found = sum(old)
		}
		switch t := callOf(ctx).Task; {
		case found != o.Expect.SHA256:
			return &remote.ChangedError{Path: name, Want: o.Expect.SHA256, Got: found}
		case name == n.Properties:
			if t.Step.Kind == plan.FlagBack {
				c.noteEffect(t, nil)
			}
			if t.Action.Kind == plan.Write && found != t.Nodes[n.ID].Replaces(t.Action) {
				c.rules.disaster(t.Action.ID + " overwrites an edit that its plan does not include")
			}
			n.keepCopy()
			if n.rootOwnsFile = n.rootOwnsFile || n.file == nil; o.Like != "" {
				n.rootOwnsFile = false
			}
			n.file = newContent(data, n.Role)
			return nil
		case o.Like == n.Properties: // the saved permissions
			return nil
		case path.Base(name) == "meta.properties":
			return c.writeMeta(n, data)
		default:
			return fs.ErrNotExist
		}
	})
}

func (c *Cluster) writeMeta(n *node, data []byte) error {
	parsed, err := noderead.ParseMeta(n.dataDir(), data)
	if err != nil || parsed.ClusterID == nil || parsed.NodeID == nil {
		return fmt.Errorf("Kafka would reject this meta.properties: %q", data)
	}
	for _, topic := range c.topics {
		inSync := func(p *partition) bool { return len(p.replicas) > 1 && slices.Contains(p.isr, n.ID) }
		if n.meta == nil && slices.ContainsFunc(topic.partitions, inSync) {
			c.rules.disaster(fmt.Sprintf("the empty broker %d can become a leader of %s", n.ID, topic.name))
		}
	}
	n.meta, n.removed = &meta{version: parsed.Version, clusterID: *parsed.ClusterID, nodeID: *parsed.NodeID}, false
	return nil
}

// Tail counts log entries instead of bytes.
func (h host) Tail(ctx context.Context, name string, from remote.Cursor) (out remote.Tailed, err error) {
	err = h.send(ctx, request{name: "tail"}, func(n *node) error {
		out.Next.Offset, out.Missing = int64(len(n.lines)), !slices.Contains(n.Logs.Files, name)
		if !from.FromEnd && !out.Missing {
			out.Data = n.logFrom(int(from.Offset))
		}
		return nil
	})
	return out, err
}

func (n *node) logFrom(entry int) (text []byte) {
	for _, ln := range n.lines[min(entry, len(n.lines)):] {
		for _, message := range ln.render(n) {
			text = append(ln.at.UTC().AppendFormat(text, "[2006-01-02 15:04:05,000] "), message+"\n"...)
		}
	}
	return text
}

func (h host) List(ctx context.Context, dir string) (names []string, err error) {
	err = h.send(ctx, request{name: "list"}, func(n *node) error {
		if names = slices.Sorted(maps.Keys(h.l.c.metadataLogIn(n, dir))); names == nil {
			return fs.ErrNotExist
		}
		return nil
	})
	return names, err
}

func (h host) ReadAt(ctx context.Context, name string, offset, size int64) ([]byte, error) {
	data, err := h.ReadFile(ctx, name)
	data = data[min(offset, int64(len(data))):]
	return data[:min(size, int64(len(data)))], err
}

func (h host) ReadInto(ctx context.Context, name string, offset int64, b []byte) (int, error) {
	data, err := h.ReadAt(ctx, name, offset, int64(len(b)))
	return copy(b, data), err
}

// Put is used only by quorum plans, which the simulator does not model.
func (host) Put(context.Context, string, []byte) error { return errors.ErrUnsupported }

// finalImage is the content of the metadata log, also after its directories were archived.
func (c *Cluster) finalImage() *kraftlog.Image {
	if !slices.ContainsFunc(c.controllers(), func(n *node) bool { return n.meta != nil }) {
		return c.archived
	}
	if !c.quorum.hasState {
		return nil
	}
	return new(c.image())
}

// moveAside is `mv -T`, which does not replace a directory that has content.
func (c *Cluster) moveAside(n *node, argv []string) error {
	if n.meta == nil {
		return nil
	}
	to := argv[len(argv)-1]
	if slices.Contains(n.aside, to) {
		return fmt.Errorf("mv: cannot overwrite '%s': Directory not empty", to)
	}
	if n.proc != nil && n.Role == cluster.Controller && !n.Access.IsManual() {
		c.rules.disaster(fmt.Sprintf("the metadata log of controller %d is moved while it runs", n.ID))
	}
	c.forget(n)
	n.aside[len(n.aside)-1] = to
	return nil
}

// forget removes a node's log directory, and with the last controller's the quorum.
func (c *Cluster) forget(n *node) {
	if n.meta == nil {
		return
	}
	c.archived = c.finalImage()
	n.aside = append(n.aside, "")
	n.meta, n.logEnd, n.lastFetch = nil, 0, time.Time{}
	if slices.ContainsFunc(c.controllers(), func(other *node) bool { return other.meta != nil }) {
		return
	}
	c.quorum, c.driver = newQuorum(), migrating{fails: c.driver.fails}
	for _, b := range c.brokers() {
		b.logEnd, b.lastFetch = 0, time.Time{}
	}
}
