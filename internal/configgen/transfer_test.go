package configgen

import (
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestTransfer_ReplacesTheIdentityButNoZooKeeperServer(t *testing.T) {
	const peer = "advertised.listeners=A://b1:1,B://b10:2\nbroker.id=1\nbroker.rack=a\nzookeeper.connect=b1:2181\n"
	got, err := Transfer(cluster.Node{ID: 1, Host: "b1"}, nil, []byte(peer), cluster.Node{ID: 4, Host: "b4", Rack: "c"}, nil)
	if want := "advertised.listeners=A://b4:1,B://b10:2\nbroker.id=4\nbroker.rack=c\nzookeeper.connect=b1:2181\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v", got, err)
	}
}
