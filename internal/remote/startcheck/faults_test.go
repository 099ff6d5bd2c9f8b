package startcheck

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

func TestWording_InstallationFaults(t *testing.T) {
	host, dir := remote.NewLocal(), t.TempDir()
	link, empty, mixed := dir+"/kafka", dir+"/empty", dir+"/mixed"
	if err := errors.Join(os.MkdirAll(mixed+"/libs", 0o700), os.Symlink(mixed, link),
		os.WriteFile(mixed+"/libs/kafka-clients-3.9.2.jar", nil, 0o600), os.WriteFile(mixed+"/libs/kafka-clients-4.1.1.jar", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	var faults []string
	add := func(found []string, err error) {
		if err != nil {
			t.Fatal(err)
		}
		faults = append(faults, found...)
	}
	add(checkLink(t.Context(), host, noderead.Link{Target: mixed, Path: link}, "4.1.1"))
	add(checkLink(t.Context(), host, noderead.Link{Target: empty, Path: dir, Replaces: true}, "4.1.1"))
	add(checkBack(t.Context(), host, []string{"ln", "-sfn", empty, link}, "3.9.2"))
	zooKeeper := jvm{argv: []string{"java", "-cp", link + "/libs/*", "org.apache.zookeeper.server.quorum.QuorumPeerMain"}}
	add(neighborFaults(Request{Software: config.Software{Version: "4.1.1"}}, link, []jvm{zooKeeper}), nil)
	_, fault, err := locate(t.Context(), host, config.Node{}, noderead.Link{Target: mixed, Path: link}, jvm{argv: []string{"java", "-cp", empty + "/libs/*", "kafka.Kafka"}})
	add([]string{fault}, err)
	got := strings.Join(faults, "\n")
	for _, want := range []string{
		"ln would not replace the symlink " + link,
		mixed + " contains the JARs of several Kafka versions (3.9.2, 4.1.1)",
		dir + " is a directory",
		"a revert would fail: " + empty + " contains no Kafka JARs",
		"ZooKeeper runs from " + link,
		"instead of through " + link + ", so it would restart with its present version",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestWording_ProbeFaults(t *testing.T) {
	process := jvm{cwd: "/", argv: []string{"java", "-javaagent:/opt/kafka/agent.jar", "-Djava.security.auth.login.config=/opt/kafka/jaas.conf", "-cp", "/opt/kafka/libs/*", "kafka.Kafka"}}
	configs := []setting{{"metric.reporters", "example.Reporter"}, {"sasl.server.callback.handler.class", "org.apache.kafka.common.security.oauthbearer.secured.Handler"}}
	p := probe{java: "/usr/bin/java", oldestJava: 17}
	p.plan(Request{}, process, move{from: []string{"/opt/kafka"}, to: "/opt/new", cwd: "/"}, configs)
	answer := "java\t11\n"
	for i := range len(p.checks) + 1 { // the last one is the properties file
		answer += fmt.Sprintf("fault\t%d\tREASON\n", i)
	}
	got := strings.Join(p.interpret(answer+"end\n", facts.StartCheck{Faults: ruleFaults("4.1.1", configs, process)}).Problems(), "\n")
	for _, want := range []string{
		"it would run on Java 11 (/usr/bin/java)",
		"/opt/new/agent.jar (for -javaagent) REASON",
		"/opt/new/jaas.conf (for -Djava.security.auth.login.config) REASON",
		"the class example.Reporter (in metric.reporters) REASON",
		"the login module REASON",
		"/opt/new is incomplete: REASON",
		"Kafka rejects its properties file: REASON",
		"oauthbearer.secured, which 4.0 removed",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}
