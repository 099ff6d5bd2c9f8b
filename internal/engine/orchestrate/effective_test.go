package orchestrate_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// keeps is a migration whose brokers keep records for ever by a dynamic setting.
func keeps(t *testing.T, arrange func(*simcluster.Cluster)) *dying {
	return dies(t, func(c *simcluster.Cluster) {
		c.SetDynamic("log.retention.ms", "-1")
		arrange(c)
	})
}

// stands follows until a gate fails, and wants no further broker to be touched.
func (d *dying) stands(gate, says string) status.Gate {
	d.t.Helper()
	d.says(gate + " fail")
	for _, g := range d.r.m.Status().Gates {
		if g.Name == gate && strings.Contains(g.Evidence, says) {
			return g
		}
	}
	d.t.Fatalf("no gate %s says %q:\n%s", gate, says, notPassing(d.r.m.Status()))
	return status.Gate{}
}

func TestARollStopsAtTheFirstBrokerThatLostASetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := keeps(t, func(c *simcluster.Cluster) { c.LoseSetting(1, "log.retention.ms") })
		defer d.r.end()
		g := d.stands(gates.SettingsInForce, `log.retention.ms was "-1" and is "604800000" on broker 1, although /config/brokers/<default> specifies a different value`)
		if !strings.Contains(g.ToDo, "--entity-name 1 --alter --add-config log.retention.ms=-1") {
			t.Errorf("to do: %s", g.ToDo)
		}
		time.Sleep(time.Minute)
		if n := d.performed("stop-2") + d.performed("stop-3"); n != 0 {
			t.Errorf("%d other brokers were stopped", n)
		}
		d.c.SetDynamic("log.retention.ms", "-1") // what the gate says to do
		if ok, last := d.r.follow(30 * time.Minute); !ok || len(d.c.Violations()) > 0 {
			t.Errorf("finished %t: %q; rules broken: %v", ok, last.Detail, d.c.Violations())
		}
	})
}

// Whoever cannot let migrator ask brokers says so once, for the whole migration.
func TestBrokersThatDoNotTellHoldTheRollUntilAPersonAcceptsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := keeps(t, func(c *simcluster.Cluster) { c.TellNoSettings(true) })
		defer d.r.end()
		d.stands(gates.SettingsKnown, "does not return its configs: not authorized")
		if n := d.performed("stop-1") + d.performed("stop-2") + d.performed("stop-3"); n != 0 {
			t.Errorf("%d brokers were stopped", n)
		}
		if err := d.r.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.SettingsKnown, Actor: "alice", Reason: "no such right here"}); err != nil {
			t.Fatal(err)
		}
		if ok, last := d.r.follow(30 * time.Minute); !ok {
			t.Errorf("never finished: %q\n%s", last.Detail, notPassing(last))
		}
	})
}
