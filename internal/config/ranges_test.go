package config_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

// withNodes returns the minimal migrations.yaml with the given brokers and controllers.
func withNodes(t *testing.T, brokers, controllers string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	head, rest, ok := strings.Cut(string(data), "    brokers:\n")
	_, tail, more := strings.Cut(rest, "    soak:")
	if !ok || !more {
		t.Fatal("testdata/minimal.good.yaml has an unexpected layout")
	}
	if controllers == "" {
		controllers = "{id: 3001-3003, host: \"c[1:3]\"}"
	}
	return head + "    brokers:\n      - " + strings.ReplaceAll(brokers, "\n", "\n      - ") +
		"\n    controllers:\n      - " + strings.ReplaceAll(controllers, "\n", "\n      - ") + "\n    soak:" + tail
}

func describeNodes(m config.Migration) []string {
	var out []string
	for _, n := range m.Nodes {
		out = append(out, strings.TrimSpace(fmt.Sprintf("%d %s %s", n.ID, n.Host, n.Rack)))
	}
	return out
}

func TestRange_ExpandsToNodes(t *testing.T) {
	for name, c := range map[string]struct {
		brokers, controllers string
		want                 []string
	}{
		"Ansible syntax with round-robin racks": {`{id: 1-4, host: "kafka[08:11].example.com", rack: [a, b, c]}`, "",
			[]string{"1 kafka08.example.com a", "2 kafka09.example.com b", "3 kafka10.example.com c", "4 kafka11.example.com a"}},
		"ID placeholder in the host":         {`{id: 9-10, host: "kafka-{id}.example.com", rack: r1}`, "", []string{"9 kafka-9.example.com r1", "10 kafka-10.example.com r1"}},
		"shell syntax":                       {`{id: 1..2, host: "b{1..2}"}`, "", []string{"1 b1", "2 b2"}},
		"pdsh syntax":                        {`{id: 1-2, host: "b[1-2]"}`, "", []string{"1 b1", "2 b2"}},
		"without quotes":                     {`{id: 1-2, host: kafka[01:02].example.com, rack: a}`, "", []string{"1 kafka01.example.com a", "2 kafka02.example.com a"}},
		"range with the word to":             {`{id: 1 to 2, host: "b[1:2]"}`, "", []string{"1 b1", "2 b2"}},
		"letters":                            {`{id: 1-2, host: "db-[a:b]"}`, "", []string{"1 db-a", "2 db-b"}},
		"steps":                              {`{id: "[10:30:10]", host: "b[1:3]"}`, "", []string{"10 b1", "20 b2", "30 b3"}},
		"lists with gaps":                    {`{id: [1-2, 7], host: ["b[1:2]", other]}`, "", []string{"1 b1", "2 b2", "7 other"}},
		"commas":                             {`{id: "1,3", host: "b1, b3"}`, "", []string{"1 b1", "3 b3"}},
		"two ranges in a host":               {`{id: 1-4, host: "r[1:2]-[a:b]"}`, "", []string{"1 r1-a", "2 r1-b", "3 r2-a", "4 r2-b"}},
		"mixed with single nodes":            {"{id: 5, host: b5}\n{id: 1-2, host: \"10.0.0.[9:10]\"}", "", []string{"5 b5", "1 10.0.0.9", "2 10.0.0.10"}},
		"single node with an ID placeholder": {`{id: 5, host: "b{id}", rack: "a,b"}`, "", []string{"5 b5 a,b"}},
		"controllers":                        {"{id: 1, host: b1}", `{id: 3001-3005, host: "c{id}", rack: [a, b]}`, []string{"1 b1", "3001 c3001 a", "3002 c3002 b", "3003 c3003 a", "3004 c3004 b", "3005 c3005 a"}},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := config.Parse("f.yaml", []byte(withNodes(t, c.brokers, c.controllers)))
			if err != nil {
				t.Fatal(err)
			}
			want := c.want
			if c.controllers == "" {
				want = append(want, "3001 c1", "3002 c2", "3003 c3")
			}
			if diff := cmp.Diff(want, describeNodes(f.Migrations[0])); diff != "" {
				t.Errorf("nodes differ (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRange_OverridesApplyToEachNode(t *testing.T) {
	f, err := config.Parse("f.yaml", []byte(withNodes(t, `{id: 1-2, host: "b[1:2]", properties: "/other/{host}", commands: {stop: [halt, "{id}"]}}`, "")))
	if err != nil {
		t.Fatal(err)
	}
	n, _ := f.Migrations[0].Node(2)
	if n.Properties != "/other/b2" || !cmp.Equal(n.Commands.Stop, []string{"halt", "2"}) || !cmp.Equal(n.Commands.Start, []string{"lab", "start", "2"}) {
		t.Errorf("got %+v", n)
	}
}

func TestRange_ReportsErrorOnce(t *testing.T) {
	for name, c := range map[string]struct{ brokers, want string }{
		"fewer hosts than ids":   {`{id: 1-60, host: "b[01:59]"}`, `brokers[0].host: 59 hosts (b01 to b59) for 60 IDs (1 to 60): they are paired in order, so both ranges must have the same length`},
		"one host for all":       {`{id: 1-60, host: b1}`, `brokers[0].host: the same host for 60 IDs (1 to 60): make it a range too, such as "b[1:60]", or put {id} in it`},
		"several hosts, one id":  {`{id: 1, host: "b[1:3]"}`, `brokers[0].host: 3 hosts (b1 to b3) for 1 ID (1): they are paired in order, so both ranges must have the same length`},
		"fewer addresses":        {`{id: 1-3, host: "b{id}", access: {kind: ssh, address: "a[1:2]"}}`, `brokers[0].access.address: 2 addresses (a1 to a2) for 3 IDs (1 to 3): they are paired in order, so both ranges must have the same length`},
		"one address for all":    {`{id: 1-3, host: "b{id}", access: {kind: ssh, address: admin-09.x.org}}`, `brokers[0].access.address: the same address for 3 IDs (1 to 3): make it a range too, such as "admin-[09:11].x.org", or put {id} in it`},
		"malformed host range":   {`{id: 1, host: "b[1.3]"}`, `brokers[0].host: "b[1.3]" is not a hostname or address: write a range of hosts as "kafka[01:60].example.com"`},
		"duplicate ID":           {"{id: 3, host: x}\n{id: 1-9, host: \"b{id}\"}", `brokers[1].id: 3 is already the ID of another broker: IDs must be unique`},
		"more racks than nodes":  {`{id: 1-2, host: "b{id}", rack: [a, b, c]}`, `brokers[0].rack: 3 racks for 2 nodes: racks are assigned in round-robin order, so list at most one per node`},
		"descending range":       {`{id: 60-1, host: "b{id}"}`, `brokers[0].id: [60:1] is a descending range: write the smaller value first`},
		"range too large":        {`{id: 1-4000000000, host: "b{id}"}`, `brokers[0].id: more than 10000 nodes in one entry`},
		"a letter and a number":  {`{id: 1-2, host: "b[a:2]"}`, `brokers[0].host: [a:2] is a range from a to 2: use two numbers, or two letters of the same case`},
		"no host":                {`{id: 1-2}`, `brokers[0].host: missing: the nodes' hosts, such as "kafka[01:60].example.com" or "kafka-{id}.example.com"`},
		"invalid hostnames":      {`{id: 1-3, host: "b {id}"}`, `brokers[0].host: "b 1" is not a hostname or address`},
		"one file for all":       {`{id: 1-3, host: "b{id}", properties: /etc/server.properties}`, `brokers[0].properties: the file /etc/server.properties is already used by migrations[0].brokers[0] (broker 1), and two nodes cannot share it, because access: {kind: local} means this host: write {kind: ssh} if they are on other hosts`},
		"a port in the host":     {`{id: 1, host: "b1:9092"}`, `brokers[0].host: "b1:9092" must not include a port: write b1`},
		"a port for all brokers": {`{id: 1-3, host: "b{id}", port: 9092}`, `brokers[0].port: ` + "`" + `port` + "`" + ` is not valid for brokers: their listeners are read from their registration`},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := config.Parse("f.yaml", []byte(withNodes(t, c.brokers, "")))
			var problems *config.Problems
			if !errors.As(err, &problems) || len(problems.List) != 1 {
				t.Fatalf("want one problem, got %v", err)
			}
			if p := problems.List[0]; p.Path+": "+p.Message != "migrations[0]."+c.want || p.Line != 28+strings.Count(c.brokers, "\n") {
				t.Errorf("got  %s\nwant %s", p.In("f.yaml"), c.want)
			}
		})
	}
}
