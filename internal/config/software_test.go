package config

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"migrator/internal/kafka/cluster"
)

func TestSoftware_RejectsInvalidUpgradePaths(t *testing.T) {
	const (
		bridge = `{version: 3.9.2, install: [use, "3.9.2", "{id}"], back: [use, "3.7.2"]}`
		four   = `{version: v4.1.1, install: [use, "4.1.1"], back: [use, "3.9.2"]}`
	)
	for _, tt := range []struct{ key, value, wantErr string }{
		{"route", "Express", ""},
		{"broker_defaults.software", "[" + four + "," + bridge + "]", ""},
		{"broker_defaults.software", "[" + four + "]", "the upgrade from 3.7.2 must go through 3.9"},
		{"controller_defaults.software", "null", "for all nodes in controller_defaults.software"},
		{"controller_defaults.software[0].version", "4.1.0", "use the same version for all"},
		{"broker_defaults.software[1].version", "4.0.0", "not a supported upgrade target: the path"},
		{"broker_defaults.software[1].version", "4.1", "write major.minor.patch, such"},
		{"broker_defaults.software[1].version", "3.9.1", "keep only one"},
		{"broker_defaults.software[0].back", "null", "back: missing"},
		{"broker_defaults.software[0].install", "ln -sfn /a /b", "because it does not run in a shell"},
		{"kafka.version", "2.3.1", "upgrades start from Apache Kafka 2.4"},
		{"kafka.version", "7.4.1", "such as 7.4.1-ccs"},
		{"broker_defaults.software[1].version", "8.1.0", "such as 8.1.0-ccs"},
		{"zookeeper.retire.stop", "[halt]", "retire.access: missing"},
	} {
		t.Run(tt.key+" "+tt.wantErr, func(t *testing.T) {
			raw, err := os.ReadFile("testdata/minimal.good.yaml")
			var doc any
			if err = errors.Join(err, yaml.Unmarshal(raw, &doc)); err != nil {
				t.Fatal(err)
			}
			for _, set := range [][2]string{{"kafka.version", "3.7.2"}, {"broker_defaults.software", "[" + bridge + "," + four + "]"}, {"controller_defaults.software", "[" + four + "]"}, {tt.key, tt.value}} {
				doc = setPath(doc, "migrations[0]."+set[0], set[1])
			}
			if raw, err = yaml.Marshal(doc); err != nil {
				t.Fatal(err)
			}
			f, err := Parse("migrations.yaml", raw)
			if tt.wantErr != "" {
				if problems := new(Problems); !errors.As(err, &problems) || len(problems.List) != 1 || !strings.Contains(err.Error(), tt.wantErr) {
					t.Errorf("got %v, want one error containing %q", err, tt.wantErr)
				}
				return
			}
			if err != nil || len(f.Warnings) > 0 {
				t.Fatal(err, f.Warnings)
			}
			if m := f.Migrations[0]; m.Bridge() != "3.9.2" || m.Installs(cluster.Series4) != "4.1.1" || !slices.Equal(m.Nodes[0].Software[0].Install, []string{"use", "3.9.2", "0"}) {
				t.Errorf("%+v", m.Nodes[0].Software)
			}
		})
	}
}

func TestSoftware_StartsFromOldAndConfluentVersions(t *testing.T) {
	for _, tt := range []struct{ from, bridge, route, wantErr string }{
		{"2.4.1", "3.9.2", "documented", "<nil>"},
		{"5.5.12-ccs", "7.9.2-ccs", "documented", "<nil>"},
		{"7.7.1-ccs", "7.9.2-ccs", "express", "<nil>"},
		{"3.5.2", "3.9.2", "express", "set route: documented"},
	} {
		raw, err := os.ReadFile("testdata/minimal.good.yaml")
		var doc any
		if err = errors.Join(err, yaml.Unmarshal(raw, &doc)); err != nil {
			t.Fatal(err)
		}
		for key, value := range map[string]string{"kafka.version": tt.from, "route": tt.route, "broker_defaults.software": "[{version: " + tt.bridge + ", install: [new], back: [old]}]"} {
			doc = setPath(doc, "migrations[0]."+key, value)
		}
		if raw, err = yaml.Marshal(doc); err != nil {
			t.Fatal(err)
		}
		f, err := Parse("migrations.yaml", raw)
		if !strings.Contains(fmt.Sprint(err), tt.wantErr) || err == nil && f.Migrations[0].Bridge() != tt.bridge {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}
