package phases

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
)

// withDynamic sets cluster-wide dynamic broker configs from key-value pairs.
func withDynamic(s facts.Snapshot, pairs ...string) facts.Snapshot {
	all := map[string]*string{}
	for i := 0; i < len(pairs); i += 2 {
		all[pairs[i]] = &pairs[i+1]
	}
	s.Dynamic = known(map[string]map[string]*string{"<default>": all})
	return s
}

func plannedFile(b planner.Built, id int32) string {
	for _, s := range b.Plan.Steps {
		if sha := s.Writes(id); sha != "" {
			return string(b.Contents[sha])
		}
	}
	return ""
}

func TestBuild_HybridCopiesDynamicConfigsIntoFiles(t *testing.T) {
	plain := built(t, cluster.Hybrid, loaded())
	snap := withDynamic(loaded(), "log.retention.ms", "-1", "num.replica.fetchers", "4")
	b := built(t, cluster.Hybrid, snap)
	if b.Plan.Digest == plain.Plan.Digest {
		t.Error("plans with different files have the same digest")
	}
	if file := plannedFile(b, 2); !strings.Contains(file, "log.retention.ms=-1\n") || !strings.Contains(file, "num.replica.fetchers=4\n") {
		t.Errorf("broker 2 would delete records and discard its dynamic configs:\n%s", file)
	}
	if d := b.Plan.Steps[0].Diffs[0]; !strings.Contains(d.Unified, "+log.retention.ms=-1") || !strings.Contains(d.Unified, "this is the effective dynamic config") {
		t.Errorf("the change is not explained:\n%s", d.Unified)
	}
	if b := built(t, cluster.Load, withDynamic(provisioned(), "log.retention.ms", "-1")); strings.Contains(plannedFile(b, 2), "log.retention.ms") {
		t.Error("a dynamic config was copied into the file for migration mode")
	}
	memo := &planner.Memo{}
	for _, want := range []string{"-1", "5"} {
		b := built(t, cluster.Hybrid, withDynamic(loaded(), "log.retention.ms", want), func(in *planner.Inputs) { in.Memo = memo })
		if !strings.Contains(plannedFile(b, 1), "log.retention.ms="+want+"\n") {
			t.Errorf("with a cached earlier plan, the file does not contain %s", want)
		}
	}
}

func TestBuild_RequiresDynamicConfigs(t *testing.T) {
	for phase, snap := range map[cluster.Phase]facts.Snapshot{cluster.Load: provisioned(), cluster.Hybrid: loaded()} {
		snap.Dynamic = unknown[map[string]map[string]*string]("not allowed")
		if _, err := planner.Build(inputs(phase, snap)); err == nil || !strings.Contains(err.Error(), "dynamic configs are unknown: not allowed") {
			t.Errorf("%s: %v", phase, err)
		}
	}
	snap := provisioned()
	snap.Dynamic = known(map[string]map[string]*string{"1": {"ssl.x.password": nil}})
	if _, err := planner.Build(inputs(cluster.Load, snap)); err == nil || !strings.Contains(err.Error(), "ssl.x.password") || !strings.Contains(err.Error(), "Add it to the broker's properties file") {
		t.Errorf("secret missing from the properties file: %v", err)
	}
	if _, err := tryBack(t, migrated(t).s, func() facts.Snapshot {
		s := loaded()
		s.Dynamic = unknown[map[string]map[string]*string]("not allowed")
		return s
	}(), cluster.Initial); err != nil {
		t.Errorf("a revert must not require dynamic configs: %v", err)
	}
}

// A config change during a rolling restart does not restart a migrated broker again, unless the
// broker needs a new properties file to preserve that config.
func TestBuild_RestartsAKRaftBrokerOnlyToPreserveConfigs(t *testing.T) {
	snap := behind(t, loaded(), cluster.Hybrid, cluster.KRaft, 1)
	for _, tt := range []struct {
		key, value string
		again      bool
	}{{"message.max.bytes", "5", false}, {"log.retention.ms", "5", false}, {"log.retention.ms", "-1", true}} {
		steps := shape(built(t, cluster.Hybrid, withDynamic(snap, tt.key, tt.value)).Plan)
		if got := slices.ContainsFunc(steps, func(s string) bool { return strings.HasPrefix(s, "roll-broker-1:") }); got != tt.again {
			t.Errorf("%s=%s: restarted again %t, want %t: %v", tt.key, tt.value, got, tt.again, steps)
		}
	}
}

// Earlier releases ignored dynamic configs when they planned the rolling restart.
func TestLossy_ReportsOnlyHarmfulConfigLoss(t *testing.T) {
	early := built(t, cluster.Hybrid, loaded())
	late := built(t, cluster.Hybrid, withDynamic(loaded(), "log.retention.ms", "5000000000"))
	for _, tt := range []struct {
		name       string
		plan       planner.Built
		key, value string
		lost       string
	}{
		{"plan from an earlier release, harmless config", early, "message.max.bytes", "5", ""},
		{"plan from an earlier release, shorter retention", early, "log.retention.ms", "5", ""},
		{"plan from an earlier release, unlimited retention", early, "log.retention.ms", "-1", "records could be deleted"},
		{"plan from an earlier release, minimum ISR", early, "min.insync.replicas", "2", "fewer replicas"},
		{"plan from an earlier release, discarded dynamic configs", early, "num.replica.fetchers", "4", "discards all other dynamic configs"},
		{"unchanged configs", late, "log.retention.ms", "5000000000", ""},
		{"retention increased after approval", late, "log.retention.ms", "6000000000", "records could be deleted"},
		{"retention decreased after approval", late, "log.retention.ms", "4000000000", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			snap := withDynamic(loaded(), tt.key, tt.value)
			s := begin(t).at(cluster.Hybrid).approved(tt.plan.Plan).s
			contents := contentsOf(tt.plan)
			if got, sure := planner.Rerendered(s, migration(), snap, contents, nil); len(got) > 0 || !sure {
				t.Errorf("a dynamic config is reported as a change to migrations.yaml: %q", got)
			}
			got := planner.Lossy(s, migration(), snap, contents)
			if (len(got) > 0) != (tt.lost != "") || len(got) > 0 && !strings.Contains(got[0], tt.lost) {
				t.Errorf("%q, want %q", got, tt.lost)
			}
			other := migration()
			other.Nodes[0].Settings = append(other.Nodes[0].Settings, config.Setting{Key: "num.io.threads", Value: "9"})
			if got, _ := planner.Rerendered(s, other, snap, contents, nil); len(got) != 1 {
				t.Errorf("an edited migrations.yaml gives conflicts %q, want one", got)
			}
		})
	}
}

