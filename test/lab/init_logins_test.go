package lab_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

func TestInit_DerivedKerberosAndOAuthLoginsReachDualWrite(t *testing.T) {
	nightly(t)
	t.Parallel()
	for name, setup := range map[string]func(*testing.T) secured{
		"Kerberos": func(t *testing.T) secured { kind, _ := kerberized(t, 2); return kind },
		"OAuth":    withOAuth,
	} {
		t.Run(name, func(t *testing.T) {
			kind := setup(t)
			kind.options.BrokerSettings, kind.options.ExtraController = nil, nil
			c, _ := kind.cluster(t)
			login := "kafka:\n  " + strings.Join(kind.yaml.Kafka, "\n  ") + "\nzookeeper:\n  " + strings.Join(kind.yaml.ZooKeeper, "\n  ")
			config := filepath.Join(t.TempDir(), "migrations.yaml")
			exit, out, errs := runMigrator(t.Context(), t, "init", "--zookeeper", c.ZooKeeperConnect(),
				"--command-config", writeFile(t, login), "--out", config)
			if t.Log(out, errs); exit != 0 {
				t.Fatalf("init exits %d", exit)
			}
			t.Log(read(t, config))
			op := newOperatorOf(t, c, "lab", withDerivedSecurity(t, c, read(t, config)))
			op.drive(6*time.Minute, func(s status.Status) bool {
				return s.RunStatus == status.NeedsApproval && s.Plan.Phase == cluster.Hybrid
			})
		})
	}
}

// withDerivedSecurity returns the lab's own file, whose commands init cannot discover, with the logins of init's file.
func withDerivedSecurity(t *testing.T, c *lab.Cluster, generated string) string {
	t.Helper()
	type section = map[string]any
	parse := func(text string) section {
		var file struct{ Migrations []section }
		if err := yaml.Unmarshal([]byte(text), &file); err != nil {
			t.Fatal(err)
		}
		return file.Migrations[0]
	}
	own, derived := parse(c.MigrationsYAML(quick())), parse(generated)
	for _, key := range []string{"zookeeper", "kafka", "quorum"} {
		maps.Copy(own[key].(section), derived[key].(section))
	}
	for _, key := range []string{"broker_defaults", "controller_defaults"} {
		logDirs, _ := own[key].(section)["settings"].([]any)
		settings, _ := derived[key].(section)["settings"].([]any)
		settings = slices.DeleteFunc(settings, func(s any) bool { return s.(section)["key"] == "log.dirs" })
		own[key].(section)["settings"] = append(settings, logDirs...)
	}
	text, err := yaml.Marshal(section{"migrations": []section{own}})
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
