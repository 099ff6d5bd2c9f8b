package survey

import (
	"maps"
	"testing"

	"migrator/internal/preflight/findings"
)

func TestParseJAAS_KeepsOnlyNames(t *testing.T) {
	const text = `// KafkaClient { x required principal="commented"; };
controller.KafkaServer {
  /* principal="old" */ com.sun.security.auth.module.Krb5LoginModule required keyTab="file:///k"
  principal="kafka/b1@EXAMPLE.COM";
};
Client{ org.apache.zookeeper.server.auth.DigestLoginModule required password="hun}ter//2" username="kafka"; };
KafkaServer { x required principal="${name}"; };`
	want := findings.JAAS{"controller.KafkaServer": {Principal: "kafka/b1@EXAMPLE.COM"}, "Client": {User: "kafka"}, "KafkaServer": {}}
	if got, err := parseJAAS(text); err != nil || !maps.Equal(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}