// withPerBroker sets dynamic configs for broker 2 only. An empty value represents a secret.
func withPerBroker(s facts.Snapshot, pairs ...string) facts.Snapshot {
	configs := map[string]*string{}
	for i := 0; i < len(pairs); i += 2 {
		configs[pairs[i]] = nil
		if pairs[i+1] != "" {
			configs[pairs[i]] = &pairs[i+1]
		}
	}
	s.Dynamic = known(map[string]map[string]*string{"2": configs})
	return s
}

// withProperties appends lines to the properties file of broker 2.
func withProperties(s facts.Snapshot, lines string) facts.Snapshot {
	file, _ := s.Files[2].Get()
	content := append(slices.Clone(file.Content), lines...)
	s.Files[2] = known(facts.File{Exists: true, SHA256: sum(content), Content: content, Mode: file.Mode})
	return s
}

const (
	login     = "listener.name.clients.scram-sha-512.sasl.jaas.config"
	storeKey  = "listener.name.clients.ssl.keystore.password"
	protocols = "listener.security.protocol.map"
)

// Earlier releases did not check for secrets that exist only as dynamic configs. A broker with such
// a secret fails to start in KRaft mode.
func TestLossy_ReportsABrokerThatWouldNotStart(t *testing.T) {
	hybrid, load, finalize := built(t, cluster.Hybrid, loaded()), built(t, cluster.Load, provisioned()), built(t, cluster.Finalize, dualWriting())
	for _, tt := range []struct {
		name  string
		phase cluster.Phase
		plan  planner.Built
		snap  facts.Snapshot
		why   string
	}{
		{"JAAS config missing from the file", cluster.Hybrid, hybrid, withPerBroker(loaded(), login, ""), "as a secret that cannot be copied"},
		{"keystore password missing from the file", cluster.Hybrid, hybrid, withPerBroker(loaded(), storeKey, ""), "as a secret that cannot be copied"},
		{"in migration mode the broker reads secrets first", cluster.Load, load, withPerBroker(provisioned(), login, ""), ""},
		{"migration mode without the controller listener", cluster.Load, load, withPerBroker(provisioned(), protocols, "PLAINTEXT:PLAINTEXT"), "fails to start in migration mode"},
		{"broker already runs in KRaft mode with the secret", cluster.Finalize, finalize, withPerBroker(dualWriting(), login, ""), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := planner.Lossy(begin(t).at(tt.phase).approved(tt.plan.Plan).s, migration(), tt.snap, contentsOf(tt.plan))
			if tt.why == "" && len(got) > 0 || tt.why != "" && (len(got) != 1 || !strings.Contains(got[0], "roll-broker-2: the approved properties file of broker 2 ") || !strings.Contains(got[0], tt.why)) {
				t.Errorf("%q, want %q", got, tt.why)
			}
		})
	}
}

// A plan that is canceled and then offered again with the same files would never finish.
func TestLossy_AcceptsANewlyBuiltPlan(t *testing.T) {
	for name, snap := range map[string]facts.Snapshot{
		"JAAS config also in the file":                 withPerBroker(withProperties(loaded(), login+"=x\n"), login, ""),
		"keystore password in the file":                withPerBroker(withProperties(loaded(), "ssl.keystore.password=x\n"), storeKey, "", "listener.name.clients.ssl.keystore.location", "/new.jks"),
		"password for a plaintext listener":            withPerBroker(loaded(), "listener.name.plaintext.ssl.keystore.password", ""),
		"protocol map with the controller listener":    withPerBroker(loaded(), protocols, "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"),
		"protocol map that makes a listener plaintext": withPerBroker(withProperties(loaded(), protocols+"=PLAINTEXT:PLAINTEXT,CLIENTS:SSL,CONTROLLER:PLAINTEXT\n"), protocols, "PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"),
		"threads, retention, addresses":                withPerBroker(loaded(), "num.io.threads", "64", "log.retention.ms", "-1", "advertised.listeners", "PLAINTEXT://other:9092"),
	} {
		t.Run(name, func(t *testing.T) {
			b := built(t, cluster.Hybrid, snap)
			if got := planner.Lossy(begin(t).at(cluster.Hybrid).approved(b.Plan).s, migration(), snap, contentsOf(b)); len(got) > 0 {
				t.Errorf("the new plan would be canceled immediately: %q", got)
			}
		})
	}
}

func contentsOf(b planner.Built) planner.Contents {
	return func(sha string) ([]byte, error) {
		if c, ok := b.Contents[sha]; ok {
			return c, nil
		}
		return nil, errors.New("not kept")
	}
}
