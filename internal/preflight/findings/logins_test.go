package findings

import "testing"

func TestSuperUsers_ChecksControllerSASLPrincipal(t *testing.T) {
	const login = "listener.name.sasl_plaintext.plain.sasl.jaas.config"
	jaasFor := func(user string) string {
		return `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + user + `" password="hunter2";`
	}
	brokers := func(extra string) Survey {
		s := withZnodes(nil)
		for id := int32(1); id <= 3; id++ {
			s = withFile(s, id, acl+"listeners=SASL_PLAINTEXT://:9092\nsecurity.inter.broker.protocol=SASL_PLAINTEXT\nsasl.mechanism.inter.broker.protocol=PLAIN\n"+
				"super.users=User:kafka;User:ANONYMOUS\n"+login+"="+jaasFor("kafka")+"\n"+extra)
		}
		return s
	}
	const kerberos = "sasl.mechanism.inter.broker.protocol=GSSAPI\nlistener.name.sasl_plaintext.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required principal=\"kraft@LAB\";\n"
	rule := rulesOf("User:kraft", "ClusterAction")
	allowed := controllerSetting(brokers(""), login, jaasFor("kraft"))
	allowed.Tree = withZnodes(map[string]*string{"/kafka-acl/Cluster/kafka-cluster": &rule}).Tree
	judgeAll(t, []seen{
		{"same principal as the brokers", brokers(""), "MIG325", Clear, ""},
		{"different principal", controllerSetting(brokers(""), login, jaasFor("kraft")), "MIG325", Found, "controller 3001 authenticates to the brokers as User:kraft"},
		{"principal allowed by an ACL", allowed, "MIG325", Clear, ""},
		{"Kerberos principal", brokers(kerberos), "MIG325", Found, "as User:kraft"},
		{"principal mapping rules", brokers(kerberos + "sasl.kerberos.principal.to.local.rules=RULE:[2:$1]\n"), "MIG386", Unknown, "the principal that controller 3001 uses to connect to the brokers"},
	})
}
