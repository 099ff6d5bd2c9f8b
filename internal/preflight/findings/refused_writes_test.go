package findings

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestRevertWrites_BlockIfZooKeeperDeniesThem(t *testing.T) {
	with := func(f facts.Fact[[]string]) Survey {
		s := healthy()
		s.Tree = known(NewTree([]Znode{{Path: "/cluster/id", Readable: true}}))
		s.Refused = f
		return s
	}
	judgeAll(t, []seen{
		{"all writes allowed", with(known([]string(nil))), "MIG431", Clear, ""},
		{"controller epoch write denied", with(known([]string{"set /controller_epoch"})), "MIG431", Found, "set /controller_epoch"},
		{"no response", with(facts.Unknown[[]string]("timed out:", "test", time.Unix(1, 0))), "MIG431", Unknown, "timed out:"},
	})
}
