package zkfake

import (
	"slices"
	"strings"
)

// watcher has the persistent recursive watches of one connection.
type watcher struct {
	roots  []string
	events []string // paths that are still to be sent
}

// notify queues an event for each watcher of a znode.
func (t *tree) notify(p string) {
	for _, w := range t.watchers {
		if slices.ContainsFunc(w.roots, func(root string) bool { return p == root || strings.HasPrefix(p, root+"/") }) {
			w.events = append(w.events, p)
		}
	}
}

// takeEvents returns the frames that precede a connection's next response. ZooKeeper sends them
// sooner, but promises only that order.
func (s *Server) takeEvents(w *watcher) (frames [][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	const xid, dataChanged, connected = -1, 3, 3
	for _, p := range w.events {
		var frame writer
		frame.int(xid)
		frame.long(-1)
		frame.int(0)
		frame.int(dataChanged)
		frame.int(connected)
		frame.string(p)
		frames = append(frames, frame.b)
	}
	w.events = nil
	return frames
}

// addWatcher returns a connection's watcher, and the function that ends its watches.
func (s *Server) addWatcher() (w *watcher, remove func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w = &watcher{}
	s.tree.watchers = append(s.tree.watchers, w)
	return w, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.tree.watchers = slices.DeleteFunc(s.tree.watchers, func(other *watcher) bool { return other == w })
	}
}
