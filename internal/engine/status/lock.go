package status

import "migrator/internal/phases/gates"

// withoutLock outranks the other causes: a service without the driver lock acts on
// none of them, and its journal may not describe the cluster.
func withoutLock(in *Input, _ []Problem) []Problem {
	d, ok := in.Snapshot.Driver.Get()
	if !ok || d.Held || in.State.Finished {
		return nil
	}
	c := Problem{causeID: gates.OneDriver, rank: urgent, Headline: faultOf(gates.OneDriver),
		Cause: gates.WithoutLock(d), Action: gates.LockAction(d), Gates: gates.LostLock.Gates()}
	if d.Stale != "" {
		c.Headline, c.Cause = "The data directory is out of date.", d.Stale
	}
	return []Problem{c}
}
