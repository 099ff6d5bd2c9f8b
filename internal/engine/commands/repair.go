package commands

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/phases/gates"
)

func repair(in *Input, _ string) Command {
	switch holder, _ := in.Snapshot.Holder.Get(); {
	case in.RepairOffered:
		return possible()
	case in.Repairing:
		return observed("not-now", "a repair is running")
	case in.DirectConfigs:
		return possible()
	case holder.KRaft() || in.State.Onward:
		return observed("not-now", "no repair needs an approval, and the metadata has been migrated, so the KRaft controllers own the topic IDs")
	}
	switch lost, known := gates.LostTopicIDs(in.Snapshot); {
	case !known || !in.Snapshot.Holder.Known():
		return observed("not-now", "the topics or /controller have not been read yet; repeat the command").settling(true)
	case len(lost) == 0:
		return observed("no-plan", "no topic has an ID that migrator can write back; %s lists other faults", cmdline.For(in.Migration, "migrator preflight").Code())
	default:
		return possible()
	}
}
