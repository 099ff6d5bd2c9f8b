package simcluster

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"
)

// session is the server's side of the executor's ZooKeeper session. It has no ACLs and no watches.
type session struct{ l *Life }

// send translates a request's fate into the errors of the ZooKeeper client.
func (s session) send(name string, ofKafka, changes bool, serve func(context.Context) error) (answer error) {
	ctx := context.Background()
	if ofKafka {
		ctx = s.l.znodeWriter()
	}
	err := s.l.send(ctx, request{name: "zk-" + name, changes: changes && ofKafka, timeout: LockSession * 2 / 3}, func() error {
		if !s.l.c.zk.writable() {
			return errNoZooKeeper
		}
		answer = serve(ctx)
		return nil
	})
	switch {
	case errors.Is(err, errDenied):
		return zk.ErrNoAuth
	case err != nil:
		return zk.ErrConnectionClosed
	default:
		return answer
	}
}

func (s session) read(name string) (n znode, stat *zk.Stat, err error) {
	err = s.send("get-"+znodeKind(name), isKafkaState(name), false, func(context.Context) error {
		var exists bool
		if n, exists = s.l.c.znodeAt(name); !exists {
			return zk.ErrNoNode
		}
		return nil
	})
	return n, n.stat(), err
}

func (n znode) stat() *zk.Stat {
	return &zk.Stat{Version: n.version, NumChildren: int32(n.children), EphemeralOwner: n.session, Ctime: n.created.UnixMilli()}
}

// change is one operation of a transaction.
type change struct {
	path    string
	creates bool
	version int32  // that the znode must have; -1: any
	next    *znode // nil deletes the znode
	checks  bool   // it changes nothing
}

func (s session) changeOf(op any) change {
	switch op := op.(type) {
	case *zk.CreateRequest:
		c := change{path: op.Path, creates: true, next: &znode{data: op.Data}}
		if op.Flags&zk.FlagEphemeral != 0 {
			c.next.owner = s.l
		}
		return c
	case *zk.SetDataRequest:
		return change{path: op.Path, version: op.Version, next: &znode{data: op.Data}}
	case *zk.DeleteRequest:
		return change{path: op.Path, version: op.Version}
	default:
		check := op.(*zk.CheckVersionRequest)
		return change{path: check.Path, version: check.Version, checks: true}
	}
}

// transact applies all operations or none, and returns the state of the last znode.
func (s session) transact(ops ...any) (stat *zk.Stat, err error) {
	changes := make([]change, len(ops))
	for i, op := range ops {
		changes[i] = s.changeOf(op)
	}
	last := changes[len(ops)-1].path
	err = s.send("write-"+znodeKind(last), isKafkaState(last), true, func(ctx context.Context) error {
		if err := s.validate(changes); err != nil {
			return err
		}
		for _, c := range changes {
			if c.next != nil {
				s.l.c.putZnode(c.path, *c.next)
				stat = c.next.stat()
			} else if !c.checks {
				s.l.deleteZnode(callOf(ctx).Task, c.path)
			}
		}
		return nil
	})
	return stat, err
}

// validate checks the conditions in order, and completes the znodes that the changes write.
func (s session) validate(changes []change) error {
	pending := map[string]*znode{}
	for _, c := range changes {
		old, changed := pending[c.path]
		if now, exists := s.l.c.znodeAt(c.path); exists && !changed {
			old = &now
		}
		switch {
		case c.creates && old != nil:
			return zk.ErrNodeExists
		case c.creates && c.next.owner != nil:
			c.next.session, c.next.created = s.l.sessionID(), s.l.c.now
		case c.creates:
		case old == nil:
			return zk.ErrNoNode
		case c.version >= 0 && c.version != old.version:
			return zk.ErrBadVersion
		case c.checks:
			continue
		case c.next != nil:
			*c.next = znode{data: c.next.data, version: old.version + 1, owner: old.owner, session: old.session, created: old.created}
		}
		if path.Dir(c.path) != tokenChangesZnode { // those are sequential
			pending[c.path] = c.next
		}
	}
	return nil
}

// isKafkaState is false for the lock, the marker and the notifications, which the service maintains outside a plan.
func isKafkaState(name string) bool {
	unplanned := []string{"/migrator", noticesZnode, tokenChangesZnode, "/admin"}
	return !slices.ContainsFunc(unplanned, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// znodeKind names a znode in a trace, without the numbers that differ between runs.
func znodeKind(name string) string { return strings.TrimRight(path.Base(name), "_0123456789") }

func (s session) Create(name string, data []byte, flags int32, _ []zk.ACL) (string, error) {
	_, err := s.transact(&zk.CreateRequest{Path: name, Data: data, Flags: flags})
	return name, err
}

func (s session) Set(name string, data []byte, version int32) (*zk.Stat, error) {
	return s.transact(&zk.SetDataRequest{Path: name, Data: data, Version: version})
}

func (s session) Delete(name string, version int32) error {
	_, err := s.transact(&zk.DeleteRequest{Path: name, Version: version})
	return err
}

func (s session) Multi(ops ...any) ([]zk.MultiResponse, error) {
	_, err := s.transact(ops...)
	return nil, err
}

func (s session) Get(name string) ([]byte, *zk.Stat, error) {
	n, stat, err := s.read(name)
	return n.data, stat, err
}

func (s session) GetACL(name string) ([]zk.ACL, *zk.Stat, error) {
	_, stat, err := s.read(name)
	return zk.WorldACL(zk.PermAll), stat, err
}

func (s session) Exists(name string) (bool, *zk.Stat, error) {
	_, stat, err := s.read(name)
	if errors.Is(err, zk.ErrNoNode) {
		return false, stat, nil
	}
	return err == nil, stat, err
}

func (s session) Children(name string) (names []string, _ *zk.Stat, err error) {
	err = s.send("list-"+znodeKind(name), false, false, func(context.Context) error {
		names = s.l.c.zk.childrenOf(name)
		return nil
	})
	return names, nil, err
}

func (s session) SessionID() int64 {
	defer s.l.c.still()()
	return s.l.sessionID()
}

func (session) State() zk.State { return zk.StateHasSession }

// Close leaves the session to expire, as after a crash.
func (session) Close() {}
