package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/gates"
)

// laggingBrokers counts partitions and names brokers.
func laggingBrokers(in Input) Cause {
	aboutISR := []string{gates.ISRWithout, gates.ISRFull, gates.ISRAsBefore, gates.ISRWhole}
	var held []string
	since := in.Now
	for _, v := range in.Judgement.Verdicts {
		if v.Result == gates.Fail && slices.Contains(aboutISR, v.Gate) && matters(in, v) {
			if held = append(held, v.Gate); !v.Since.IsZero() && v.Since.Before(since) {
				since = v.Since
			}
		}
	}
	partitions, ok := in.Snapshot.Partitions().Get()
	if len(held) == 0 || !ok {
		return Cause{}
	}
	behind, frozen, short := map[int32]bool{}, map[int32]bool{}, 0
	for _, p := range partitions {
		if len(p.ISR) >= len(p.Replicas) {
			continue
		}
		short++
		if lines, _ := in.Snapshot.Lines[p.Leader].Get(); p.HasLeader && lines.FreezesISR() {
			frozen[p.Leader] = true
		}
		for _, id := range p.Replicas {
			if !slices.Contains(p.ISR, id) {
				behind[id] = true
			}
		}
	}
	if short == 0 {
		return Cause{}
	}
	ids := slices.Sorted(maps.Keys(behind))
	c := Cause{ID: "lagging", Nodes: ids, Gates: held, Why: humanize.Count(short, "under-replicated partition", "under-replicated partitions"), ToDo: "No action is needed yet. Replicas catch up automatically."}
	c.Headline = "Waiting for " + nodeList(in, ids) + " to rejoin the ISR."
	waited := in.Now.Sub(since)
	overdue := waited > patience || in.State.Blocked != nil && in.State.Blocked.TimedOut() || slices.Contains(held, gates.ISRWhole)
	if overdue {
		c.ToDo = fmt.Sprintf("Wait while the under-replicated partitions decrease. If they do not, check the server log: `migrator logs %s --node %d`.", in.Name, ids[0])
		if c.Headline = fmt.Sprintf("%s %s not rejoined the ISR.", humanize.Capitalize(nodeList(in, ids)), humanize.Plural(len(ids), "has", "have")); waited > patience {
			c.Headline = strings.TrimSuffix(c.Headline, ".") + " after " + long(waited) + "."
		}
	}
	if down := slices.DeleteFunc(unreachable(&in, in.Inventory.Brokers), func(id int32) bool { return !behind[id] }); len(down) > 0 {
		c.ToDo = "Bring " + nodeList(in, down) + " back. Replicas then catch up automatically."
	}
	if slices.Contains(held, gates.ISRWithout) {
		c.Why += ", so another restart now would stop writes"
	}
	if leaders := slices.Sorted(maps.Keys(frozen)); len(leaders) > 0 {
		c.Why += "; a Kafka bug keeps " + nodeList(in, leaders) + " from changing any ISR until a restart"
		if c.ToDo = "No action is needed yet. migrator restarts such a broker first if that is safe."; overdue {
			c.ToDo = "Restart " + nodeList(in, leaders) + " with the current configuration, one broker at a time. Waiting does not help."
		}
	}
	return c
}
