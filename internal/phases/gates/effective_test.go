package gates

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/facts"
)

// brokerConfigs returns configs as a Kafka broker reports them. The millisecond variant of a key is
// null while the value is set in another unit.
func brokerConfigs(extra ...facts.Setting) []facts.Setting {
	return append([]facts.Setting{
		{Name: "broker.id", Value: "1", Source: "static"}, {Name: "node.id", Value: "1", Source: "static"},
		{Name: "log.retention.hours", Value: "168", Source: "default"}, {Name: "log.retention.minutes", Null: true, Source: "default"},
		{Name: "log.dirs", Value: "/d1,/d2", Source: "static"}, {Name: "ssl.keystore.password", Null: true, Sensitive: true, Source: "static"},
	}, extra...)
}

func retention(ms, source string) facts.Setting {
	return facts.Setting{Name: "log.retention.ms", Value: ms, Null: ms == "", Source: source}
}

func staticConfig(name, value string) facts.Setting {
	return facts.Setting{Name: name, Value: value, Source: "static"}
}

// restartedWithConfigs returns a view of broker 1 after its restart.
func restartedWithConfigs(before, after []facts.Setting, rewritten ...string) View {
	v := rolling(moment)
	v.Step.Baseline.InForce = NewEffectiveConfig(map[int32][]facts.Setting{1: before}, map[int32][]string{1: rewritten})
	v.Snapshot.Settings = map[int32]facts.Fact[[]facts.Setting]{1: known(after, moment)}
	v.Snapshot.Dynamic = known(map[string]map[string]*string{}, moment)
	v.Snapshot.LogDirs = map[int32]facts.Fact[[]string]{1: known([]string{"/d1"}, moment)}
	return v
}

func withDynamicDefault(v View, key, value string) View {
	v.Snapshot.Dynamic = known(map[string]map[string]*string{"<default>": {key: &value}}, moment)
	return v
}

func TestSettingsInForce_ReportsUnexpectedChanges(t *testing.T) {
	forever := brokerConfigs(retention("-1", "dynamic-default"))
	byFile := brokerConfigs(retention("", "default"))
	for _, tt := range []struct {
		name     string
		view     View
		want     Result
		evidence string
	}{
		{"nothing changed", restartedWithConfigs(forever, forever), Pass, "with the same configs as before"},
		{"dynamic config is lost", withDynamicDefault(restartedWithConfigs(forever, byFile), "log.retention.ms", "-1"), Fail,
			`log.retention.ms was "-1" and is "604800000" on broker 1, although /config/brokers/<default> specifies a different value`},
		{"dynamic config is lost although the plan wrote it to the file", withDynamicDefault(restartedWithConfigs(forever, byFile, "log.retention.ms"), "log.retention.ms", "-1"), Fail, "on broker 1"},
		{"static config replaces the dynamic config", withDynamicDefault(restartedWithConfigs(forever, brokerConfigs(retention("-1", "static"))), "log.retention.ms", "-1"), Pass, ""},
		{"operator deleted the dynamic config during the restart", restartedWithConfigs(forever, byFile), Pass, "dynamic configs that were changed in the meantime: log.retention.ms"},
		{"operator set a dynamic config during the restart", withDynamicDefault(restartedWithConfigs(byFile, forever), "log.retention.ms", "-1"), Pass, "changed in the meantime"},
		{"same duration in another unit", restartedWithConfigs(brokerConfigs(retention("604800000", "static")), byFile), Pass, "with the same configs as before"},
		{"planned change", restartedWithConfigs(brokerConfigs(), brokerConfigs(staticConfig("process.roles", "broker")), "process.roles"), Pass, "with the same configs as before"},
		{"static config is lost", restartedWithConfigs(brokerConfigs(staticConfig("min.insync.replicas", "2")), brokerConfigs(staticConfig("min.insync.replicas", "1"))), Fail, `min.insync.replicas was "2" and is "1"`},
		{"unexpected new config", restartedWithConfigs(brokerConfigs(), brokerConfigs(staticConfig("unclean.leader.election.enable", "true"))), Fail, `unclean.leader.election.enable was "false" and is "true"`},
		{"different whitespace", restartedWithConfigs(brokerConfigs(), brokerConfigs(staticConfig("log.dirs", "/d1, /d2"))), Pass, ""},
		{"no configs recorded before the restart", restartedWithConfigs(nil, forever), Pass, "were not recorded before its restart"},
		{"no configs returned after the restart", restartedWithConfigs(forever, nil), Unknown, "broker 1 returned no configs"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := judged(t, SettingsInForce, tt.view)
			if got.Result != tt.want || !strings.Contains(got.Evidence, tt.evidence) {
				t.Errorf("%s: %s\nwant %s with %s", got.Result, got.Evidence, tt.want, tt.evidence)
			}
		})
	}
}

func TestSettingsInForce_UnreadableConfigsAreUnknown(t *testing.T) {
	before, after := brokerConfigs(retention("-1", "dynamic-default")), brokerConfigs()
	v := restartedWithConfigs(before, before)
	v.Snapshot.Settings[1] = unknown[[]facts.Setting]()
	if got := judged(t, SettingsInForce, v); got.Result != Unknown || !strings.Contains(got.Evidence, "connection refused") {
		t.Errorf("broker unreachable: %s: %s", got.Result, got.Evidence)
	}
	v = restartedWithConfigs(before, after)
	v.Snapshot.Dynamic = unknown[map[string]map[string]*string]()
	if got := judged(t, SettingsInForce, v); got.Result != Unknown || !strings.Contains(got.Evidence, `log.retention.ms was "-1"`) {
		t.Errorf("dynamic configs unknown: %s: %s", got.Result, got.Evidence)
	}
}

