// Command nightly runs the long test suites of suites.yaml, and records in results.json
// the commit at which each one last passed. The Makefile runs it from the repository root.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

// selection is which suites to run.
type selection struct {
	names    []string // all if empty
	affected bool     // only those whose last pass is outdated
	budget   time.Duration
}

func main() {
	var sel selection
	list := flag.Bool("list", false, "show the state of each suite, and run none")
	flag.BoolVar(&sel.affected, "affected", false, "run only the suites whose paths have changed since their last pass")
	flag.DurationVar(&sel.budget, "budget", 0, "start no further suite that would end after this time")
	flag.Parse()
	sel.names = flag.Args()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	r := runner{root: ".", out: os.Stdout, now: time.Now}
	states, err := loadStates(r.root)
	switch {
	case err != nil:
	case *list:
		err = printStates(r.out, states)
	default:
		err = r.runAll(ctx, states, sel)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "nightly:", err)
		os.Exit(1)
	}
}

// choose keeps the order of the names, or else that of the states.
func (sel selection) choose(states []state) ([]state, error) {
	chosen := slices.Clone(states)
	if len(sel.names) > 0 {
		chosen = nil
	}
	for _, name := range sel.names {
		i := slices.IndexFunc(states, func(s state) bool { return s.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown suite %q; `make suites` lists them", name)
		}
		chosen = append(chosen, states[i])
	}
	return slices.DeleteFunc(chosen, func(s state) bool {
		return sel.affected && s.outdated == "" || sel.budget > 0 && s.unchanged
	}), nil
}

var errFailed = errors.New("not every suite passed")

// runAll continues after a failure. The first suite runs whatever it costs, so that repeated
// runs with a small budget still get through all of them.
func (r runner) runAll(ctx context.Context, states []state, sel selection) error {
	chosen, err := sel.choose(states)
	if err != nil {
		return err
	}
	var summary strings.Builder
	var left []string
	deadline := r.now().Add(sel.budget)
	for i, s := range chosen {
		if ctx.Err() != nil || i > 0 && sel.budget > 0 && r.now().Add(s.cost()).After(deadline) {
			left = append(left, s.Name)
			continue
		}
		fmt.Fprintf(r.out, "=== suite %s: %s\n", s.Name, cmp.Or(s.outdated, "its last pass still holds"))
		line, passed := r.run(ctx, s.suite)
		fmt.Fprintf(r.out, "=== suite %s %s\n", s.Name, line)
		fmt.Fprintf(&summary, "%-14s%s\n", s.Name, line)
		if !passed {
			err = errFailed
		}
	}
	switch {
	case len(chosen) == 0:
		summary.WriteString("No suite needs to run.\n")
	case len(left) > 0:
		fmt.Fprintf(&summary, "Not run: %s\n", strings.Join(left, " "))
	}
	fmt.Fprint(r.out, "\n", summary.String())
	return cmp.Or(err, ctx.Err())
}

func printStates(out io.Writer, states []state) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SUITE\tLAST PASS\tCOMMIT\tTIME\tCPU\tSTATE")
	for _, s := range states {
		pass := "-\t-\t-\t-"
		if !s.Passed.IsZero() {
			pass = fmt.Sprintf("%s\t%.8s\t%s\t%s", s.Passed.Format(time.DateOnly), s.Commit, s.cost(), time.Duration(s.CPUSeconds)*time.Second)
		}
		verdict := "current"
		if s.outdated != "" {
			verdict = "outdated: " + s.outdated
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", s.Name, pass, verdict)
	}
	return w.Flush()
}
