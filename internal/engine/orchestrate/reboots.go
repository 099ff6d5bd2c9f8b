package orchestrate

import (
	"context"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// A node that was only started stays off when its machine reboots. The plan that
// provisions controllers sees to them since it can; those that an earlier release
// provisioned, and units that were changed since, are named in the status. Each
// node's manager is asked once after the start of the service and after each plan,
// and then only of the nodes that are not known to come back.

const (
	// recheckAfterFinding is how soon a person who typed what the status says is believed.
	recheckAfterFinding = 5 * time.Minute
	// recheckAfterFailure is for managers that do not answer: sudo may log each refusal.
	recheckAfterFailure = time.Hour
)

// rebootCheck finds the nodes that would stay off after a reboot.
type rebootCheck struct {
	*env
	rec  *recorder
	eval *evaluator

	plan    string             // digest of the plan that was running in the last turn
	found   map[int32]string   // by node: what to do, empty for one that comes back
	next    time.Time          // when to ask again
	cancel  context.CancelFunc // nil: nobody is asked now
	stale   bool               // a plan ended since
	results chan map[int32]string
}

// startCheck begins to ask when it is time. Before the controllers exist
// preflight tells of brokers.
func (r *rebootCheck) startCheck(ctx context.Context) {
	running := ""
	if run := r.rec.state.Run; run != nil {
		running = run.Plan.Digest
	}
	if r.plan != "" && r.plan != running { // it ended, and may have changed what starts with a host
		r.found, r.next, r.stale = map[int32]string{}, time.Time{}, r.cancel != nil
	}
	r.plan = running
	if r.deps.StaysOff == nil || !r.eval.seen || r.rec.state.Phase == "" || r.eval.atTheBeginning() || r.planChangesUnits() || r.cancel != nil || r.deps.Now().Before(r.next) {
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
	}() // there is room for one answer
}

// finishCheck takes an answer in.
func (r *rebootCheck) finishCheck(answer map[int32]string) {
	r.cancel()
	r.cancel = nil
	if r.stale || r.planChangesUnits() {
		r.stale = false
		return
	}
	r.next = r.deps.Now().Add(recheckAfterFailure)
	for id, text := range answer {
		if text != "" && text != r.found[id] {
			r.deps.Log.Warn("a node is not configured to start at boot", "cluster", r.cfg.Name, "node", id, "what", text)
		}
		r.found[id] = text
	}
	if len(r.notEnabled()) > 0 {
		r.next = r.deps.Now().Add(recheckAfterFinding)
	}
}

// planChangesUnits: the plan that runs enables controllers or disables them.
func (r *rebootCheck) planChangesUnits() bool {
	return r.rec.state.Run != nil && r.rec.state.Run.Plan.Phase == cluster.Initial
}

// notEnabled says of each node that stays off what to do, controllers first: two of
// them can be the majority.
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
