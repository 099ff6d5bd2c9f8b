package main

import (
	"fmt"
	"strings"

	"migrator/internal/base/junit"
	"migrator/internal/preflight"
)

// junitSuite is one preflight as a report for CI servers: one case a check.
// Only what blocks fails the suite, as it does the exit code.
func junitSuite(doc preflight.Report) junit.Suite {
	var cases []junit.Case
	for _, f := range doc.Findings {
		c := junit.Case{Class: "preflight." + f.Severity, Name: f.Code + " " + f.Title}
		if f.Gate == nil { // its title states the fault, and a passing case must not
			c.Name = f.Code + " Rule out: " + f.Title
		}
		text := &junit.Text{Message: f.Evidence, Text: findingText(f)}
		switch {
		case f.Blocks && f.Verdict == "fail":
			c.Failure = text // found, and it blocks
		case f.Blocks:
			c.Error = text // cannot be ruled out, and that blocks
		case f.Verdict == "skipped" || f.Verdict == "unknown":
			c.Skipped = text // says nothing in this phase, or a warning that cannot be seen
		case f.Verdict == "fail":
			c.Out = strings.ToUpper(word(f)) + ": " + findingText(f)
		}
		cases = append(cases, c)
	}
	return junit.New("preflight "+doc.Name, cases)
}

// text is what was seen, where, and what to do about it.
func findingText(f preflight.Finding) string {
	var b strings.Builder
	for _, i := range f.Items {
		fmt.Fprintf(&b, "%s: %s\n%s\n", i.Where, i.Seen, i.Fix)
	}
	if len(f.Items) == 0 {
		fmt.Fprintf(&b, "%s\n", f.Evidence)
		if f.ToDo != "" {
			fmt.Fprintf(&b, "%s\n", f.ToDo)
		}
	}
	if f.Why != "" && f.Verdict != "pass" {
		fmt.Fprintf(&b, "why: %s (%s)\n", f.Why, f.Reference)
	}
	return b.String()
}
