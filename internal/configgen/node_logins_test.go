package configgen

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

const securedBroker = `inter.broker.listener.name=INTERNAL
controller.listener.names=CONTROLLER
listener.security.protocol.map=INTERNAL:SSL,CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_SSL
authorizer.class.name=kafka.security.authorizer.AclAuthorizer
super.users=User:CN=kafka,O=x;User:admin
sasl.enabled.mechanisms=PLAIN
`

func TestEndangering_PinsTheSecurityOfListenersBetweenNodes(t *testing.T) {
	for line, want := range map[string]bool{
		"sasl.enabled.mechanisms=SCRAM-SHA-512":                        true,
		"sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512":                  false,
		"super.users=User:admin":                                       true,
		"super.users=User:CN=kafka,O=x; User:admin;User:ann":           false,
		"ssl.client.auth=required":                                     true,
		"ssl.enabled.protocols=TLSv1.3":                                true,
		"listener.name.internal.ssl.principal.mapping.rules=RULE:x/y/": true,
		"listener.name.controller.plain.sasl.a.future.key=1":           true,
		"listener.name.controller.ssl.client.auth=required":            false,
		"listener.name.client.ssl.client.auth=required":                false,
		"ssl.keystore.location=/etc/kafka/renewed.p12":                 false,
		"num.io.threads=5":                                             false,
	} {
		if keys, err := Endangering([]byte(securedBroker), []byte(securedBroker+line+"\n")); err != nil || (len(keys) > 0) != want {
			t.Errorf("%s: %v, %v", line, keys, err)
		}
	}
}

func TestLoginConflicts_ChecksEveryMixOfOldAndNewFiles(t *testing.T) {
	file := func(options string) []byte {
		return []byte(securedBroker + "listener.name.controller.plain.sasl.jaas.config=a.PlainLoginModule required " + options + ";\n")
	}
	const asA, asNewA, asB = `username="a" password="secret1" `, `username="a" password="secret2" `, `username="b" password="secret3" `
	const userA, newUserA, userB = `user_a="secret1" `, `user_a="secret2" `, `user_b="secret3" `
	for name, tt := range map[string]struct {
		broker, controller [2]string
		conflict           bool
	}{
		"a password changes on both sides":       {[2]string{asA, asNewA}, [2]string{asA + userA, asNewA + newUserA}, true},
		"a user is added":                        {[2]string{asA, asA}, [2]string{asA + userA, asA + userA + userB}, false},
		"that user is used before the restart":   {[2]string{asA, asB}, [2]string{asA + userA, asA + userA + userB}, true},
		"that user is used after the restart":    {[2]string{asA, asB}, [2]string{asA + userA + userB, asB + userA + userB}, false},
		"a user that a broker runs with is gone": {[2]string{asA, asB}, [2]string{asB + userA + userB, asB + userB}, true},
		"an unused user is gone":                 {[2]string{asB, asB}, [2]string{asB + userA + userB, asB + userB}, false},
		"a broken login is repaired":             {[2]string{asNewA, asA}, [2]string{asA + userA, asA + userA}, false},
	} {
		conflicts := LoginConflicts([]NodeFiles{
			{cluster.Node{ID: 1, Role: cluster.Broker}, file(tt.broker[0]), file(tt.broker[1])},
			{cluster.Node{ID: 3001, Role: cluster.Controller}, file(tt.controller[0]), file(tt.controller[1])},
		})
		if text := conflicts["controller"]; (text != "") != tt.conflict || strings.Contains(text, "secret") {
			t.Errorf("%s: %q", name, conflicts)
		}
	}
}
