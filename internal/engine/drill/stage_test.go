package drill

import (
	"errors"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/zksync"
)

func TestOverLimit_NamesTheStageAndNoErrorOfTheElection(t *testing.T) {
	at := time.Now()
	d := run{l: Limits{MaxUnavailable: time.Hour, Sync: zksync.Limits{Silence: time.Hour}}, seen: failover{from: 1, begun: at}}
	early := errors.New("nobody leads")
	d.seen.see(observation{err: early})
	d.seen.see(observation{begun: at, ended: at, leader: &leaderView{id: 2, epoch: 5}})
	claimed := ControllerView{BrokerID: 2, KRaftEpoch: new(int32(5))}
	for _, stage := range []struct {
		stores storesView
		want   string
	}{
		{storesView{holder: ControllerView{BrokerID: 1}}, "not claimed /controller"},
		{storesView{holder: claimed}, "not written /migration"},
	} {
		d.seen.see(observation{stores: &stage.stores})
		if why := d.overLimit(at.Add(time.Minute)); !strings.Contains(why, stage.want) || strings.Contains(why, early.Error()) {
			t.Errorf("got %q, want %q", why, stage.want)
		}
	}
}
