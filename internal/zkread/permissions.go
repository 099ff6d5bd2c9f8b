package zkread

import (
	"context"
	"errors"
	"math"

	"github.com/go-zookeeper/zk"
)

// noVersion is a version that no znode has. The server checks ACLs before the version, so a write
// with it tests the permission without changing anything. -1 would match any version.
const noVersion = math.MaxInt32

// Refused probes the writes of a revert, using the same request type, and returns those that
// ZooKeeper would deny. states lists the paths of partition state znodes.
func (r *Reader) Refused(ctx context.Context, states []string) ([]string, error) {
	writes := []struct {
		path, description string
		op                any
	}{
		{"/controller_epoch", "set /controller_epoch", &zk.SetDataRequest{Path: r.full("/controller_epoch"), Version: noVersion}},
		{"/controller", "delete /controller", &zk.DeleteRequest{Path: r.full("/controller"), Version: noVersion}},
		{"/migration", "delete /migration", &zk.DeleteRequest{Path: r.full("/migration"), Version: noVersion}},
	}
	for _, path := range states {
		w := writes[0]
		w.path, w.description, w.op = path, "set "+path, &zk.SetDataRequest{Path: r.full(path), Version: noVersion}
		writes = append(writes, w)
	}
	var out []string
	for _, w := range writes {
		allowed, err := r.probeWrite(ctx, w.path, w.op)
		if err != nil {
			return nil, err
		}
		if !allowed {
			out = append(out, w.description)
		}
	}
	return out, nil
}

// MayDelete reports whether this session may delete a znode. The znode need not exist, because the
// permission is set on its parent.
func (r *Reader) MayDelete(ctx context.Context, path string) (bool, error) {
	return r.probeWrite(ctx, path, &zk.DeleteRequest{Path: r.full(path), Version: noVersion})
}

func (r *Reader) probeWrite(ctx context.Context, path string, write any) (bool, error) {
	_, err := r.ask(ctx, path, func() (node, error) {
		_, err := r.conn.Multi(write)
		if errors.Is(err, zk.ErrBadVersion) {
			err = nil
		}
		return node{}, err
	})
	var nodeErr *NodeError
	if errors.As(err, &nodeErr) && nodeErr.NotAllowed {
		return false, nil
	}
	return err == nil, err
}
