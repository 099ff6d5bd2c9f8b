package orchestrate

import (
	"context"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// A node that is started but not enabled stays down after a reboot. The provisioning plan enables
// its controllers. The status reports other cases, such as controllers provisioned by an earlier
// release and units that were changed later. Each node's service manager is queried at startup and
// after each plan. Later queries cover only the nodes that are not known to be enabled.

const (
	// recheckAfterFinding is how soon an operator's fix is detected.
	recheckAfterFinding = 5 * time.Minute
	// recheckAfterFailure applies after a failed query. It is long because sudo may log each
	// denial.
	recheckAfterFailure = time.Hour
)

// rebootCheck finds the nodes that would stay down after a reboot.
type rebootCheck struct {
	*env
	rec  *recorder
	eval *evaluator

	plan    string             // digest of the plan that was running in the previous iteration
	found   map[int32]string   // remedy by node; empty if the node is enabled
	next    time.Time          // time of the next check
	cancel  context.CancelFunc // nil if no check is running
	stale   bool               // a plan ended during the running check
	results chan map[int32]string
}

// startCheck starts a check if one is due. Until the controllers exist, preflight covers the
// brokers.
func (r *rebootCheck) startCheck(ctx context.Context) {
	running := ""
	if run := r.rec.state.Run; run != nil {
		running = run.Plan.Digest
	}
	if r.plan != "" && r.plan != running { // the plan has ended and may have enabled or disabled units
		r.found, r.next, r.stale = map[int32]string{}, time.Time{}, r.cancel != nil
	}
	r.plan = running
	if r.deps.StaysOff == nil || !r.eval.seen || r.rec.state.Phase == "" || r.eval.beforeProvisioning() || r.planChangesUnits() || r.cancel != nil || r.deps.Now().Before(r.next) {
		return
	}
	var nodes []config.Node
	for _, n := range r.rec.live.Nodes {
		if text, known := r.found[n.ID]; !known || text != "" {
			nodes = append(nodes, n)
		}
	}
	if len(nodes) == 0 {
		return
	}
	ctx, r.cancel = context.WithCancel(ctx)
	go func() {
		defer panics.Contain(ctx)
		r.results <- r.deps.StaysOff(ctx, nodes)
	}() // the channel buffers one result
}

// finishCheck stores the result of a check.
func (r *rebootCheck) finishCheck(result map[int32]string) {
	r.cancel()
	r.cancel = nil
	if r.stale || r.planChangesUnits() {
		r.stale = false
		return
	}
	r.next = r.deps.Now().Add(recheckAfterFailure)
	for id, text := range result {
		if text != "" && text != r.found[id] {
			r.deps.Log.Warn("a node is not configured to start at boot", "cluster", r.cfg.Name, "node", id, "what", text)
		}
		r.found[id] = text
	}
	if len(r.notEnabled()) > 0 {
		r.next = r.deps.Now().Add(recheckAfterFinding)
	}
}

// planChangesUnits reports whether the running plan enables or disables controllers.
func (r *rebootCheck) planChangesUnits() bool {
	return r.rec.state.Run != nil && r.rec.state.Run.Plan.Phase == cluster.Initial
}

// notEnabled returns the remedy for each node that does not start at boot. Controllers come first,
// because losing two can cost the quorum its majority.
func (r *rebootCheck) notEnabled() []string {
	var controllers, brokers []string
	for _, n := range r.rec.live.Nodes {
		switch text := r.found[n.ID]; {
		case text == "":
		case n.Role == cluster.Controller:
			controllers = append(controllers, text)
		default:
			brokers = append(brokers, text)
		}
	}
	return slices.Concat(controllers, brokers)
}
