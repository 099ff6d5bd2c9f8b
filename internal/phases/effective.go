package phases

import (
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// ComparesConfigs says that a step compares what its brokers run with before and after
// their restart. Plans that earlier releases made do not.
func ComparesConfigs(step plan.Step) bool { return slices.Contains(step.Done, gates.SettingsInForce) }

// EffectiveConfigs is what a step must remember of its brokers' settings before it stops
// them; nil where it compares none.
func EffectiveConfigs(step plan.Step, snap facts.Snapshot, contents planner.Contents) *gates.EffectiveConfig {
	if !ComparesConfigs(step) {
		return nil
	}
	told, rewritten := map[int32][]facts.Setting{}, map[int32][]string{}
	for _, a := range step.Actions {
		if a.Kind != plan.Write || a.Node == nil {
			continue
		}
		if list, ok := snap.Settings[*a.Node].Get(); ok {
			told[*a.Node] = list
		}
		file, _ := snap.Files[*a.Node].Get()
		after, err := contents(a.After)
		if err != nil {
			continue // then it cannot be written either
		}
		if keys, err := configgen.Rewritten(file.Content, after); err == nil {
			rewritten[*a.Node] = keys
		}
	}
	return gates.NewEffectiveConfig(told, rewritten)
}

// Identities are what the brokers of a step must come back with. A broker whose last restart
// was never verified is held to its identity before that restart, so that a revert can restore
// it, and a new plan does not accept the fault.
func Identities(s record.State, step plan.Step, snap facts.Snapshot, contents planner.Contents) map[int32]gates.Identity {
	if !ComparesConfigs(step) {
		return nil
	}
	out := map[int32]gates.Identity{}
	for _, id := range step.Batch {
		identity, unverified := s.Unverified[id]
		mode, serves := snap.Mode(cluster.Node{ID: id, Role: cluster.Broker}).Get()
		if !unverified || s.Member() != nil { // a replacement may have another address
			if !serves {
				continue
			}
			identity = gates.IdentityOf(snap, id, mode)
		}
		file, _ := snap.Files[id].Get()
		if after, err := contents(step.Writes(id)); err == nil {
			identity = identity.Planning(file.Content, after)
		}
		out[id] = identity
	}
	return out
}
