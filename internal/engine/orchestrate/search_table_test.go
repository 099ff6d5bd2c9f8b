package orchestrate_test

import (
	"context"
	"errors"
	"slices"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// aboutTheRequest are the rejections of a possible command, for what it carries or for what happened while it waited.
var aboutTheRequest = []string{"no-digest", "stale-digest", "confirm", "wrong-name", "role", "window", "paused", "stopping"}

// decisionBasis is that of any command without subjects. It is empty while no command is possible.
func decisionBasis(s status.Status) string { return s.Command(commands.Rehearsal, "").Basis }

// sendAudited compares the answer to a command with the published table. If an earlier command has
// made a decision, it first sends this one from a page that is older than that.
func (h *hosts) sendAudited(ctx context.Context, c orchestrate.Command) error {
	m := h.active.m
	before := m.Status()
	if now := decisionBasis(before); h.oldPage != "" && now != "" && now != h.oldPage {
		stale := c
		stale.Basis = h.oldPage
		if refusal, wrote := h.send(ctx, stale); wrote || refusal != nil && refusal.Code != "outdated" {
			h.c.Violate(simcluster.RuleCommands, "%s from an old page: rejected with %+v, wrote %t", c.Verb, refusal, wrote)
		}
	}
	written := h.store.Len()
	refusal, wrote := h.send(ctx, c)
	name, on := c.Row()
	shown, after := before.Command(name, on), m.Status().Command(name, on)
	current := !h.changedBefore(c, before.Seq, written)
	staysImpossible := current && !shown.Possible && shown.Lasts == commands.Journaled
	switch staysPossible := current && shown.Possible && after.Possible; {
	case refusal == nil && wrote && staysImpossible:
		h.c.Violate(simcluster.RuleCommands, "%s %s was accepted, although the status said: %s", name, on, shown.WhyNot)
	case refusal == nil && wrote:
		h.oldPage = decisionBasis(before)
	case refusal == nil, refusal.Code == "journal":
	case wrote && !refusal.Paused:
		h.c.Violate(simcluster.RuleCommands, "%s %s was rejected, but changed the journal: %s", name, on, refusal.Message)
	case staysPossible && !slices.Contains(aboutTheRequest, refusal.Code):
		h.c.Violate(simcluster.RuleCommands, "%s %s is published as possible, but was rejected: %s", name, on, refusal.Message)
	}
	return h.answer
}

// changedBefore reports that the journal has gained another entry between a status and its answer to a command.
// written is the journal's length when the command was sent, which can be before the status of its last entry is published.
func (h *hosts) changedBefore(c orchestrate.Command, shown uint64, written int) bool {
	entries, _ := h.store.Read()
	next := slices.IndexFunc(entries, func(e journal.Entry) bool { return e.Seq > shown })
	if next < 0 {
		return false
	}
	earlierApproval := record.Kind(entries[next].Kind) == record.KindScheduled && c.Verb != orchestrate.Advance
	return next < written || earlierApproval || entries[next].Actor != c.Actor
}

// send reports whether the journal has gained an entry of the command's actor.
func (h *hosts) send(ctx context.Context, c orchestrate.Command) (refusal *orchestrate.Refusal, wrote bool) {
	store, known := h.store, h.store.Len()
	h.answer = h.active.m.Do(ctx, c)
	refusal, _ = errors.AsType[*orchestrate.Refusal](h.answer)
	if store.Len() == known {
		return refusal, false
	}
	entries, _ := store.Read()
	return refusal, slices.ContainsFunc(entries[known:], func(e journal.Entry) bool {
		startsScheduled := record.Kind(e.Kind) == record.KindApproved && h.answer != nil // in its approver's name
		return e.Actor == c.Actor && !startsScheduled
	})
}

// skippable returns the plan that the status offers to skip, or "".
func skippable(s status.Status) string {
	for _, c := range s.CommandTable.Targets(commands.Skip) {
		if c.Suggested {
			return c.On
		}
	}
	return ""
}
