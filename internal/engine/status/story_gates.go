package status

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// gateCause puts a failing gate into the words of a banner.
func gateCause(in Input, v gates.Verdict) Cause {
	c := Cause{ID: v.Gate, Headline: namingBatch(in, faultOf(v.Gate)), Why: v.Plain(), ToDo: v.ToDo, Gates: []string{v.Gate}}
	switch {
	case v.Gate == gates.QuorumFormed && !in.leader.Known():
		c.Headline, c.Why = "The controller quorum has no leader.", "no controller has won an election; "+withoutQuorum(&in)
		c.ToDo = "Do not restart brokers. Run `migrator quorum status " + in.Name + "` and follow its advice."
	case v.Gate == gates.HolderKRaft || v.Gate == gates.DualWrite:
		c.Why += loggedFaults(in)
	case v.Gate == gates.FilesOurs && in.State.Finished:
		c.ToDo = "Check that the change is intended before the node restarts. The node's page offers the recorded content."
	}
	return c.namingEdits(in, v.Gate).withImperative()
}

// loggedFaults names a controller that has resigned repeatedly, which explains gates that
// only see the elections. It is empty if there is none.
func loggedFaults(in Input) string {
	for _, n := range in.Inventory.Controllers {
		if lines, _ := in.Snapshot.Lines[n.ID].Get(); lines.Faults > 1 {
			return fmt.Sprintf("; %s has logged %d faults, most recently %q", n.Name(), lines.Faults, clip(lines.Fault))
		}
	}
	return ""
}

// namingEdits names the nodes and files in place of the hashes that a gate compares.
func (c Cause) namingEdits(in Input, gate string) Cause {
	if gate != gates.FilesOurs && gate != gates.BatchFile {
		return c
	}
	var ids []int32
	var paths []string
	for _, n := range in.Config.Nodes {
		if _, changed := in.changedFile(n.ID); changed {
			ids, paths = append(ids, n.ID), append(paths, n.Host+":"+n.Properties)
		}
	}
	if len(ids) > 0 {
		c.Nodes, c.Headline = ids, "The properties file of "+nodeList(in, ids)+" was modified outside migrator."
		c.Why = "the content differs from what migrator recorded, in " + humanize.List(paths, 3)
	}
	return c
}

// instruction finds the first sentence of a remedy that tells the operator what to do.
var instruction = regexp.MustCompile(`(?:^|\. )((?:Bring|Change|Check|Compare|Configure|Correct|Delete|Disable|Do|Find|First|Fix|Give|Grant|If|Install|Make|Move|Read|Rehearse|Restart|Restore|Run|Search|Set|Start|Stop|Unregister|Wait)\b|[^.]*\bso do not\b)`)

// withImperative moves the explanation with which a remedy begins to the cause.
func (c Cause) withImperative() Cause {
	at := instruction.FindStringSubmatchIndex(c.ToDo)
	if at == nil || at[2] == 0 {
		return c
	}
	c.Why, c.ToDo = strings.TrimSuffix(clip(c.Why), ".")+". "+strings.TrimSpace(c.ToDo[:at[2]]), c.ToDo[at[2]:]
	return c
}

// unknownFor is how long a gate may be unknown before that is news. Some gates read all of
// ZooKeeper first, which takes minutes on a large cluster.
func unknownFor(gate string) time.Duration {
	if slices.Contains([]string{gates.Preflight, gates.PreflightUse, gates.Parity, gates.StoresAgree}, gate) {
		return 10 * time.Minute
	}
	return 45 * time.Second
}

// unobserved is a fact that the migration has been waiting for in vain.
func unobserved(in Input) Cause {
	if in.State.Finished || in.Decision.Verb == phases.Ask {
		return Cause{}
	}
	step, open := in.State.OpenStep()
	if open && (step.Kind == plan.SoakEnd || step.Untimed()) {
		return Cause{}
	}
	for _, v := range in.Judgement.Verdicts {
		awaited := len(v.Blocks) > 0 && slices.ContainsFunc(v.Sets, func(key string) bool { return key != phases.WatchSet && key != phases.RevertSet })
		if v.Result == gates.Unknown && v.WaitsFor == "" && awaited && in.Now.Sub(v.Since) >= unknownFor(v.Gate) && !later(&in, v) && !underWay(in, v) {
			return Cause{ID: "unobserved", Nodes: v.Machines, Gates: []string{v.Gate}, Headline: "The migration is waiting for data that migrator cannot read.",
				Why: v.Plain(), ToDo: restoreAccess}
		}
	}
	return Cause{}
}

const restoreAccess = "Check migrator's connection and permissions for this source."

// waitingFor is the cause of a wait that has no diagnosis yet.
func waitingFor(in Input) string {
	v, ok := gates.FirstOf(in.Decision.Why)
	if !ok {
		return clip(in.Decision.Why)
	}
	if current, judged := in.Judgement.Verdict(v.Gate); judged {
		v = current.Verdict // the decision's evidence is shortened
	}
	return clip(v.Plain())
}
