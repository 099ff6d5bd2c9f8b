package zkread

import (
	"context"
	"fmt"
	"sort"

	"github.com/go-zookeeper/zk"

	"migrator/internal/zkread/zkwire"
)

// scan reads many znodes at once, none of them older than its begin. take is
// called for each path that exists, one at a time; the *NodeError it returns,
// and znodes that may not be read, are collected into a PartialError. A znode
// that went away meanwhile is skipped: it is absent now.
func (r *Reader) scan(ctx context.Context, paths []string, take func(path string, n node) *NodeError) error {
	return r.bulk(ctx, zkwire.Data, paths, func(path string, got zkwire.Result) *NodeError {
		return take(path, node{present: true, data: got.Data, stat: zk.Stat(got.Stat)})
	})
}

// bulk sends one kind of request for many znodes after a sync, and calls take for each znode that it could read.
// The errors of take, and the znodes that exist but are unreadable, are returned as a *PartialError.
func (r *Reader) bulk(ctx context.Context, kind zkwire.Kind, paths []string, take func(path string, got zkwire.Result) *NodeError) error {
	if len(paths) == 0 {
		return nil
	}
	ops := make([]zkwire.Op, len(paths))
	for i, path := range paths {
		ops[i] = zkwire.Op{Kind: kind, Path: path}
	}
	var faults faults
	_, err := r.wire.Sync(ctx)
	if err == nil {
		err = r.wire.Read(ctx, ops, func(i int, got zkwire.Result) error {
			switch got.Outcome {
			case zkwire.Found:
				faults.add(take(paths[i], got))
			case zkwire.Absent:
			default:
				faults.add(hidden(paths[i], got.Outcome))
			}
			return nil
		})
	}
	if err != nil {
		return r.unreachable(paths[0], err)
	}
	return faults.err()
}

// hidden is a znode that exists and gave no content.
func hidden(path string, o zkwire.Outcome) *NodeError {
	switch o {
	case zkwire.NotAllowed:
		return notAllowed(path)
	case zkwire.TooLarge:
		return &NodeError{Path: path, Reason: fmt.Sprintf("exists, but the response exceeds %d bytes", maxAnswer)}
	default:
		return &NodeError{Path: path, Reason: fmt.Sprintf("exists, and was read as %q", o)}
	}
}

const keptFaults = 100

type faults struct {
	nodes []*NodeError
	total int
}

func (f *faults) add(n *NodeError) {
	if n == nil {
		return
	}
	f.total++
	f.nodes = append(f.nodes, n)
}

func (f *faults) err() error {
	if f.total == 0 {
		return nil
	}
	sort.Slice(f.nodes, func(i, j int) bool { return f.nodes[i].Path < f.nodes[j].Path })
	return &PartialError{Nodes: f.nodes[:min(len(f.nodes), keptFaults)], Total: f.total}
}

// children lists a znode's children in order, after a sync.
func (r *Reader) children(ctx context.Context, path string) ([]string, bool, error) {
	lists, err := r.childrenOf(ctx, []string{path})
	names, present := lists[path]
	return names, present, err
}

// childrenOf lists the children of many znodes in order. One that does not
// exist has no entry; one that may not be read is an error.
func (r *Reader) childrenOf(ctx context.Context, paths []string) (map[string][]string, error) {
	out := make(map[string][]string, len(paths))
	err := r.bulk(ctx, zkwire.Children, paths, func(path string, got zkwire.Result) *NodeError {
		sort.Strings(got.Children)
		out[path] = got.Children
		return nil
	})
	return out, err
}
