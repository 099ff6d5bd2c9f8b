package configgen

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// parseZnodes converts "child key=value" lines to the form that the ZooKeeper reader returns.
func parseZnodes(lines ...string) map[string]map[string]*string {
	out := map[string]map[string]*string{}
	for _, line := range lines {
		entity, setting, _ := strings.Cut(line, " ")
		key, value, _ := strings.Cut(setting, "=")
		if out[entity] == nil {
			out[entity] = map[string]*string{}
		}
		out[entity][key] = Told(key, value)
	}
	return out
}

func TestDynamic_OnlyPasswordsAreSecret(t *testing.T) {
	for line := range strings.Lines(configdef.Table()) {
		f := strings.Split(line, "\t")
		if f[0] != "broker" || f[6] == "" {
			continue
		}
		if hidden := Told(f[1], "1") == nil; hidden != (f[2] == "PASSWORD") {
			t.Errorf("%s of type %s: hidden %v", f[1], f[2], hidden)
		}
	}
}

// Each case lists the dynamic configs, extra lines in the original file, and the lines that the
// KRaft file must gain.
func TestRender_CopiesDynamicConfigsToKRaftFile(t *testing.T) {
	tests := []struct {
		name string
		in   []string
		file string
		want []string
	}{
		{"per-broker value overrides the cluster default", []string{"<default> log.retention.ms=1", "1 log.retention.ms=-1"}, "", []string{"log.retention.ms=-1"}},
		{"another broker's value is ignored", []string{"2 log.retention.ms=1"}, "", nil},
		{"equivalent value in hours", []string{"<default> log.retention.ms=86400000"}, "log.retention.hours=24\n", nil},
		{"minutes take precedence over hours", []string{"<default> log.retention.ms=86400000"}, "log.retention.hours=24\nlog.retention.minutes=5\n", []string{"log.retention.ms=86400000"}},
		{"unlimited retention in any unit", []string{"<default> log.retention.ms=-1"}, "log.retention.hours=-1\n", nil},
		{"Kafka's default values", []string{"<default> log.retention.ms=604800000", "<default> num.io.threads=8", "<default> log.roll.ms=604800000"}, "", nil},
		{"different segment roll interval", []string{"<default> log.roll.ms=3600000"}, "log.roll.hours=2\n", []string{"log.roll.ms=3600000"}},
		{"flush interval synonym", []string{"<default> log.flush.interval.ms=1000"}, "log.flush.scheduler.interval.ms=1000\n", nil},
		{"listener config is copied even if the base config matches", []string{"1 listener.name.plaintext.sasl.enabled.mechanisms=PLAIN"}, "sasl.enabled.mechanisms=PLAIN\n", []string{"listener.name.plaintext.sasl.enabled.mechanisms=PLAIN"}},
		{"cluster-wide listener config is ignored", []string{"<default> listener.name.plaintext.ssl.client.auth=required"}, "", nil},
		{"cluster-wide listener connection limit is copied", []string{"<default> listener.name.plaintext.max.connections=5"}, "", []string{"listener.name.plaintext.max.connections=5"}},
		{"per-broker config set cluster-wide is ignored", []string{"<default> advertised.listeners=PLAINTEXT://x:1", "<default> ssl.client.auth=required"}, "", nil},
		{"read-only config is ignored", []string{"1 num.partitions=9"}, "", nil},
		{"unparsable value is ignored", []string{"1 num.io.threads=many", "1 log.retention.ms=soon"}, "", nil},
		{"custom reporter config", []string{"1 my.reporter.interval=5"}, "", []string{"my.reporter.interval=5"}},
		{"placeholder is preserved", []string{"1 log.retention.ms=${file:/x:y}"}, "", []string{"log.retention.ms=${file:/x:y}"}},
	}
	const plainFile = "broker.id=1\nlisteners=PLAINTEXT://b1:9092\nlog.dirs=/d\nzookeeper.connect=zk:2181\n"
	node := cluster.Node{ID: 1, Role: cluster.Broker, Host: "b1"}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := healthy()
			without, err := Render(node, cluster.KRaft, []byte(plainFile+tt.file), s, nil)
			if err != nil {
				t.Fatal(err)
			}
			s.Dynamic = EffectiveDynamic(1, parseZnodes(tt.in...))
			with, err := Render(node, cluster.KRaft, []byte(plainFile+tt.file), s, nil)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for line := range strings.Lines(string(with.File)) {
				if !strings.Contains(string(without.File), line) {
					got = append(got, strings.TrimSpace(line))
				}
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("added lines (-want +got):\n%s", diff)
			}
			migrating, err := Render(node, cluster.ZKMigrating, []byte(plainFile+tt.file), s, nil)
			if err != nil || strings.Contains(string(migrating.File), ReasonDynamic) || len(tt.want) > 0 && strings.Contains(string(migrating.File), tt.want[0]) {
				t.Errorf("want no dynamic configs in the file in migration mode, where the broker reads them from ZooKeeper: %v\n%s", err, migrating.File)
			}
		})
	}
}

// A value from migrations.yaml is not effective while a dynamic config overrides it.
func TestRender_DynamicConfigOverridesMigrationsYAML(t *testing.T) {
	s := healthy()
	s.Dynamic = EffectiveDynamic(1, parseZnodes("<default> log.retention.ms=-1"))
	out, err := Render(cluster.Node{ID: 1, Role: cluster.Broker}, cluster.KRaft, []byte("broker.id=1\nzookeeper.connect=zk:2181\n"), s, []Setting{{"log.retention.ms", "5"}})
	if err != nil || !strings.Contains(string(out.File), "log.retention.ms=-1\n") {
		t.Errorf("%v\n%s", err, out.File)
	}
}

