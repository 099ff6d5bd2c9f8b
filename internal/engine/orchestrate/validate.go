package orchestrate

import (
	"slices"
	"strings"

	"migrator/internal/engine/commands"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/plan"
)

// checkFields rejects a command that is wrong in any state, such as one whose fields do more than its verb says.
func (c Command) checkFields(migration string) error {
	name, on := c.Row()
	takesGate, takesPlan := c.Verb == Advance || c.Verb == Withdraw, c.Verb == Advance
	approves := name == commands.Approve || name == commands.FleetApprove
	needsReason := name == commands.Override || name == commands.DeclareLost
	switch {
	case c.Confirm != "" && c.Confirm != migration:
		return refuse("wrong-name", 3, "the confirmation %q does not match the migration name %q; nothing was started", c.Confirm, migration).of("confirm")
	case c.Accept != "" && !takesGate, c.Skip != "" && !takesPlan:
		return refuse("usage", 2, "%s cannot override a gate or skip a plan; nothing was changed", c.Verb)
	case c.Skip != "" && c.Accept+c.Digest != "", needsReason && c.Digest != "":
		return refuse("usage", 2, "one request cannot both approve a plan and skip one or override a gate; nothing was changed")
	case !c.At.IsZero() && !approves:
		return refuse("usage", 2, "a start time applies only to the approval of a plan; nothing was changed").of("at")
	case needsReason && strings.TrimSpace(c.Reason) == "":
		return refuse("no-reason", 2, "a reason is required; nothing was changed").of("reason")
	case c.Verb == Drill && !slices.Contains([]string{"clean", "crash"}, c.Kind):
		return refuse("usage", 2, "the kind of a drill must be clean or crash, not %q", c.Kind).of("kind")
	default:
		return c.checkNodes(name, on)
	}
}

func (c Command) checkNodes(name commands.Name, on string) error {
	changesMember := slices.Contains([]commands.Name{commands.NodeAdd, commands.NodeReplace, commands.NodeRemove}, name)
	isKnown := changesMember || slices.Contains([]commands.Name{commands.NodeRestart, commands.NodeRestore, commands.NodeAccept}, name)
	switch isGroup := slices.Contains(commands.RestartGroups(), c.Nodes); {
	case c.Verb == Node && !isKnown:
		return refuse("usage", 2, "the kind must be add, replace, remove, restart, restore or accept, not %q", c.Kind).of("kind")
	case name == commands.NodeRestart && (c.Node != nil) == isGroup:
		return refuse("usage", 2, "specify either one node, or the nodes brokers, controllers or all").of("node")
	case c.Nodes != "" && (name != commands.NodeRestart || !isGroup):
		return refuse("usage", 2, "%q is not a node ID; nothing was changed", c.Nodes).of("node")
	case name == commands.NodeRestore && on != "":
		return refuse("usage", 2, "a restoration applies to the nodes of the current step: do not specify a node").of("node")
	case changesMember && on == "":
		return refuse("usage", 2, "specify the broker").of("node")
	}
	return nil
}

func (c Command) matches(digest string) bool { return digests.Match(c.Digest, digest) }

// approves reports whether the command asks for exactly this plan. The digest is not enough,
// because an operator can copy that of any plan from the status.
func (c Command) approves(p plan.Plan) bool {
	if !c.matches(p.Digest) {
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
