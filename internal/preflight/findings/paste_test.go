package findings

import (
	"regexp"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/test/pastetest"
)

func firstFix(t *testing.T, s Survey, code string) string {
	t.Helper()
	items := judged(t, s, code).Items
	if len(items) == 0 {
		t.Fatalf("%s found nothing", code)
	}
	return items[0].Fix
}

func TestRemedies_AreSafeToPaste(t *testing.T) {
	for _, c := range []struct {
		name, code, start string
		survey            func(value string) Survey
	}{
		{"deletion marker", "MIG226", "zookeeper-shell.sh", func(v string) Survey {
			return withZnodes(map[string]*string{"/admin/delete_topics/" + v: nil})
		}},
		{"topic config", "MIG244", "kafka-configs.sh", func(v string) Survey {
			znodes := withTopic(v, `{"version":3,"topic_id":"`+otherID+`","partitions":{"0":[1,2]}}`)
			znodes["/config/topics/"+v] = settings(`"retention.ms":" 1"`)
			return withZnodes(znodes)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			pastetest.Check(t, c.start, func(v string) string { return firstFix(t, c.survey(v), c.code) })
		})
	}
	t.Run("unit", func(t *testing.T) {
		pastetest.Check(t, "systemctl", func(v string) string {
			return formatManagerCommand(config.Manager{Program: []string{"systemctl"}}, "enable", v)
		})
	})
}

// The prompt of zookeeper-shell.sh has quotes, but no escapes.
func TestRemedies_NameTheExactZnodeOrNone(t *testing.T) {
	command := regexp.MustCompile("`deleteall (?:([^\"'\\s`]+)|\"([^\"`]*)\")`\\.$")
	for _, v := range pastetest.Values() {
		path := "/config/brokers/" + v
		fix := firstFix(t, withZnodes(map[string]*string{path: settings("")}), "MIG233")
		displayed := strings.Join(strings.Fields(fix), " ")
		if m := command.FindStringSubmatch(displayed); m == nil || m[1] != "PATH" && m[1]+m[2] != path {
			t.Errorf("%q: %s", path, fix)
		}
	}
}
