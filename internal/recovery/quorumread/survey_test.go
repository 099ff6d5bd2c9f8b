package quorumread

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

func TestReadNewestBroker_FindsNewestLog(t *testing.T) {
	old := kraftlogtest.Log{}.Elect(1).Topic("a").Topic("b")
	empty := kraftlogtest.Log{Millis: 1000}.Elect(9)
	for name, c := range map[string]struct {
		logs []kraftlogtest.Log // controller 0, then brokers 1 and up
		file string
		want int32
	}{
		"the controller wins a tie":                  {[]kraftlogtest.Log{old, old}, "", 0},
		"a later epoch wins over a longer log":       {[]kraftlogtest.Log{old, old.Topic("c").Topic("d"), old.Elect(2)}, "", 2},
		"the epoch of a wiped log is ignored":        {[]kraftlogtest.Log{empty, empty, old, old.Topic("c")}, "", 3},
		"a log from a reverted migration is ignored": {[]kraftlogtest.Log{empty, old.Elect(20)}, "zookeeper.connect=z1:2181", 0},
	} {
		var s recovery.Survey
		for id, log := range c.logs {
			n := config.Node{Node: cluster.Node{ID: int32(id), Role: cluster.Broker}, Access: config.Access{Kind: config.Local}}
			m, read := recovery.Host{Node: n}, metadir.Identity
			if id == 0 {
				m.Role, read = cluster.Controller, metadir.Folder
			}
			dir := t.TempDir()
			log.Write(t, dir, m.ID, log.Epoch)
			var err error
			if m.File, err = configgen.Parse([]byte(c.file)); err == nil {
				m.Folder, err = read(t.Context(), remote.NewLocal(), dir)
			}
			if err != nil {
				t.Fatal(err)
			}
			s.Machines = append(s.Machines, m)
		}
		readNewestBroker(t.Context(), s)
		if newest, found := s.Newest(); !found || newest.ID != c.want {
			t.Errorf("%s: newest log is on node %d (found: %t), want %d", name, newest.ID, found, c.want)
		}
	}
}
