package preflight

import (
	"cmp"
	"slices"

	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// Registered is an entry in the registry of codes. It describes a gate or a finding.
type Registered struct {
	Code      string  `json:"code"`
	Gate      *string `json:"gate"` // nil if the code is not a gate
	Severity  string  `json:"severity"`
	Kind      *string `json:"kind"`
	Title     string  `json:"title"` // the passing condition of a gate, or the problem that a finding reports
	Why       string  `json:"why"`
	Reference string  `json:"reference"`
	Remedy    string  `json:"remedy"` // general advice, not specific to a cluster
}

// Weight returns the severity, followed by the kind if the code blocks.
func (r Registered) Weight() string {
	if r.Kind == nil {
		return r.Severity
	}
	return r.Severity + ", " + *r.Kind
}

// Registry returns every code that preflight can report, sorted by code.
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
