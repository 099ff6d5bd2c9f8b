package phases

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// effect is the effect of a failing soak gate on the soak clock.
type effect int

const (
	pauses     effect = iota
	interrupts        // pauses the clock and is recorded; the soak continues with the new leader or broker
	resets
)

// restarting are the gates whose failure resets a strict soak.
var restarting = []string{gates.Parity, gates.DualWrite, gates.SameLeader, gates.NoOffline, gates.BrokersSteady, gates.CanaryHealthy}

// Patching three controllers causes up to three elections. More than that is instability.
const (
	maxElections   = 3
	electionWindow = time.Hour
)

// soakVerdict is the effect of one snapshot on the soak clock. Each text lists gates with their evidence.
type soakVerdict struct {
	reset, hold, interruption string
	resetBy                   string // the names of the gates in reset
	election                  bool
	first                     [resets + 1]gates.Reason // for each effect; a failing gate goes before an unknown one
}

// judgeSoak applies the policy that the plan was approved with.
func (c Clock) judgeSoak(j gates.Judgement, snap facts.Snapshot, limits plan.Limits, now time.Time) soakVerdict {
	if j.Set(SoakSet).Passing {
		return soakVerdict{}
	}
	leader, _ := j.Verdict(gates.SameLeader)
	out := soakVerdict{election: leader.Result == gates.Fail}
	texts, names := map[effect][]string{}, []string{}
	for _, v := range j.Verdicts {
		if v.Result == gates.Pass || !slices.Contains(v.Sets, SoakSet) {
			continue
		}
		e := pauses
		switch {
		case v.Result != gates.Fail || v.Harmless || !slices.Contains(restarting, v.Gate):
		case limits.TolerantSoak:
			e = c.tolerate(v, snap, out.election || j.Sync.State == gates.SyncStalled, limits.StepTimeout, now)
		default:
			e = resets
		}
		if first := out.first[e]; first.Gate == "" || first.Unknown && v.Result == gates.Fail {
			out.first[e] = v.Reason()
		}
		text := v.Gate + ": " + v.Evidence
		if e == resets && limits.TolerantSoak && v.Gate == gates.SameLeader {
			text += fmt.Sprintf(", after more than %d elections within an hour", maxElections)
		}
		if texts[e] = append(texts[e], text); e == resets {
			names = append(names, v.Gate)
		}
	}
	out.reset, out.resetBy, out.interruption = strings.Join(texts[resets], "; "), strings.Join(names, ","), strings.Join(texts[interrupts], "; ")
	if out.hold = strings.Join(slices.Concat(texts[interrupts], texts[pauses]), "; "); out.hold == "" && out.reset == "" {
		out.hold = "the soak gates were not evaluated"
		out.first[pauses] = gates.Reason{Summary: out.hold}
	}
	return out
}

// tolerate resets the clock only for what speaks against dual write.
func (c Clock) tolerate(v gates.Judged, snap facts.Snapshot, election bool, timeout time.Duration, now time.Time) effect {
	switch v.Gate {
	case gates.BrokersSteady:
		return interrupts
	case gates.SameLeader:
		if len(c.recentElections(now)) < maxElections {
			return interrupts
		}
	case gates.NoOffline:
		return pauses
	case gates.CanaryHealthy:
		if canary, ok := snap.CanaryStats.Get(); ok && canary.Lost == 0 && canary.Violations == 0 {
			return pauses
		}
	case gates.DualWrite:
		// A new active controller compares all of ZooKeeper before it writes again.
		resuming := election || len(c.Elections) > 0 && now.Sub(c.Elections[len(c.Elections)-1]) <= timeout
		if (resuming || v.Lagging) && now.Sub(v.Since) <= timeout {
			return pauses
		}
	}
	return resets
}

func (c Clock) recentElections(now time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(c.Elections), func(at time.Time) bool { return now.Sub(at) > electionWindow })
}

// noteElection keeps no more than the policy needs, however often the controllers fail.
func (c *Clock) noteElection(now time.Time) {
	recent := append(c.recentElections(now), now)
	c.Elections = recent[max(len(recent)-maxElections, 0):]
}
