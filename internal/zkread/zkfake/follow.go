package zkfake

import (
	"path"
	"slices"
	"strings"
)

// Followed owns the state that part of the tree mirrors. Its methods may call the server's methods,
// and client requests block while they run.
type Followed interface {
	// Refresh is called before each request, to bring the tree up to date.
	Refresh()
	// Wrote is called with the paths that a client request changed.
	Wrote(paths []string)
}

// Follow registers f. It must be called before any client connects.
func (s *Server) Follow(f Followed) {
	s.follows, s.tree.changed = f, map[string]bool{}
}

// Znode is the desired state of a znode.
type Znode struct {
	Data    []byte
	Version int32
	Czxid   int64 // 0: assigned by the server
	Owner   int64 // the session that owns an ephemeral znode
}

// Place creates a znode and its parents, or updates the znode to match want.
func (s *Server) Place(p string, want Znode) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := s.tree.changed
	s.tree.changed = nil
	defer func() { s.tree.changed = changed }()
	if n := s.tree.nodes[p]; n != nil && want.Czxid != 0 && n.czxid != want.Czxid {
		s.tree.remove(p)
	}
	s.parents(p)
	if s.tree.create(p, want.Data, want.Owner) == nodeExists {
		s.tree.set(p, want.Data, -1)
	}
	n := s.tree.nodes[p]
	n.version = want.Version
	if want.Czxid != 0 {
		n.czxid = want.Czxid
	}
}

// Remove deletes a znode recursively. It does nothing if the znode does not exist.
func (s *Server) Remove(p string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := s.tree.changed
	s.tree.changed = nil
	defer func() { s.tree.changed = changed }()
	s.tree.remove(p)
}

func (t *tree) remove(p string) {
	if t.nodes[p] == nil {
		return
	}
	for _, name := range t.children(p) {
		t.remove(path.Join(p, name))
	}
	t.zxid++
	t.drop(p)
}

// told passes the paths that a request changed to Followed.Wrote.
func (s *Server) told() {
	s.mu.Lock()
	var paths []string
	for p := range s.tree.changed {
		paths = append(paths, p)
	}
	clear(s.tree.changed)
	s.mu.Unlock()
	if len(paths) > 0 {
		slices.SortFunc(paths, strings.Compare)
		s.follows.Wrote(paths)
	}
}
