package status

import (
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
)

func logsAct(in *Input, id int32) *Act {
	return act("log", "Log", cmdline.For(in.Name, "migrator node logs --node %v", id))
}

func quorumAct(in *Input) *Act {
	return act("quorum", "Check the quorum", cmdline.For(in.Name, "migrator quorum status"))
}

func compareAct(in *Input) *Act {
	return act("compare", "Compare", cmdline.For(in.Name, "migrator migration compare"))
}

func gatesAct(in *Input) *Act {
	return act("gates", "Show the gates", cmdline.For(in.Name, "migrator status --all"))
}

func retryAct(in *Input) *Act { return act("retry", "Retry", cmdline.For(in.Name, "migrator retry")) }

func revertAct(in *Input, to cluster.Phase) *Act {
	a := act("revert", "Review the revert", cmdline.For(in.Name, "migrator revert --to %v", to))
	a.To = to
	return a
}

func preflightAct(in *Input) *Act {
	return act("preflight", "Show findings", preflightCommand(in.Name, in.Config.Source))
}

// is reports whether there is a command, with one of the verbs.
func (a *Act) is(verbs ...string) bool { return a != nil && slices.Contains(verbs, a.Verb) }