func TestRender_RejectsDynamicObstacles(t *testing.T) {
	const own, secure = "PLAINTEXT:PLAINTEXT,SECURE:SSL", "listeners=PLAINTEXT://:9092,SECURE://:9093\nlistener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SSL\nlistener.name.secure.ssl.keystore.location=/k\n"
	const login = "listeners=PLAINTEXT://:9092\nlistener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT\n"
	tests := []struct {
		name, file string
		in         []string
		want       []string // substrings of the error; nil if rendering succeeds
	}{
		{"password missing from the file", secure, []string{"1 listener.name.secure.ssl.keystore.password=hunter2"}, []string{"listener.name.secure.ssl.keystore.password", "/config/brokers/1", "Add it to the broker's properties file"}},
		{"password set in the file", secure + "listener.name.secure.ssl.keystore.password=x\n", []string{"1 listener.name.secure.ssl.keystore.password=hunter2"}, nil},
		{"password set in the file for all listeners", secure + "ssl.keystore.password=x\n", []string{"1 listener.name.secure.ssl.keystore.password=hunter2"}, nil},
		{"password for a listener without TLS", "", []string{"1 listener.name.plaintext.ssl.key.password=hunter2"}, nil},
		{"JAAS config for a listener without SASL", "", []string{"1 listener.name.plaintext.plain.sasl.jaas.config=hunter2"}, nil},
		{"JAAS config missing from the file", login, []string{"1 listener.name.plaintext.plain.sasl.jaas.config=hunter2"}, []string{"sasl.jaas.config", "Add it"}},
		{"JAAS config without the listener prefix", login + "sasl.jaas.config=x\n", []string{"1 listener.name.plaintext.plain.sasl.jaas.config=hunter2"}, []string{"sasl.jaas.config"}},
		{"protocol map without the controller listener", "", []string{"1 listener.security.protocol.map=" + own}, []string{"listener.security.protocol.map", "CONTROLLER:PLAINTEXT", "delete the dynamic config"}},
		{"protocol map with a different controller protocol", "", []string{"1 listener.security.protocol.map=" + own + ",CONTROLLER:SSL"}, []string{"listener.security.protocol.map"}},
		{"protocol map with the controller listener", "", []string{"1 listener.security.protocol.map=" + own + ",CONTROLLER:PLAINTEXT"}, nil},
		{"thread counts too far apart", "", []string{"<default> num.io.threads=32", "1 num.io.threads=8"}, []string{"num.io.threads", "32", "8", "Bring the two values closer"}},
		{"thread counts within a factor of two", "", []string{"<default> num.io.threads=16", "1 num.io.threads=8"}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := healthy()
			s.Dynamic = EffectiveDynamic(1, parseZnodes(tt.in...))
			for _, mode := range []cluster.Mode{cluster.ZKMigrating, cluster.KRaft} {
				out, err := Render(cluster.Node{ID: 1, Role: cluster.Broker}, mode, []byte("broker.id=1\nzookeeper.connect=zk:2181\n"+tt.file), s, nil)
				if tt.want == nil {
					if err != nil {
						t.Errorf("%s: %v", mode, err)
					}
					continue
				}
				if err == nil || slices.ContainsFunc(tt.want, func(w string) bool { return !strings.Contains(err.Error(), w) }) || strings.Contains(err.Error(), "hunter2") {
					t.Errorf("%s: error %v, want one with %q\n%s", mode, err, tt.want, out.File)
				}
			}
		})
	}
}

func TestLosses_DetectsHarmfulDifferences(t *testing.T) {
	tests := []struct {
		name, file, in string
		want           string // substring of the only loss; empty if there is none
	}{
		{"unlimited retention", "log.retention.hours=168\n", "log.retention.ms=-1", "records could be deleted"},
		{"longer retention", "", "log.retention.ms=9999999999", "records could be deleted"},
		{"shorter retention", "log.retention.hours=168\n", "log.retention.ms=1000", ""},
		{"unlimited retention in the file", "log.retention.ms=-1\n", "log.retention.ms=1000", ""},
		{"more bytes", "log.retention.bytes=10\n", "log.retention.bytes=20", "records could be deleted"},
		{"compacted", "", "log.cleanup.policy=compact", "records could be deleted"},
		{"more replicas", "", "min.insync.replicas=2", "acknowledged with fewer replicas"},
		{"fewer replicas", "min.insync.replicas=2\n", "min.insync.replicas=1", ""},
		{"thread count increase too large", "num.replica.fetchers=1\n", "num.replica.fetchers=4", "discards all other dynamic configs"},
		{"listener thread count increase too large", "num.network.threads=3\n", "listener.name.plaintext.num.network.threads=12", "discards all other dynamic configs"},
		{"allowed thread count increase", "num.replica.fetchers=2\n", "num.replica.fetchers=4", ""},
		{"different advertised address", "advertised.listeners=PLAINTEXT://a:1\n", "advertised.listeners=PLAINTEXT://b:1", "discards all other dynamic configs"},
		{"harmless difference", "message.max.bytes=1\n", "message.max.bytes=5", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := Losses([]byte(tt.file), EffectiveDynamic(1, parseZnodes("1 "+tt.in)))
			if err != nil || len(got) > 1 || (len(got) == 1) != (tt.want != "") || len(got) == 1 && !strings.Contains(got[0], tt.want) {
				t.Errorf("%q, %v, want one with %q", got, err, tt.want)
			}
		})
	}
}
