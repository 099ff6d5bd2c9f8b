package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/junit"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

func newPreflightCommand() *cobra.Command {
	var path, report string
	var asJSON, all bool
	cmd := &cobra.Command{
		Use:   "preflight [NAME] [--config FILE]",
		Short: "check a cluster for problems that would stall the migration or lose data",
		Long: `preflight reads the cluster, and evaluates the gates of the next plan and all findings
("migrator findings" lists them). It changes nothing. It exits 3 if a check blocks, or if
a check that could block cannot be evaluated. It does not check whether another service
holds the cluster's lock.`,
		Example: "  migrator preflight\n  migrator preflight payments --config migrations.yaml --json\n  migrator preflight payments --config migrations.yaml --junit preflight.xml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadToRender(cmd, path, args)
			if err != nil {
				return err
			}
			p, err := process(cmd)
			if err != nil {
				return err
			}
			meter := newMeter(cmd.ErrOrStderr(), "znodes seen so far")
			meter.every = time.Second
			doc, err := preflight.Run(cmd.Context(), m, newLog(cmd, p.LogLevel), meter.tell)
			meter.end()
			if err != nil {
				return err
			}
			if report != "" {
				if err := junit.Write(report, junitSuite(doc)); err != nil {
					return err
				}
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), doc)
			} else {
				err = printFindings(cmd.OutOrStdout(), doc, all)
			}
			if err != nil || doc.Passed {
				return err
			}
			return &answered{code: exitRefused}
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	pathVar(cmd.Flags(), &report, "junit", "", "also write the checks to this file as JUnit XML")
	cmd.Flags().BoolVar(&all, "all", false, "also show the checks that pass")
	return cmd
}

// rank puts what blocks first, then warnings, then the rest.
func rank(f preflight.Finding) int {
	switch {
	case f.Blocks:
		return 0
	case f.IsWaived():
		return 2
	case f.Verdict == "fail" && f.Severity == string(findings.Warn):
		return 1
	case f.Verdict == "fail":
		return 2
	case f.Verdict == "unknown":
		return 3
	default:
		return 4
	}
}

const shownItems = 10

func printFindings(w io.Writer, doc preflight.Report, all bool) error {
	list := slices.Clone(doc.Findings)
	slices.SortStableFunc(list, func(a, b preflight.Finding) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Code, b.Code))
	})
	var b strings.Builder
	blocking, warnings, clear, behind := 0, 0, 0, 0
	for _, f := range list {
		switch rank(f) {
		case 0:
			blocking++
		case 1:
			warnings++
		case 4:
			if f.Behind {
				behind++
			} else {
				clear++
			}
			if !all {
				continue
			}
		}
		printFinding(&b, f)
	}
	if !all {
		fmt.Fprintf(&b, "%d of %d checks are clear (--all shows them)\n", clear, len(list))
		if behind > 0 {
			fmt.Fprintf(&b, "%d could not be judged; judge again once the cause is gone\n", behind)
		}
	}
	if doc.ClusterID == nil && blocking > 0 {
		b.WriteString("\nBegin with ZooKeeper, which could not be read: most checks wait for it. Is zookeeper.connect in migrations.yaml the one of the brokers' files, and reachable from here?\n")
	}
	if blocking == 0 {
		fmt.Fprintf(&b, "\n%s: nothing is in the way of the plan %s", doc.Name, doc.Plan)
	} else {
		fmt.Fprintf(&b, "\n%s: %d of %d checks are in the way of the plan %s", doc.Name, blocking, len(list), doc.Plan)
	}
	if warnings > 0 {
		fmt.Fprintf(&b, "; warnings: %d", warnings)
	}
	b.WriteString("\n")
	return printText(w, b.String())
}

// word is how a finding is marked: what a person has to do about it.
func word(f preflight.Finding) string {
	switch {
	case f.IsWaived():
		return "WAIVED"
	case f.Verdict == "fail" && f.Gate == nil && f.Severity != string(findings.Block):
		return strings.ToUpper(f.Severity)
	case f.Verdict == "fail" && f.Blocks:
		return "BLOCK"
	default:
		return strings.ToUpper(f.Verdict)
	}
}

func printFinding(b *strings.Builder, f preflight.Finding) {
	fmt.Fprintf(b, "%s %-7s %s\n", f.Code, word(f), f.Title)
	switch {
	case f.Verdict == "pass" || f.Verdict == "skipped" || len(f.Items) == 0:
		fmt.Fprintf(b, "       %s\n", f.Evidence)
		if f.ToDo != "" && f.Verdict != "pass" {
			fmt.Fprintf(b, "       what to do: %s\n", f.ToDo)
		}
	default:
		printItems(b, f)
	}
	if f.Waived != nil {
		fmt.Fprintf(b, "       waived: %s\n", *f.Waived)
	}
	if f.Why != "" && (f.Verdict == "fail" || f.Verdict == "unknown") {
		fmt.Fprintf(b, "       why: %s (%s)\n", f.Why, f.Reference)
	}
}

// printItems names the places, and each remedy once.
func printItems(b *strings.Builder, f preflight.Finding) {
	fix := ""
	for n, i := range f.Items {
		if n == shownItems {
			fmt.Fprintf(b, "       and %d more (--json lists all)\n", len(f.Items)-n)
			break
		}
		if fix != "" && i.Fix != fix {
			fmt.Fprintf(b, "       what to do: %s\n", fix)
		}
		fmt.Fprintf(b, "       %s: %s\n", i.Where, i.Seen)
		fix = i.Fix
	}
	fmt.Fprintf(b, "       what to do: %s\n", fix)
}
