package config_test

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestClientFile_CombinesWithMigrationsYAML(t *testing.T) {
	const (
		oauth    = "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https://idp/token\nsasl.jaas.config=a.B required clientId=me clientSecret=s "
		kerberos = "security.protocol=SASL_PLAINTEXT\nsasl.jaas.config=a.B required keyTab=\"/k\" principal=\"me@R\" useTicketCache=true "
		token    = "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=a.B required username=id password=hmac tokenauth=true;"
	)
	jaas := writeClientFile(t, `KafkaClient { a.PlainLoginModule required username="me" password="p"; };`)
	t.Setenv("KAFKA_OPTS", "-Djavax.net.ssl.trustStore=/jvm.p12")
	t.Setenv("KRB5_CONFIG", writeClientFile(t, ""))
	for name, c := range map[string]struct {
		text, yaml, warning string
		holds               func(s *config.SASL) bool
	}{
		"Kafka's handler always verifies the provider's hostname": {oauth + `ssl.endpoint.identification.algorithm="";`, "", "ssl.endpoint.identification.algorithm is ignored",
			func(s *config.SASL) bool { return !s.OAuth.TokenTLS.NoHostCheck }},
		"the JVM's truststore does not apply to another provider": {oauth + ";", `sasl: {token_url: "https://other/token"}`, "",
			func(s *config.SASL) bool { return s.OAuth.TokenTLS == nil }},
		"an overridden truststore need not exist": {oauth + `ssl.truststore.location="absent.jks";`, `sasl: {token_ca: /ca.pem}`, "",
			func(s *config.SASL) bool { return s.OAuth.TokenCA == "/ca.pem" }},
		"a named keytab is the fallback of a cache": {kerberos + ";", "", "",
			func(s *config.SASL) bool { return s.Kerberos.Keytab == "/k" && s.Kerberos.TicketCache != "" }},
		"a keytab replaces an unreadable cache": {kerberos + `ticketCache="KCM:0";`, "", "ticketCache is ignored",
			func(s *config.SASL) bool { return s.Kerberos.Keytab == "/k" && s.Kerberos.TicketCache == "" }},
		"a token stays a token":    {token, "sasl: {user: id, password: {env: P}}", "", func(s *config.SASL) bool { return s.DelegationToken }},
		"another user is no token": {token, "sasl: {user: ops, password: {env: P}}", "", func(s *config.SASL) bool { return !s.DelegationToken }},
		"an override hides no misspelling": {"security.protocol=SSL\nssl.truststore.locaton=/t.jks\nssl.keystore.location=/k.jks\nssl.keystore.password=x", "tls: {cert: /c.pem, key: /k.pem}", "locaton: ignored",
			func(s *config.SASL) bool { return s == nil }},
		"a JAAS file beside a file without SASL": {"security.protocol=SSL", "sasl: {jaas_file: " + jaas + "}", "", func(s *config.SASL) bool { return s.User == "me" }},
	} {
		f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: `+writeClientFile(t, c.text)+strings.TrimSuffix(", "+c.yaml, ", "))))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if s := f.Migrations[0].Kafka.SASL; !c.holds(s) {
			t.Errorf("%s: %+v", name, s)
		}
		if got := fmt.Sprint(f.Warnings); !strings.Contains(got, c.warning) || len(f.Warnings) != min(len(c.warning), 1) {
			t.Errorf("%s: the warnings are %s, want %q", name, got, c.warning)
		}
	}
}

func TestLoadLogin_ReturnsTheWarnings(t *testing.T) {
	login, err := config.LoadLogin(writeClientFile(t, "ssl.truststore.location=/t.jks\n"))
	if err != nil || !strings.Contains(fmt.Sprint(login.Warnings), "use PLAINTEXT") {
		t.Errorf("%v, %v", login.Warnings, err)
	}
}
