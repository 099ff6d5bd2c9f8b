package phases

import (
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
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
