package findings

import (
	"testing"
	"time"
)

func TestOffsetsInZooKeeper_BlockOnlyWhileTheyAreWritten(t *testing.T) {
	changed := func(path string, ago time.Duration) Survey {
		s := healthy()
		s.Tree = known(NewTree([]Znode{{Path: "/cluster/id", Readable: true}, {Path: path, Readable: true, ModifiedMs: known(0).Begun().Add(-ago).UnixMilli()}}))
		return s
	}
	hidden := func(path string) Survey {
		s := healthy()
		s.Tree = known(NewTree([]Znode{{Path: "/cluster/id", Readable: true}, {Path: path}}))
		return s
	}
	const offset = "/consumers/billing/offsets/orders/0"
	judgeAll(t, []seen{
		{"a recent commit", changed(offset, time.Minute), "MIG470", Found, "group billing"},
		{"a recent commit is reported once", changed(offset, time.Minute), "MIG472", Clear, ""},
		{"a nightly job does not block", changed(offset, 20*time.Hour), "MIG470", Clear, ""},
		{"a nightly job", changed(offset, 20*time.Hour), "MIG472", Found, "group billing"},
		{"a former consumer", changed(offset, 9000*time.Hour), "MIG472", Clear, ""},
		{"an unreadable offset", hidden(offset), "MIG470", Unknown, offset},
		{"an unreadable parent", hidden("/consumers"), "MIG470", Unknown, "/consumers"},
		{"another unreadable znode", hidden("/consumers-old"), "MIG470", Clear, ""},
		{"no offset", changed("/consumers/billing/offsets/orders", time.Minute), "MIG470", Clear, ""},
	})
}
