package remote

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote/sshlink"
	"migrator/internal/remote/sshtest"
)

// The hostname that Kafka advertises may not accept SSH connections.
func TestSSH_UsesAccessAddress(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	file, err := config.Parse("migrations.yaml", fmt.Appendf(nil, `migrations:
  - name: small
    zookeeper: {connect: "zk.invalid:2181"}
    kafka: {version: 3.9.2, bootstrap: ["b1.invalid:9092"]}
    drill: {kinds: [clean]}
    broker_defaults: &node
      access: {kind: ssh, address: "127.0.0.{id}:%d", user: %s, key_file: %s, known_hosts: %s, config: /dev/null}
      properties: "/etc/kafka/{id}.properties"
      logs: none
      log_dirs: ["/var/lib/kafka/{id}"]
      commands: {format: [format], start: [start], stop: [stop], running: [running]}
    controller_defaults: *node
    brokers: [{id: 2, host: "b{id}.invalid"}]
    controllers: [{id: 3-5, host: "c{id}.invalid"}]
`, server.Port, server.User, server.KeyFile, server.Known))
	if err != nil {
		t.Fatal(err)
	}
	var pool sshlink.Pool
	t.Cleanup(pool.Close)
	r, err := newSSH(&pool, file.Migrations[0].Nodes[0].Access).Run(t.Context(), []string{"echo", "here"})
	if err != nil || strings.TrimSpace(r.Stdout) != "here" {
		t.Errorf("got %+v, %v", r, err)
	}
}
