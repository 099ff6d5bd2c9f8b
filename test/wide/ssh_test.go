package wide

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/draft"
	"migrator/internal/preflight/survey"
	"migrator/internal/remote/sshtest"
	"migrator/test/delayproxy"
	"migrator/test/simnodes"
	"migrator/test/testcmd"
)

// BenchmarkOverSSH times the inspection of init, and all of preflight, with one real sshd for each
// node. The hosts share this host's cores, so the run without a delay shows what that sharing costs.
// It needs root.
func BenchmarkOverSSH(b *testing.B) {
	program := filepath.Join(b.TempDir(), "migrator")
	testcmd.Run(b, "go", "build", "-o", program, "../../cmd/migrator")
	for _, hosts := range []int{6, 16, 32, 64} {
		for _, delay := range []time.Duration{0, 50 * time.Millisecond} {
			b.Run(fmt.Sprintf("%d-hosts/%s", hosts, delay), func(b *testing.B) { timeOverSSH(b, program, hosts-3, delay) })
		}
	}
}

func timeOverSSH(b *testing.B, program string, brokers int, delay time.Duration) {
	c, _, m := startCluster(b, brokers, 3, 2)
	found := draft.Cluster{ID: c.ClusterID()}
	var hosts strings.Builder
	own := map[any]string{} // all nodes of a simulated cluster have the same address
	for _, n := range m.Nodes {
		lines := startHost(b, n, delay)
		fmt.Fprintf(&hosts, "Host node-%d\n%s", n.ID, lines)
		own[n.ID] = writeFile(b, []byte(lines))
		if n.Role == cluster.Broker {
			found.Brokers = append(found.Brokers, draft.Broker{ID: n.ID, Host: fmt.Sprint("node-", n.ID)})
		}
	}
	sshConfig, entry := writeFile(b, []byte(hosts.String())), simnodes.ConfigEntry(m)
	for _, role := range []string{"brokers", "controllers"} {
		for _, node := range entry[role].([]map[string]any) {
			node["access"] = map[string]any{"kind": config.OverSSH, "config": own[node["id"]]}
		}
	}
	text, err := yaml.Marshal(map[string]any{"migrations": []any{entry}})
	if err != nil {
		b.Fatal(err)
	}

	begun := time.Now()
	if err := survey.InspectHosts(b.Context(), &found, &config.SSH{Config: sshConfig, MaxConnections: 1}); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(time.Since(begun).Seconds(), "init-s")

	begun = time.Now()
	out, err := exec.CommandContext(b.Context(), program, "preflight", "--config", writeFile(b, text)).CombinedOutput()
	b.ReportMetric(time.Since(begun).Seconds(), "preflight-s")
	if err != nil {
		b.Fatalf("%v: %s", err, out)
	}
}

// startHost returns the ssh_config lines of a host that sees only its own processes.
func startHost(b *testing.B, n config.Node, delay time.Duration) string {
	java := filepath.Join(filepath.Dir(n.Properties), "..", "java")
	class := map[cluster.Role]string{cluster.Broker: "kafka.Kafka", cluster.Controller: "not.started.Yet"}[n.Role]
	first := exec.CommandContext(b.Context(), "unshare", "--pid", "--mount-proc", "--kill-child", java, "-c", "read x", class, n.Properties)
	if _, err := first.StdinPipe(); err != nil {
		b.Fatal(err)
	}
	if err := first.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = first.Wait() })
	enter := fmt.Sprintf("nsenter --pid=/proc/%d/ns/pid_for_children --mount=/proc/%[1]d/ns/mnt", first.Process.Pid)
	server := sshtest.Start(b, "127.0.0.2", "ForceCommand exec "+enter+` sh -c "$SSH_ORIGINAL_COMMAND"`)
	host, port, _ := net.SplitHostPort(delayproxy.Start(b, fmt.Sprint(server.Address, ":", server.Port), delay).Address)
	known, err := os.ReadFile(server.Known)
	if err != nil {
		b.Fatal(err)
	}
	_, key, _ := strings.Cut(string(known), " ")
	server.Trust(fmt.Appendf(nil, "[%s]:%s %s", host, port, key))
	return fmt.Sprintf("HostName %s\nPort %s\nIdentityFile %s\nUserKnownHostsFile %s\n", host, port, server.KeyFile, server.Known)
}

func writeFile(b *testing.B, text []byte) string {
	path := filepath.Join(b.TempDir(), "file.yaml")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		b.Fatal(err)
	}
	return path
}
