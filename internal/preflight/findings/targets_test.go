package findings

import (
	"strings"
	"testing"
)

func TestNamedIn_ExtractsTarget(t *testing.T) {
	for argv, want := range map[string]string{
		"systemctl start kafka":                            "unit kafka by systemctl",
		"sudo -n systemctl kill -s KILL kafka@1":           "unit kafka@1 by sudo -n systemctl",
		"systemctl is-active --quiet kafka.service":        "unit kafka.service by systemctl",
		"service kafka status":                             "service kafka by ",
		"docker stop --time=300 kafka-1":                   "container kafka-1 by docker",
		"docker compose -f /srv/compose.yaml start broker": "compose broker by docker compose -f /srv/compose.yaml",
		"docker-compose stop broker":                       "compose broker by docker-compose",
		"docker ps -q":                                     "",
		"systemctl daemon-reload":                          "",
		"/opt/bin/kafka start":                             "",
	} {
		got := ""
		if n, ok := NamedIn(Command{"start", strings.Fields(argv)}); ok {
			got = string(n.Kind) + " " + n.Name + " by " + strings.Join(n.Program, " ")
		}
		if got != want {
			t.Errorf("%s: %q, want %q", argv, got, want)
		}
	}
}
