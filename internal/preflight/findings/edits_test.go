package findings

import (
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
)

func TestZnodeArgument_IsOneWordInTheShell(t *testing.T) {
	for path, want := range map[string]string{
		"/config/users/<default>":  "/config/users/<default>",
		"/config/users/CN=a, O=b":  `"/config/users/CN=a, O=b"`,
		"/config/users/o'hara":     `"/config/users/o'hara"`,
		`/config/users/a" /b`:      "PATH",
		"/config/users/a\u202eb":   "PATH",
		"/config/users/a\x1b[2J b": "PATH",
	} {
		if got := znodeArgument(path); got != want {
			t.Errorf("%q: got %s, want %s", path, got, want)
		}
	}
}

func TestRemedies_PutZnodesThatBreakARestartFirst(t *testing.T) {
	beside := func(znodes map[string]*string) Survey {
		s := withZnodes(znodes)
		s.LogDirs[2] = known([]LogDir{{Path: "/d2/a", Offline: true}})
		return s
	}
	spaced := beside(withTopic("a b", `{"version":3,"topic_id":"`+otherID+`","partitions":{"0":[1,2]}}`))
	recreated := beside(nil)
	recreated.Snapshot.ClusterID = known(otherID)
	foreign := meta(func(d []facts.MetaProperties) []facts.MetaProperties { d[1].ClusterID = otherID; return d })
	foreign.LogDirs = recreated.LogDirs
	unmarked := beside(nil)
	for _, fact := range unmarked.Snapshot.Meta {
		dirs, _ := fact.Get()
		for i := range dirs {
			dirs[i].ClusterID = ""
		}
	}
	judgeAll(t, []seen{
		{"no directory has a cluster ID", unmarked, "MIG306", Found, "no cluster.id"},
		{"which does not prevent a restart", unmarked, "MIG274", Found, "Fix:Repair or replace"},
		{"a recreated cluster ID", recreated, "MIG274", Found, "znodes of MIG306 before"},
		{"a directory of another cluster", foreign, "MIG274", Found, "Fix:Repair or replace"},
		{"a space in a topic name", spaced, "MIG461", Found, "checkpoint"},
		{"which comes before a restart", spaced, "MIG274", Found, "znodes of MIG461 before"},
		{"an invalid quota", beside(map[string]*string{"/config/clients/c": settings(`"producer_byte_rate":"1MB"`)}), "MIG274", Found, "znodes of MIG251 before"},
		{"invalid features", beside(map[string]*string{"/feature": is("{")}), "MIG274", Found, "znodes of MIG209 before"},
		{"finalized features", beside(map[string]*string{"/feature": is(`{"version":1,"status":1,"features":{"a":{}}}`)}), "MIG274", Found, "Fix:Repair or replace"},
	})
}

func TestRemedies_EditAConfigZnodeAndNotifyTheBrokers(t *testing.T) {
	with := func(path, pairs string) Survey { return withZnodes(map[string]*string{path: settings(pairs)}) }
	judgeAll(t, []seen{
		{"a quota with a unit", with("/config/clients/c", `"producer_byte_rate":"1MB"`), "MIG251", Found, `config_change_ {"version":2,"entity_path":"clients/c"}`},
		{"a space in the name", with("/config/clients/a b", `"producer_byte_rate":1`), "MIG242", Found, `"entity_path":"clients/a\u0020b"`},
		{"a value that no broker can describe", with("/config/topics/orders", `"retention.ms":"1 day"`), "MIG244", Found, "`set /config/topics/orders 'JSON'`"},
	})
	s := with("/config/users/u", `"SCRAM-SHA-256":"salt=hunter2","producer_byte_rate":1`)
	if fix := judged(t, s, "MIG242").Items[0].Fix; strings.Contains(fix, "hunter2") {
		t.Errorf("the remedy shows a credential: %s", fix)
	}
}
