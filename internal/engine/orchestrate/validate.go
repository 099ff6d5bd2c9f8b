package orchestrate

import (
	"migrator/internal/phases/digests"
	"migrator/internal/phases/plan"
)

// checkFields rejects fields that would make a command do more than its verb says.
func (c Command) checkFields() error {
	switch {
	case c.Verb != Advance && c.Accept+c.Skip != "":
		return refuse("usage", 2, "%s cannot override a gate or skip a plan; nothing was changed", c.Verb)
	case c.Nodes != "" && "node-"+c.Kind != plan.NodeRestart:
		return refuse("usage", 2, "%q is not a node ID; nothing was changed", c.Nodes)
	case c.Skip != "" && c.Accept+c.Digest != "":
		return refuse("usage", 2, "a request that skips a plan cannot approve one or override a gate; nothing was changed")
	}
	return nil
}

// approves reports whether the command asks for exactly this plan. The digest is not enough,
// because an operator can copy that of any plan from the status.
func (c Command) approves(p plan.Plan) bool {
	if !digests.Match(c.Digest, p.Digest) {
		return false
	}
	switch c.Verb {
	case Advance:
		return !p.Revert
	case Revert:
		downgrade := c.To == plan.FormerSoftware && p.Of != ""
		return p.Revert && (c.To == p.Phase || downgrade)
	case Node:
		sameBroker := p.Member != nil && c.Node != nil && *c.Node == p.Member.Node
		return (sameBroker || len(p.Restarts) > 0) && p.Of == "node-"+c.Kind
	default:
		return false
	}
}
