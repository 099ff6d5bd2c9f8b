package execute

import (
	"testing"

	"github.com/go-zookeeper/zk"
)

// A soak over a long weekend left a notice a second, until brokers could not
// read their list any more and the way back was closed.
func TestNoticesOfOurOwnWritesAreRemoved(t *testing.T) {
	t.Parallel()
	s := server(t)
	z := open(t, s.Addr(), "store-a")
	acquire(t, z, "host one, pid 11")
	put := func(path, data string) {
		t.Helper()
		if _, err := z.conn.Create(path, []byte(data), 0, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatal(err)
		}
	}
	put("/config", "")
	put("/config/changes", "")
	put("/config/changes/config_change_0000000001", `{"version":2,"entity_path":"topics/__migrator_canary"}`)
	put("/config/changes/config_change_0000000002", `{"version":2,"entity_path":"topics/orders"}`)
	put("/config/changes/config_change_0000000003", `{"version":2,"entity_path":"topics/__migrator_canary"}`)
	z.RemovesNotices("__migrator_canary")
	left := func() int {
		names, _, err := z.conn.Children("/config/changes")
		if err != nil {
			t.Fatal(err)
		}
		return len(names)
	}
	if n := left(); n != 3 {
		t.Errorf("%d notices at once, want all: brokers have not read them yet", n)
	}
	until(t, "ours are gone", func() bool { return left() == 1 })
	if there, _, err := z.conn.Exists("/config/changes/config_change_0000000002"); !there || err != nil {
		t.Errorf("somebody else's notice is there: %v, %v", there, err)
	}
}
