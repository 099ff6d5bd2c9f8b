package preflight

import (
	"cmp"
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
)

// Cause is one thing to fix.
type Cause struct {
	ID       string `json:"id"` // a problem's ID, such as node-down, or a code, such as MIG202
	Headline string `json:"headline"`
	Evidence string `json:"evidence"`
	Action   string `json:"action"`
	// Recheck are the codes of blocking checks that cannot pass until it is fixed. They may hide another cause.
	Recheck []string `json:"recheck,omitempty"`
}

// Causes reduces the blocking checks to their root causes: problems first, then what was
// found, and last what could not be checked.
func (d Report) Causes() []Cause {
	out := []Cause{}
	for _, p := range d.Problems {
		if p.Command != nil && p.Command.Host == "" {
			p.Command = nil // it only shows more
		}
		out = append(out, Cause{ID: string(p.ID), Headline: p.Headline, Evidence: p.Cause, Action: status.Instruction(p.Action, p.Command)})
	}
	var unknown []Cause
	for _, f := range d.Findings {
		if !f.Blocks || f.Behind != "" {
			continue
		}
		switch i := slices.IndexFunc(d.Problems, func(p status.Problem) bool { return d.follows(f, p) }); {
		case i >= 0:
			out[i].Recheck = append(out[i].Recheck, f.Code)
		case f.Found():
			out = append(out, f.Cause())
		default:
			unknown = append(unknown, f.Cause())
		}
	}
	return append(out, unknown...)
}

// Cause is the finding as a cause of its own.
func (f Finding) Cause() Cause {
	c := Cause{ID: f.Code, Headline: f.Headline(), Evidence: f.Evidence, Action: f.ToDo}
	if len(f.Items) > 0 {
		c.Evidence, c.Action = cmp.Or(c.Evidence, f.Items[0].Seen), cmp.Or(c.Action, f.Items[0].Fix)
	}
	return c
}

// needEveryNode are the gates that a stopped node can make fail.
var needEveryNode = []string{gates.Inventory, gates.BrokersZK, gates.AllKRaft, gates.ISRFull, gates.NoOffline, gates.QuorumFormed, gates.ControllersReg}

func (d Report) follows(f Finding, p status.Problem) bool {
	gate := f.watchedBy()
	switch {
	case slices.Contains(p.Gates, gate) || slices.Contains(p.Hides, gate):
		return len(f.Items) == 0 || slices.Contains(needEveryNode, gate) // a finding has the better remedy
	case f.Code == codePlan:
		return d.Phase == nil
	case len(p.Nodes) == 0 || !slices.Contains(p.Gates, gates.Inventory):
		return false
	}
	return !f.Found() || f.row.NeedsEveryNode || slices.Contains(needEveryNode, gate)
}

// watchedBy is the gate for the same fault, or empty.
func (f Finding) watchedBy() string {
	if f.Gate != nil {
		return *f.Gate
	}
	return f.row.Gate
}
