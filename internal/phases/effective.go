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

// ComparesConfigs reports whether a step compares its brokers' effective configs before and after
// their restart.
func ComparesConfigs(step plan.Step) bool { return slices.Contains(step.Done, gates.SettingsInForce) }

// EffectiveConfigs returns the configs that a step must record before it stops its brokers, or nil
// if the step does not compare configs.
func EffectiveConfigs(s record.State, step plan.Step, snap facts.Snapshot, contents planner.Contents) *gates.EffectiveConfig {
	if !ComparesConfigs(step) {
		return nil
	}
	reported, rewritten := map[int32][]facts.Setting{}, map[int32][]string{}
	for _, a := range step.Actions {
		if a.Kind != plan.Write || a.Node == nil {
			continue
		}
		// The last report of an unreachable broker may be from an earlier process, with another file.
		if list, ok := snap.Settings[*a.Node].Get(); ok && snap.API[*a.Node].Known() {
			reported[*a.Node] = list
		}
		after, err := contents(a.After)
		if err != nil {
			continue // the write action will fail too
		}
		if keys, err := configgen.Rewritten(startedWith(s, snap, *a.Node, contents), after); err == nil {
			rewritten[*a.Node] = keys
		}
	}
	for _, d := range step.Diffs {
		rewritten[d.Node] = append(rewritten[d.Node], d.Edited...)
	}
	return gates.NewEffectiveConfig(reported, rewritten)
}

// Identities returns the identity that each broker of a step must have after its restart. If a
// broker's last restart was never verified, the identity from before that restart applies, so that
// a revert can restore it and a new plan does not accept the fault.
func Identities(s record.State, step plan.Step, snap facts.Snapshot, contents planner.Contents) map[int32]gates.Identity {
	if !ComparesConfigs(step) {
		return nil
	}
	out := map[int32]gates.Identity{}
	for _, id := range step.Batch {
		identity := s.Nodes[id].Unverified
		mode, serves := snap.Mode(cluster.Node{ID: id, Role: cluster.Broker}).Get()
		if len(identity.Values) == 0 || s.Member() != nil { // a replacement may have another address
			if !serves {
				continue
			}
			identity = gates.IdentityOf(snap, id, mode)
		}
		if after, err := contents(step.Writes(id)); err == nil {
			identity = identity.Planning(startedWith(s, snap, id, contents), after)
		}
		out[id] = identity
	}
	return out
}
