package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"migrator/internal/preflight"
)

// explained are the rows of the registry that people ask for: by code, by its number
// alone or by the name of a gate. Without a wish it is all of them.
func explained(all []preflight.Registered, wishes []string) ([]preflight.Registered, error) {
	if len(wishes) == 0 {
		return all, nil
	}
	var out []preflight.Registered
	for _, wish := range wishes {
		i := slices.IndexFunc(all, func(r preflight.Registered) bool { return matchesQuery(wish, r) })
		if i < 0 {
			return nil, usagef("there is no code or gate named %q: codes look like %s, and `migrator findings` lists them all", wish, all[0].Code)
		}
		out = append(out, all[i])
	}
	return out, nil
}

func matchesQuery(wish string, r preflight.Registered) bool {
	plain := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToUpper(wish))
	return strings.EqualFold("MIG"+strings.TrimPrefix(plain, "MIG"), r.Code) || r.Gate != nil && strings.EqualFold(wish, *r.Gate)
}

// explainCodes says of each code what it means and what to do about it.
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
		fmt.Fprintf(&b, "  severity    %s\n  what to do  %s\n", consequence(r), remedy(r))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// consequence is what a code holds up, and who may decide otherwise.
func consequence(r preflight.Registered) string {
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

// remedy is what to do, where the places are named, and how to go on in spite of it.
func remedy(r preflight.Registered) string {
	const indent = "\n              "
	text := r.Remedy + indent + "`migrator preflight` lists each occurrence and how to fix it."
	accept := "preflight-availability"
	if r.Gate != nil {
		accept = *r.Gate
	}
	switch {
	case r.Severity == "warn":
		text += indent + fmt.Sprintf("If this is intended, add to migrations.yaml: waivers: [{code: %s, reason: \"...\"}]", r.Code)
	case r.Kind != nil && *r.Kind == "availability":
		text += indent + fmt.Sprintf("To override it: migrator gate override --gate %s --reason \"...\"", accept)
	}
	return text
}
