package execute

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
)

const noticesPath = "/config/changes"

const (
	// noticesEvery is how often our notices are looked for. Each one that lies
	// there costs every broker in ZooKeeper mode a read at the next change.
	noticesEvery = 5 * time.Second
	// noticeAge leaves brokers time to read it; who was away reads all settings anew.
	noticeAge    = 5 * time.Second
	noticesRead  = 200  // new ones in one look
	noticesLarge = 1000 // of a list longer than this looks become rarer
)

// notices removes what our own client's metadata writes leave: one notice for
// each changed setting. Only brokers in ZooKeeper mode remove any, after a quarter
// of an hour; once all run in KRaft mode they would pile up until no answer of
// ZooKeeper holds their list, and the way back with it.
type notices struct {
	entity string // whose notices are ours, such as topics/__migrator_canary
	next   time.Time
	ours   map[string]time.Time // when we first saw it
	others map[string]bool
}

// RemovesNotices lets the session remove notices of changes to a topic of ours
// while it holds the lock.
func (z *ZNodes) RemovesNotices(topic string) {
	z.mu.Lock()
	defer z.mu.Unlock()
	z.notices.entity = "topics/" + topic
}

// tidy is the keeper's alone. What fails, for want of a right too, is tried
// again at the next look.
func (z *ZNodes) tidy(now time.Time) {
	z.mu.Lock()
	n := &z.notices
	due := n.entity != "" && !now.Before(n.next)
	z.mu.Unlock()
	if !due || !z.Held() {
		return
	}
	n.next = now.Add(noticesEvery)
	ctx, cancel := context.WithTimeout(z.stopped, z.timeout/3) // the lock is looked after in the same turn
	defer cancel()
	names, err := call(ctx, func() ([]string, error) {
		names, _, err := z.conn.Children(z.full(noticesPath))
		return names, err
	})
	if err != nil {
		return
	}
	n.next = now.Add(noticesEvery * time.Duration(1+len(names)/noticesLarge))
	n.forget(names)
	z.readNotices(ctx, names, now)
	var old []any
	for name, seen := range n.ours {
		if now.Sub(seen) >= noticeAge && len(old) < mostWrites {
			old = append(old, &zk.DeleteRequest{Path: z.full(noticesPath + "/" + name), Version: -1})
		}
	}
	if len(old) > 0 {
		_, _ = call(ctx, func() ([]zk.MultiResponse, error) { return z.conn.Multi(old...) })
	}
}

// forget drops what is no longer listed.
func (n *notices) forget(names []string) {
	ours, others := make(map[string]time.Time), make(map[string]bool)
	for _, name := range names {
		if seen, ok := n.ours[name]; ok {
			ours[name] = seen
		}
		if n.others[name] {
			others[name] = true
		}
	}
	n.ours, n.others = ours, others
}

// readNotices looks whose the new ones are.
func (z *ZNodes) readNotices(ctx context.Context, names []string, now time.Time) {
	n, left := &z.notices, noticesRead
	for _, name := range slices.Sorted(slices.Values(names)) {
		if _, ours := n.ours[name]; ours || n.others[name] {
			continue
		}
		if left--; left < 0 {
			return
		}
		data, err := call(ctx, func() ([]byte, error) {
			data, _, err := z.conn.Get(z.full(noticesPath + "/" + name))
			return data, err
		})
		var notice struct {
			Entity string `json:"entity_path"`
		}
		switch {
		case errors.Is(err, zk.ErrNoNode):
		case err != nil:
			return
		case json.Unmarshal(data, &notice) == nil && notice.Entity == n.entity:
			n.ours[name] = now
		default:
			n.others[name] = true
		}
	}
}
