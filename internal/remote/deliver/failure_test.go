package deliver

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

func TestWording_FailedDeliveryNamesTheNode(t *testing.T) {
	n := config.Node{Node: cluster.Node{ID: 2, Role: cluster.Broker}, Deliver: &config.Deliver{Command: []string{"false"}}}
	if err := To(t.Context(), remote.NewLocal(), n, Change{After: []byte("broker.id=2\n")}); err == nil || !strings.HasPrefix(err.Error(), "deliver the configs of broker 2: ") {
		t.Errorf("got %v", err)
	}
}
