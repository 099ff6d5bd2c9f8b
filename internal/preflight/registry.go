package preflight

import (
	"cmp"
	"slices"

	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// Registered is a line of the registry of codes: a gate or a finding.
type Registered struct {
	Code      string  `json:"code"`
	Gate      *string `json:"gate"` // null: no gate
	Severity  string  `json:"severity"`
	Kind      *string `json:"kind"`
	Title     string  `json:"title"` // of a gate: true when it passes; of a finding: true when it is there
	Why       string  `json:"why"`
	Reference string  `json:"reference"`
	Remedy    string  `json:"remedy"` // in general
}

// Weight is the severity, and of what blocks its kind.
func (r Registered) Weight() string {
	if r.Kind == nil {
		return r.Severity
	}
	return r.Severity + ", " + *r.Kind
}

// Registry is every code that preflight can show, in order.
func Registry() []Registered {
	block := string(findings.Block)
	out := []Registered{
		{Code: codePhase, Severity: block, Kind: kindOf(gates.Safety), Title: titlePhase, Remedy: "Make sure that every broker in migrations.yaml is reachable. The phase is determined from their modes."},
		{Code: codePlan, Severity: block, Kind: kindOf(gates.Safety), Title: titlePlan, Remedy: "Correct the reported problem in migrations.yaml or in the node's properties file."},
	}
	for _, g := range gates.All() {
		out = append(out, Registered{Code: g.Code, Gate: &g.Name, Severity: block, Kind: kindOf(g.Kind), Title: g.Title, Remedy: gates.Remedy(g.Name)})
	}
	for _, r := range findings.All() {
		out = append(out, Registered{Code: r.Code, Severity: string(r.Severity), Kind: kindOf(r.Kind), Title: r.Title, Why: r.Why, Reference: r.Reference, Remedy: findings.Remedy(r.Code)})
	}
	slices.SortStableFunc(out, func(a, b Registered) int { return cmp.Compare(a.Code, b.Code) })
	return out
}
