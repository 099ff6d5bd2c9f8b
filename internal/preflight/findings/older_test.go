package findings

import (
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

func TestOlderReleases_WhatKafka39DropsIsTranslatedOrBlocks(t *testing.T) {
	from := func(version, lines string, overrides ...facts.Setting) Survey {
		return upgradeSurvey(config.Documented, func(s *Survey) {
			s.Migration.Kafka.Version, s.Releases[1] = version, known(version[:3])
			*s = runsWith(withFile(*s, 1, lines), 1, overrides...)
		})
	}
	const quota, tls = "quota.producer.default=1048576\n", "listeners=SSL://:9093\n"
	withDynamicQuota := from("2.8.2", quota)
	withDynamicQuota.Tree = withZnodes(map[string]*string{"/config/clients/<default>": settings(`"producer_byte_rate":"1048576"`)}).Tree
	judgeAll(t, []seen{
		{"nothing", from("2.8.2", ""), "MIG455", Clear, ""},
		{"a legacy listener config", from("2.8.2", "advertised.host.name=k1\n"), "MIG455", Clear, ""},
		{"is announced", from("2.8.2", "advertised.host.name=k1\n"), "MIG456", Found, "advertised.host.name"},
		{"one from --override", from("2.8.2", "", facts.Setting{Name: "advertised.host.name", Value: "k1", Source: "static"}), "MIG455", Found, "not in the properties file"},
		{"a static quota", from("2.8.2", quota), "MIG455", Found, "--entity-type clients --entity-default --alter --add-config producer_byte_rate=1048576"},
		{"its replacement exists", withDynamicQuota, "MIG455", Clear, ""},
		{"a quota that 3.4 ignores already", from("3.4.1", quota), "MIG455", Clear, ""},
		{"TLS 1.0 on 2.4", from("2.4.1", tls), "MIG455", Found, "TLSv1.1"},
		{"TLS versions that are set", from("2.4.1", tls+"ssl.enabled.protocols=TLSv1.2\n"), "MIG455", Clear, ""},
		{"TLS on 2.5", from("2.5.1", tls), "MIG455", Clear, ""},
		{"new defaults", from("2.4.1", ""), "MIG456", Found, "from 6000 to 18000"},
	})
}

func TestControllerCredentials_AreDemandedOnlyWhereBrokersHaveTheirOwn(t *testing.T) {
	const key = "listener.name.sasl_plaintext.gssapi.sasl.jaas.config"
	kerberos := func(change func(*Survey, config.Node)) Survey {
		s := everyFile(withZnodes(nil), "listeners=SASL_PLAINTEXT://:9092\nsecurity.inter.broker.protocol=SASL_PLAINTEXT\n"+
			key+`=com.sun.security.auth.module.Krb5LoginModule required principal="kafka/b1@R";`+"\n")
		for _, n := range s.Migration.Nodes[3:] {
			change(&s, n)
		}
		return s
	}
	judgeAll(t, []seen{
		{"none", kerberos(func(*Survey, config.Node) {}), "MIG458", Found, key},
		{"a JAAS file", kerberos(func(s *Survey, n config.Node) {
			s.Machines[n.ID] = Machine{JAAS: known(JAAS{"KafkaServer": {Principal: "kafka/c1@R"}})}
		}), "MIG458", Clear, ""},
		{"a plain cluster", withZnodes(nil), "MIG458", Clear, ""},
	})
}
