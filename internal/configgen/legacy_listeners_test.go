package configgen

import (
	"maps"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestPinProtocol_TranslatesTheListenerConfigsThatTheOldVersionReads(t *testing.T) {
	for _, tt := range []struct{ version, file, want string }{
		{"2.8.2", "advertised.host.name=k1", "advertised.listeners=PLAINTEXT://k1:9092"},
		{"2.4.1", "host.name=in \nport=9093\nadvertised.port=19093", "listeners=PLAINTEXT://in:9093\nadvertised.listeners=PLAINTEXT://in:19093"},
		{"2.8.2", "port=9093", "listeners=PLAINTEXT://:9093"},
		// Kafka takes the port from port, not from listeners.
		{"2.8.2", "listeners=PLAINTEXT://:9095\nadvertised.host.name=k1", "listeners=PLAINTEXT://:9095\nadvertised.listeners=PLAINTEXT://k1:9092"},
		{"2.8.2", "listeners=SSL://:1\nadvertised.listeners=SSL://a:1\nport=2\nadvertised.host.name=k1", "listeners=SSL://:1\nadvertised.listeners=SSL://a:1"},
		{"3.0.2", "advertised.host.name=ignored", "advertised.host.name=ignored"},
	} {
		out, err := Edited(cluster.Node{ID: 1, Role: cluster.Broker}, PinProtocol, []byte(tt.file), Settings{KafkaVersion: tt.version}, nil)
		got, _ := Values(out.File)
		want, _ := Values([]byte(tt.want))
		if delete(got, ProtocolKey); err != nil || !maps.Equal(got, want) {
			t.Errorf("%s on %s: %v, %v", tt.file, tt.version, got, err)
		}
	}
}
