package gates

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
)

// Judge answers every gate that a set names, once, and says of each set how
// often in a row it passed. It is a fold: the memory it returns goes into the
// next call; after a restart of the service the zero Memory does.
func Judge(prev Memory, v View, sets []Set) (Judgement, Memory) {
	if scan, _ := v.Snapshot.ZKTopics.Get(); v.CompleteScan && scan.Followed() {
		v.Snapshot.ZKTopics = facts.Unknown[facts.ZKTopics]("a complete scan has not finished", v.Snapshot.ZKTopics.Source(), time.Time{})
	}
	shared := &round{}
	next := prev.observe(&v, shared)
	v.Memory = next
	v.Snapshot.KeepPartitions()
	verdicts := judgeAll(&v, named(sets), shared)
	next.rememberResults(verdicts, v.Now)

	out := Judgement{At: v.Now, Sync: next.sync.Sync, Backlog: next.backlog, Sets: make(map[string]SetState, len(sets)), Verdicts: make([]Judged, 0, len(verdicts))}
	passing, causes := make(map[string]bool, len(verdicts)), map[string]bool{}
	for _, verdict := range verdicts {
		causes[verdict.WaitsFor] = true
		passing[verdict.Gate] = verdict.Result == Pass
		judged := Judged{Verdict: verdict, Since: next.since[verdict.Gate].at, Sets: setsWith(verdict.Gate, sets)}
		if verdict.Result != Pass {
			judged.Blocks = blockedBy(verdict.Gate, sets)
		}
		out.Verdicts = append(out.Verdicts, judged)
	}
	slices.SortFunc(out.Verdicts, func(a, b Judged) int {
		return cmp.Or(boolOrder(a.Result == Pass, b.Result == Pass), boolOrder(!causes[a.Gate], !causes[b.Gate]), cmp.Compare(a.Gate, b.Gate))
	})
	for _, set := range sets {
		passes := !slices.ContainsFunc(set.Gates, func(g string) bool { return !passing[g] })
		out.Sets[set.Key] = prev.sets[set.Key].count(set.Need, passes, v.Snapshot.Begun, v.Settings.PollInterval)
	}
	next.sets = cloneSets(out.Sets)
	return out, next
}

// setsWith are the keys of the sets that hold a gate.
func setsWith(gate string, sets []Set) []string {
	var keys []string
	for _, set := range sets {
		if slices.Contains(set.Gates, gate) {
			keys = append(keys, set.Key)
		}
	}
	return keys
}

// named are the gates of all sets, each once, sorted.
func named(sets []Set) []string {
	var names []string
	for _, set := range sets {
		names = append(names, set.Gates...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// judgeAll judges each gate by the facts, then lets one cause light one lamp:
// a gate that depends on a failing one reads unknown and names it.
func judgeAll(v *View, names []string, shared *round) []Verdict {
	out := make([]Verdict, len(names))
	for i, name := range names {
		out[i] = judgeOne(v, name, shared)
	}
	own := slices.Clone(out)
	for i, name := range names {
		g, _ := find(name)
		for _, dep := range g.DependsOn {
			if at, ok := slices.BinarySearch(names, dep); ok && own[at].Result == Fail {
				out[i] = waitsFor(own[i], own[at])
				break
			}
		}
	}
	sayOnce(v, names, own, out)
	return out
}

// sayOnce lets a gate rest on preflight where a finding, which says more, names the
// same fault.
func sayOnce(v *View, names []string, own, out []Verdict) {
	p, ok := v.Snapshot.Preflight.Get()
	if !ok {
		return
	}
	for _, preflight := range []string{Preflight, PreflightUse} {
		at, judged := slices.BinarySearch(names, preflight)
		if !judged || own[at].Result != Fail {
			continue
		}
		for i, name := range names {
			if out[i].Result == Fail && slices.Contains(p.Says, name) {
				out[i] = waitsFor(own[i], own[at])
			}
		}
	}
}

func judgeOne(v *View, name string, shared *round) Verdict {
	g, ok := find(name)
	if !ok {
		return Verdict{Gate: name, Kind: Safety, Evidence: "unknown gate",
			ToDo: "This version of migrator does not have this gate and can never pass it. Use the version that built the plan."}
	}
	l := &look{v: v, round: shared}
	g.judge(l)
	return l.verdict(g.Info)
}

func waitsFor(v, cause Verdict) Verdict {
	v.Result, v.Accepted, v.Subjects = Unknown, false, nil
	v.Evidence = fmt.Sprintf("depends on gate %s, which is failing: %s", cause.Gate, cause.Evidence)
	v.Summary, v.Impact, v.Action = cause.Summary, cause.Impact, cause.Action
	v.ToDo, v.WaitsFor = "See gate "+cause.Gate+".", cause.Gate
	return v
}

func blockedBy(gate string, sets []Set) []string {
	var out []string
	for _, set := range sets {
		if slices.Contains(set.Gates, gate) && set.Blocks != "" && !slices.Contains(out, set.Blocks) {
			out = append(out, set.Blocks)
		}
	}
	return out
}

func boolOrder(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	default:
		return 1
	}
}

// count adds one judged snapshot to a set's passes in a row. The first pass
// counts; then only snapshots begun at least a poll interval after the last
// that counted do, so a snapshot judged twice counts once.
func (s SetState) count(need int, passes bool, begun time.Time, interval time.Duration) SetState {
	if !passes {
		return SetState{Need: need}
	}
	s.Need = need
	if !s.Passing {
		return SetState{Passing: true, Good: 1, Counted: begun, Since: begun, Need: need}
	}
	if begun.After(s.Counted) && begun.Sub(s.Counted) >= interval {
		s.Good++
		s.Counted = begun
	}
	return s
}

// StepKey is the set before or after a step: when is "before" or "done".
func StepKey(id, when string) string { return "step/" + id + "/" + when }
