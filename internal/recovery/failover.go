package recovery

import (
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// DiscardsDirectChanges is the confirmation for a failover during dual write, after which the new
// controller overwrites ZooKeeper with the metadata log.
const DiscardsDirectChanges = "discard the changes that only ZooKeeper has"

// MayDiscardDirectChanges reports that a plan restarts a working controller during dual write. The
// plans for a stalled or lost quorum do not count, because nothing can be applied through it first.
func (p *Plan) MayDiscardDirectChanges(o quorum.Observation) bool {
	health := quorum.Judge(o)
	restartsVoter := func(s Step) bool {
		return slices.Contains([]Kind{Stop, Configure, Restart}, s.Kind) && health.IsAlive(s.Node)
	}
	return p.state == cluster.StateMigration && health.Verdict.Commits() && slices.ContainsFunc(p.Steps, restartsVoter)
}

// WithDirectChanges makes the operator confirm the loss of these changes, or that they are unknown.
func WithDirectChanges(p Plan, changes []string, unknown error) Plan {
	const effect = "This plan causes a controller failover, which discards the changes that only ZooKeeper has. "
	switch {
	case unknown != nil:
		p.Found = append(p.Found, "ZooKeeper cannot be compared with the metadata log: "+unknown.Error()+".")
		p.Price = append(p.Price, effect+"Whether there are any is unknown. Make both readable, and repeat this command.")
	case len(changes) > 0:
		p.Price = append(p.Price, effect+"To keep them, repeat them with --bootstrap-server, and then repeat this command: "+
			humanize.List(changes, 20)+".")
	default:
		return p
	}
	p.Sentences = append(p.Sentences, DiscardsDirectChanges)
	p.computeDigest()
	return p
}