func TestSettingsInForce_OverrideCoversOnlyTheSameChange(t *testing.T) {
	v := restartedWithConfigs(brokerConfigs(staticConfig("num.io.threads", "16")), brokerConfigs(staticConfig("num.io.threads", "9")))
	first := judged(t, SettingsInForce, v)
	v.Accepted = []Acceptance{{Gate: SettingsInForce, Subjects: first.Subjects}}
	v.Step.Batch = []int32{2}
	v.Step.Baseline.InForce.Brokers = []int32{2}
	v.Snapshot.Settings[2] = v.Snapshot.Settings[1]
	if got := judged(t, SettingsInForce, v); got.Result != Pass || !got.Accepted {
		t.Errorf("broker 2 with the same change: %s: %s", got.Result, got.Evidence)
	}
	v.Snapshot.Settings[2] = known(brokerConfigs(staticConfig("num.io.threads", "1")), moment)
	if got := judged(t, SettingsInForce, v); got.Result != Fail {
		t.Errorf("broker 2 with another change: %s: %s", got.Result, got.Evidence)
	}
}

func TestSettingsKnown_RequiresConfigsBeforeARestart(t *testing.T) {
	for _, tt := range []struct {
		name     string
		edit     func(*facts.Snapshot)
		want     Result
		evidence string
	}{
		{"broker returns its configs", func(*facts.Snapshot) {}, Pass, "with known configs"},
		{"config request fails", func(s *facts.Snapshot) { s.Settings[1] = unknown[[]facts.Setting]() }, Fail, "does not return its configs: connection refused"},
		{"log directory request fails", func(s *facts.Snapshot) { s.LogDirs[1] = unknown[[]string]() }, Fail, "does not return its log directories"},
		{"registration is unknown", func(s *facts.Snapshot) { s.Registered = unknown[[]facts.Registration]() }, Unknown, "/brokers/ids"},
		{"broker not polled yet", func(s *facts.Snapshot) { delete(s.Settings, 1) }, Unknown, "not polled yet"},
		{"broker is already down", func(s *facts.Snapshot) {
			delete(s.Settings, 1)
			s.API[1], s.Running[1] = unknown[facts.API](), known(false, moment)
		}, Pass, "is unreachable, so its configs cannot be compared"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v := restartedWithConfigs(brokerConfigs(), brokerConfigs())
			tt.edit(&v.Snapshot)
			if got := judged(t, SettingsKnown, v); got.Result != tt.want || !strings.Contains(got.Evidence, tt.evidence) {
				t.Errorf("%s: %s\nwant %s with %s", got.Result, got.Evidence, tt.want, tt.evidence)
			}
		})
	}
}

// The configs of a rack of 300 brokers must fit into one journal entry and contain no secret.
func TestEffectiveConfig_IsCompactAndOmitsSecrets(t *testing.T) {
	all := map[int32][]facts.Setting{}
	for id := int32(1); id <= 300; id++ {
		list := brokerConfigs(retention("-1", "dynamic-default"), staticConfig("advertised.listeners", fmt.Sprintf("PLAINTEXT://broker-%d.%s:9092", id, strings.Repeat("long.", 40))),
			staticConfig("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required password=\"hidden\";"), staticConfig("ssl.cipher.suites", "hidden-password=hidden"))
		for i := range 60 {
			list = append(list, staticConfig(fmt.Sprintf("vendor.setting.%d", i), "value"))
		}
		all[id] = list
	}
	record := NewEffectiveConfig(all, nil)
	text, err := json.Marshal(record)
	if err != nil || len(text) > 100_000 || strings.Contains(string(text), "hidden") {
		t.Errorf("%d bytes, %v: %.300s", len(text), err, text)
	}
	var decoded EffectiveConfig
	if err := json.Unmarshal(text, &decoded); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(record, &decoded); diff != "" {
		t.Errorf("JSON round trip (-before +after):\n%s", diff)
	}
	for id, list := range all {
		if found := decoded.diff(id, list); len(found) > 0 {
			t.Fatalf("broker %d differs from its own recorded configs: %v", id, found)
		}
	}
}

func TestSettingsInForce_AnInstallationExplainsOnlyDefaults(t *testing.T) {
	byDefault := func(value string) facts.Setting {
		return facts.Setting{Name: "replica.lag.time.max.ms", Value: value, Source: "default"}
	}
	for before, want := range map[facts.Setting]Result{byDefault("10000"): Pass, staticConfig("replica.lag.time.max.ms", "10000"): Fail} {
		v := restartedWithConfigs(brokerConfigs(before), brokerConfigs(byDefault("30000")))
		v.Step.Installs = map[int32]string{1: "3.9.2"}
		if got := judged(t, SettingsInForce, v); got.Result != want {
			t.Errorf("from %+v, which is not in the file: %s: %s", before, got.Result, got.Evidence)
		}
	}
}
