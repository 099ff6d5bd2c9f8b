package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/preflight"
)

// explained returns the registry entries that match the queries, or all entries if there are no
// queries. A query is a code, the number of a code, or a gate name.
func explained(all []preflight.Registered, queries []string) ([]preflight.Registered, error) {
	if len(queries) == 0 {
		return all, nil
	}
	var out []preflight.Registered
	for _, query := range queries {
		i := slices.IndexFunc(all, func(r preflight.Registered) bool { return matchesQuery(query, r) })
		if i < 0 {
			return nil, usagef("there is no code or gate named %q: codes look like %s, and `migrator findings` lists them all", query, all[0].Code)
		}
		out = append(out, all[i])
	}
	return out, nil
}

func matchesQuery(query string, r preflight.Registered) bool {
	normalized := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToUpper(query))
	return strings.EqualFold("MIG"+strings.TrimPrefix(normalized, "MIG"), r.Code) || r.Gate != nil && strings.EqualFold(query, *r.Gate)
}

// explainCodes prints the meaning and the remedy of each code.
func explainCodes(w io.Writer, rows []preflight.Registered) error {
	var b strings.Builder
	for _, r := range rows {
		fmt.Fprintf(&b, "%s %s\n", r.Code, r.Title)
		if r.Gate != nil {
			fmt.Fprintf(&b, "  kind        gate %s: the statement is true when the gate passes\n", *r.Gate)
		} else if r.Why != "" {
			fmt.Fprint(&b, "  kind        preflight finding: the statement is true when it is reported\n")
		}
		if r.Why != "" {
			fmt.Fprintf(&b, "  why         %s (%s)\n", r.Why, r.Reference)
		}
		fmt.Fprintf(&b, "  severity    %s\n  what to do  %s\n", describeSeverity(r), describeRemedy(r))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// describeSeverity states whether a code blocks the migration and whether it can be overridden.
func describeSeverity(r preflight.Registered) string {
	switch {
	case r.Severity == "warn":
		return "warning: it does not block"
	case r.Severity == "info":
		return "information: it does not block"
	case r.Kind != nil && *r.Kind == "availability":
		return "it blocks to protect availability: an operator can override it"
	default:
		return "it blocks to protect data: it cannot be overridden"
	}
}

// describeRemedy explains how to fix a finding, list its occurrences, and waive or override it.
func describeRemedy(r preflight.Registered) string {
	const indent = "\n              "
	text := r.Remedy + indent + "`migrator preflight` lists each occurrence and how to fix it."
	gate := "preflight-availability"
	if r.Gate != nil {
		gate = *r.Gate
	}
	switch {
	case r.Severity == "warn":
		text += indent + fmt.Sprintf("If this is intended, add to migrations.yaml: waivers: [{code: %s, reason: \"...\"}]", r.Code)
	case r.Kind != nil && *r.Kind == "availability":
		text += indent + "To override it: " + cmdline.New(`migrator gate override --gate %v --reason "..."`, gate).String()
	}
	return text
}
