package preflight

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// A rejected SSH key must be reported once, not by every gate that needs the host.
func TestReport_SkipsGatesOfUnreachableHosts(t *testing.T) {
	now := time.Unix(1000, 0)
	unread := facts.Unknown[facts.File]("authentication as ops in", "file", now)
	view := gates.View{Snapshot: facts.Snapshot{Files: map[int32]facts.Fact[facts.File]{1: unread, 2: unread}}, Phase: cluster.Initial, Expected: map[int32]string{1: "a", 2: "b"}, Now: now,
		Settings: gates.Settings{Inventory: cluster.Inventory{Brokers: []cluster.Node{{ID: 1, Role: cluster.Broker}, {ID: 2, Role: cluster.Broker}}}}}
	results, _ := gates.Judge(gates.Memory{}, view, []gates.Set{{Key: "test", Gates: []string{gates.FilesOurs}}})
	for name, row := range map[string]struct {
		unreachable []int32
		want        string
	}{
		"both hosts unreachable":                     {[]int32{1, 2}, "skipped"},
		"one host reachable with an unreadable file": {[]int32{1}, "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			report := Of(dryrun.Seen{Judgement: results}, config.Migration{})
			report.skipUnreachable(row.unreachable)
			for _, f := range report.Findings {
				if f.Gate != nil && (f.Verdict != row.want || f.Blocks != (row.want == "unknown")) {
					t.Errorf("%s, blocks %t; want %s", f.Verdict, f.Blocks, row.want)
				}
			}
		})
	}
}
