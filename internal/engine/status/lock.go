package status

import "migrator/internal/phases/gates"

// withoutLock outranks the other causes: a service without the driver lock acts on
// none of them, and its journal may not describe the cluster.
func withoutLock(in Input) Cause {
	d, ok := in.Snapshot.Driver.Get()
	if !ok || d.Held || in.State.Finished {
		return Cause{}
	}
	c := Cause{ID: gates.OneDriver, urgent: true, Headline: faultOf(gates.OneDriver), Why: gates.WithoutLock(d), ToDo: gates.LockAction(d), Gates: []string{gates.OneDriver}}
	if d.Stale != "" {
		c.Headline, c.Why = "The data directory is out of date.", d.Stale
	}
	return c
}
