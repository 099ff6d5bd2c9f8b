package findings

import (
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestShortName_FollowsKafkasRules(t *testing.T) {
	for _, tt := range []struct{ principal, rules, want string }{
		{"kafka/b1@EXAMPLE.COM", "", "kafka"},
		{"Ops@AD.EXAMPLE.COM", `RULE:[2:$1@$0](.*@AD.EXAMPLE.COM)s/@.*//, RULE:[1:$1@$0](.*@AD.EXAMPLE.COM)s/@.*///L, DEFAULT`, "ops"},
		{"kafka/b1@EXAMPLE.COM", `RULE:[2:$2-$1]`, "b1-kafka"},
		{"a.b.c@EXAMPLE.COM", `RULE:[1:$1]s/\./_/`, "a_b.c"},
		{"a.b.c@EXAMPLE.COM", `RULE:[1:$1]s/(\w)\./$1x/g/U`, "AXBXC"},
		{"ops@OTHER.COM", `RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//`, ""},
		{"ops@EXAMPLE.COM", `RULE:[1:$1]s/(?=o)//`, ""},
	} {
		if got, err := shortName(tt.principal, tt.rules); got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%+v: %q, %v", tt, got, err)
		}
	}
}

func TestJAASFiles_ClearOrConfirmTheLoginFindings(t *testing.T) {
	kerberized := func(controllers string) Survey {
		s := withZnodes(nil)
		for _, n := range s.Migration.Nodes {
			principal := controllers
			if n.Role == cluster.Broker {
				principal = "kafka/" + n.Host + "@EXAMPLE.COM"
				s = withFile(s, n.ID, "zookeeper.set.acl=true\nlisteners=SASL_PLAINTEXT://:9092\nsecurity.inter.broker.protocol=SASL_PLAINTEXT\n")
			}
			if machine := s.Machines[n.ID]; principal != "" {
				machine.JAAS = known(JAAS{"Client": {Principal: principal}, "KafkaServer": {Principal: principal}})
				s.Machines[n.ID] = machine
			}
		}
		return s
	}
	judgeAll(t, []seen{
		{"the controllers' file is not known", kerberized(""), "MIG332", Found, "jaas_file"},
		{"it has both sections", kerberized("kafka/c1@EXAMPLE.COM"), "MIG332", Clear, ""},
		{"with the brokers' name", kerberized("kafka/c1@EXAMPLE.COM"), "MIG340", Clear, ""},
		{"with another name", kerberized("kraft/c1@EXAMPLE.COM"), "MIG340", Found, "authenticates as kraft"},
	})
}
