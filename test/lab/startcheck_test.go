package lab_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/kafka/release"
	report "migrator/internal/preflight"
	"migrator/internal/preflight/findings"
	"migrator/internal/rehearse/lab"
)

// installation is a copy of a Kafka version, made of links, that a test may damage.
func installation(t *testing.T, version string) lab.Jars {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), version, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	home := filepath.Join(t.TempDir(), "kafka-"+version)
	runScript(t, `mkdir -p "$2/libs" "$2/config" && ln -s "$1"/libs/* "$2/libs"`, jars.Home, home)
	return lab.Jars{Version: version, Home: home}
}

func runScript(t *testing.T, script string, arguments ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", script, "sh"}, arguments...)...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// upgradeFindings are the warnings and blocks of preflight about `software`, as text.
func upgradeFindings(t *testing.T, yaml string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "migrations.yaml")
	write(t, file, yaml)
	_, out, errs := runMigrator(t.Context(), t, "preflight", "payments", "--config", file, "--json")
	var got report.Report
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatalf("%v\n%s%s", err, out, errs)
	}
	var b strings.Builder
	for _, f := range got.Findings {
		if findings.OfUpgrade(f.Code) && f.Code != "MIG454" && (f.Verdict == "fail" || f.Verdict == "unknown") {
			fmt.Fprintln(&b, f.Code, f.Evidence)
			for _, item := range f.Items {
				fmt.Fprintf(&b, "%s %s %s\n  %s\n", f.Code, item.Where, item.Seen, item.Fix)
			}
		}
	}
	return b.String()
}

// Each fault is made, must be named by preflight, and is then removed.
func TestStartCheck_NamesEachFaultBeforeANodeIsStopped(t *testing.T) {
	nightly(t)
	t.Parallel()
	old, next, java := installation(t, lab.DefaultVersion), installation(t, release.Newest), linkJava(t, "")
	runScript(t, `out=$(mktemp -d); javac --release 8 -nowarn -d "$out" -cp "$1/libs/*" testdata/plugins/*.java
		printf 'Premain-Class: example.Reporter\n' >"$out/manifest"
		for home in "$1" "$2"; do
			jar cfm "$home/libs/plugins.jar" "$out/manifest" -C "$out" example
			cp "$home/libs/plugins.jar" "$home/agent.jar"
			echo 'KafkaServer { example.Login required password="hunter2"; };' >"$home/config/jaas.conf"
		done; rm -r "$out"`, old.Home, next.Home)
	dir := filepath.Join(t.TempDir(), "lab")
	link := filepath.Join(dir, "nodes", "1", "kafka")
	c := startCluster(t, lab.Options{Dir: dir, Brokers: 1, Java: string(java),
		ExtraBroker: []string{"metric.reporters=example.Reporter,org.apache.kafka.common.metrics.JmxReporter"},
		JVM:         []string{"-javaagent:" + link + "/agent.jar", "-Djava.security.auth.login.config=" + link + "/config/jaas.conf"},
		BeforeBrokers: func(context.Context, *lab.Cluster) error {
			return errors.Join(os.Remove(link), os.Symlink(old.Home, link))
		}})
	y := quick()
	y.Name, y.Software = "payments", []lab.Jars{old, next}
	yaml := c.MigrationsYAML(y)
	properties, err := os.ReadFile(c.PropertiesPath(1))
	if err != nil {
		t.Fatal(err)
	}
	clean := func() {
		if found := upgradeFindings(t, yaml); found != "" {
			t.Fatalf("without a fault, preflight reports:\n%s", found)
		}
	}
	clean()

	const failingStart = "MIG448"
	const oauth = "listener.name.sso.oauthbearer.sasl."
	for _, tt := range []struct {
		name, damage, repair, config string
		want                         []string
	}{
		{name: "Java 11", want: []string{string(java), "11"}},
		{name: "agent", damage: `mv agent.jar aside`, repair: `mv aside agent.jar`, want: []string{next.Home + "/agent.jar", "-javaagent"}},
		{name: "JAAS file", damage: `mv config/jaas.conf aside`, repair: `mv aside config/jaas.conf`, want: []string{next.Home + "/config/jaas.conf", "-Djava.security.auth.login.config"}},
		{name: "plugin", damage: `mv libs/plugins.jar aside`, repair: `mv aside libs/plugins.jar`, want: []string{"example.Reporter", "metric.reporters"}},
		{name: "login module", damage: `mv libs/plugins.jar aside`, repair: `mv aside libs/plugins.jar`, want: []string{"example.Login"}},
		{name: "plugin that extends a removed class", config: "create.topic.policy.class.name=example.Policy", want: []string{"example.Policy", "create.topic.policy.class.name", "NoClassDefFoundError"}},
		{name: "OAuth URL", config: oauth + "oauthbearer.jwks.endpoint.url=https://idp.example.com/keys", want: []string{"allowed.urls"}},
		{name: "OAuth handler", config: oauth + "server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler", want: []string{oauth + "server.callback.handler.class", ".secured"}},
		{name: "trailing comma", config: "ssl.enabled.protocols=TLSv1.3,", want: []string{"Configuration 'ssl.enabled.protocols'"}},
		{name: "empty directory", damage: `mv libs aside`, repair: `mv aside libs`, want: []string{next.Home}},
		{name: "incomplete directory", damage: `mkdir aside; mv libs/kafka-raft-* aside`, repair: `mv aside/* libs; rmdir aside`, want: []string{next.Home, "java.lang.ClassNotFoundException"}},
		{name: "old JARs copied along", damage: `touch libs/kafka-clients-3.9.2.jar`, repair: `rm libs/kafka-clients-3.9.2.jar`, want: []string{next.Home, "3.9.2"}},
		{name: "real directory", damage: `mv "$1" "$1.link"; mkdir "$1"`, repair: `rmdir "$1"; mv "$1.link" "$1"`, want: []string{link, "ln"}},
		{name: "previous version deleted", damage: `mv "$2/libs" "$2/aside"`, repair: `mv "$2/aside" "$2/libs"`, want: []string{old.Home}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.name == "Java 11" {
				java.use(t, "11")
				defer java.use(t, "")
			}
			write(t, c.PropertiesPath(1), string(properties)+tt.config+"\n")
			defer write(t, c.PropertiesPath(1), string(properties))
			runScript(t, `cd "$3"; `+tt.damage, link, old.Home, next.Home)
			defer runScript(t, `cd "$3"; `+tt.repair, link, old.Home, next.Home)
			found := upgradeFindings(t, yaml)
			if t.Log(found); !lineMentions(found, append(tt.want, failingStart)...) || strings.Contains(found, "hunter2") {
				t.Errorf("want %q", tt.want)
			}
		})
	}
	for edit, want := range map[[2]string][]string{
		{"nodes/{id}/kafka", "nodes/zk1/kafka"}:          {"nodes/zk1/kafka", "ZooKeeper"},
		{`"-sfn"`, `"-sf"`}:                              {link, "ln -sfn"},
		{"version: " + release.Newest, "version: 4.3.2"}: {next.Home, "4.3.2"},
		{"nodes/{id}/kafka", "elsewhere-{id}"}:           {"libs", "elsewhere-1"},
	} {
		if found := upgradeFindings(t, strings.ReplaceAll(yaml, edit[0], edit[1])); !lineMentions(found, append(want, failingStart)...) {
			t.Errorf("want %q in:\n%s", want, found)
		}
	}
	clean()
	if starts, err := c.Starts(1); starts != 1 || err != nil {
		t.Errorf("the broker was started %d times: %v", starts, err)
	}
}
