package findings

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

func TestControllerListener_IsAtLeastAsProtectedAsTheInterBrokerListener(t *testing.T) {
	with := func(brokers, controllers, lines string) Survey {
		lines += "listeners=" + brokers + "://:9092\nsecurity.inter.broker.protocol=" + brokers + "\n"
		return listenerProtocol(everyFile(healthy(), lines), controllers)
	}
	const mutual = "listener.name.ssl.ssl.client.auth=required\n"
	copied, running := with("SSL", "SSL", mutual), with("SASL_SSL", "PLAINTEXT", "")
	copied.Migration.Quorum.Listener.ConfigsFrom = "SSL"
	running.Snapshot.Log = known(facts.Log{})
	pods := with("SASL_SSL", "SASL_PLAINTEXT", "")
	pods.Migration.Nodes[0].Access = config.Access{Kind: config.Kubernetes}
	judgeAll(t, []seen{
		{"pods have no --ssh", pods, "MIG476", Found, "on Kubernetes"},
		{"an open cluster", healthy(), "MIG476", Clear, ""},
		{"no login", with("SASL_PLAINTEXT", "PLAINTEXT", ""), "MIG476", Found, "requires a login,"},
		{"no TLS", with("SASL_SSL", "SASL_PLAINTEXT", ""), "MIG476", Found, "requires TLS,"},
		{"no client certificates", with("SSL", "SSL", mutual), "MIG476", Found, "requires a login,"},
		{"passwords in place of certificates", with("SSL", "SASL_SSL", mutual), "MIG476", Clear, ""},
		{"copied configs", copied, "MIG476", Clear, ""},
		{"a quorum that runs", running, "MIG476", Clear, ""},
	})
}

func TestControllerListener_HasTheKeystoreOfAnotherListenerOnlyWithConfigsFrom(t *testing.T) {
	const lines = "listeners=SSL://:9092\nsecurity.inter.broker.protocol=SSL\nlistener.name.ssl.ssl.keystore.location=/ks\n"
	plain := listenerProtocol(everyFile(healthy(), lines), "SSL")
	copied := plain
	copied.Migration.Quorum.Listener.ConfigsFrom = "SSL"
	judgeAll(t, []seen{{"without configs_from", plain, "MIG333", Found, "no keystore"}, {"with configs_from", copied, "MIG333", Clear, ""}})
}
