// Package changes lists everything that migrator changes on a cluster. The manual, the change
// request and each plan's summary are generated from its table. It is pure.
package changes

import (
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/phases/plan"
)

// ID names a row of the table. The journal stores it, so it never changes.
type ID string

// Scope is the condition under which migrator makes a change.
type Scope int

// The scopes.
const (
	// Always applies to a migration with either procedure.
	Always Scope = iota
	// Tuned applies only to the procedure tuned.
	Tuned
	// Repair is made when a fault requires it. With the procedure documented, it needs an approval.
	Repair
	// Revert applies to a revert with either procedure.
	Revert
	// OnRequest belongs to a command or a key that a migration does not need.
	OnRequest
)

// Change is one row of the table.
type Change struct {
	ID    ID
	Scope Scope
	// Name is a noun phrase for plans and the change request.
	Name                  string
	What, When, Why, Undo string
	// Documented is set if Kafka's documentation prescribes the change.
	Documented bool
	// Temporary is set if the change should not outlast the migration.
	Temporary bool
	// Actions make the change. Key is its config in the controllers' files. A change without
	// either is made outside a plan.
	Actions []plan.ActionKind
	Key     string
}

// Offer is a repair that the cluster needs, and that waits for an approval.
type Offer struct {
	ID      ID
	Subject string // the partitions or mechanisms, for display
}

// Describe names the repair and its subject.
func (o Offer) Describe() string {
	if o.Subject == "" {
		return Named(o.ID).Name
	}
	return Named(o.ID).Name + " (" + sanitize.Line(o.Subject) + ")"
}

// All returns the table.
func All() []Change { return slices.Clone(table) }

// Named returns a row, or the zero Change.
func Named(id ID) (row Change) {
	if i := slices.IndexFunc(table, func(c Change) bool { return c.ID == id }); i >= 0 {
		row = table[i]
	}
	return row
}

// BeyondGuide names the changes of these steps that Kafka's documentation does not prescribe.
func BeyondGuide(steps []plan.Step) []string {
	actions, keys := map[plan.ActionKind]bool{}, map[string]bool{}
	for _, s := range steps {
		for _, a := range s.Actions {
			actions[a.Kind] = true
		}
		for _, d := range s.Diffs {
			for _, key := range d.Temporary {
				keys[key] = true
			}
		}
	}
	names := []string{}
	for _, c := range table {
		made := keys[c.Key] || slices.ContainsFunc(c.Actions, func(k plan.ActionKind) bool { return actions[k] }) ||
			slices.ContainsFunc(steps, func(s plan.Step) bool { return s.ID == string(c.ID) || s.LimitsConnections && c.ID == ConnectionLimit })
		if made && !c.Documented {
			names = append(names, c.Name)
		}
	}
	return names
}
