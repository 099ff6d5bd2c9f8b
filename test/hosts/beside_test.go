package hosts_test

import (
	"encoding/json"
	"regexp"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// stopsAll ends every Kafka of its machine, as the stop script does that comes
// with Kafka.
const stopsAll = "#!/bin/sh\nkill -s TERM $(ps ax | grep ' kafka\\.Kafka ' | grep java | grep -v grep | awk '{print $1}')\n"

var dropInCommand = regexp.MustCompile(`printf .* daemon-reload`)

// TestControllersBesideBrokers: the brokers' machines get the controllers too, and
// the stop of either unit ends both. Preflight says so and what to type; whoever
// does that, and nothing else, comes to the end.
func TestControllersBesideBrokers(t *testing.T) {
	wantsHosts(t)
	m := startMachines(t, builtMigrator(t))
	for _, host := range []string{"k1", "k2", "k3"} {
		m.put(host, "/opt/kafka/bin/kafka-server-stop.sh", stopsAll)
		m.on(host, "chmod +x /opt/kafka/bin/kafka-server-stop.sh",
			"sed -i 's/^SuccessExitStatus=.*/ExecStop=\\/opt\\/kafka\\/bin\\/kafka-server-stop.sh/; s/^Restart=.*/Restart=on-abnormal/' /etc/systemd/system/kafka.service /etc/systemd/system/kafka-controller.service",
			"systemctl daemon-reload")
	}
	m.describes("k1", "k2", "k3")
	found := m.blocking()
	if len(found) != 6 {
		t.Fatalf("%+v, want the stop of each unit", found)
	}
	for _, f := range found {
		t.Log(f)
		typed := dropInCommand.FindString(f.Fix)
		if f.code != "MIG394" || typed == "" {
			t.Fatalf("%+v, want only stops that end others, with what to type", f)
		}
		m.on("k"+f.Where[len(f.Where)-1:], typed)
	}
	if left := m.blocking(); len(left) > 0 {
		t.Fatalf("still blocked after what it said was typed: %+v", left)
	}
	m.serves()
	m.drive(15*time.Minute, atRest(cluster.DualWrite))
	m.goesBack()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
}

// item is what blocks, in one place.
type item struct {
	code       string
	Where, Fix string
}

func (m *machines) blocking() (out []item) {
	m.t.Helper()
	said, err := m.try("exec", "ops", "migrator", "preflight", "payments", "--config", config, "--json")
	var doc struct {
		Findings []struct {
			Code   string
			Blocks bool
			Items  []item
		}
	}
	if jsonErr := json.Unmarshal([]byte(said), &doc); jsonErr != nil {
		m.t.Fatal(jsonErr, err)
	}
	for _, f := range doc.Findings {
		for _, i := range f.Items {
			if f.Blocks {
				i.code = f.Code
				out = append(out, i)
			}
		}
	}
	return out
}
