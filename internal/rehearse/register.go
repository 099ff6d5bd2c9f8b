package rehearse

import (
	"errors"
	"strings"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// RefusedError is a pack that cannot be registered.
type RefusedError struct{ Why string }

func (e *RefusedError) Error() string { return "refused: " + e.Why }

// ExitCode is that of a refusal by a gate.
func (e *RefusedError) ExitCode() int { return 3 }

// Registration makes of a pack's folder what is registered with a migration.
// *RefusedError: it was altered, or it shows no green rehearsal of the whole.
func Registration(dir string) (gates.Rehearsal, error) {
	var r gates.Rehearsal
	pack, err := evidence.Read(dir)
	var altered *evidence.AlteredError
	switch {
	case errors.As(err, &altered):
		return r, &RefusedError{altered.Error()}
	case err != nil:
		return r, usage("%v", err)
	}
	if broken := Broken(Whole(pack)); len(broken) > 0 {
		return r, &RefusedError{"the evidence does not show a successful rehearsal of the whole procedure:\n" + strings.TrimSuffix(Promises(broken), "\n")}
	}
	if o := pack.Outcome; o != nil && !o.Passed {
		return r, &RefusedError{"the rehearsal did not pass: " + o.Why}
	}
	sum, err := evidence.Checksum(dir)
	if err != nil {
		return r, err
	}
	ended := pack.Plans[len(pack.Plans)-1].Ended
	if ended == nil {
		return r, &RefusedError{"the last plan in the evidence did not finish"}
	}
	return gates.Rehearsal{Pack: sum, Name: pack.Name, ClusterID: pack.ClusterID, Ended: *ended, Shape: pack.Shape,
		RestartSeconds: medianRestart(pack).Round(time.Second).Seconds()}, nil
}

func medianRestart(pack evidence.Pack) time.Duration {
	restarts := lists.Filter(pack.Steps, func(s evidence.Step) bool {
		return s.Kind == plan.Roll && s.Done != nil && s.Plan != cluster.Finalize // that plan restarts controllers
	})
	return lists.Median(lists.Map(restarts, func(s evidence.Step) time.Duration { return s.Done.Sub(s.Opened) }))
}
