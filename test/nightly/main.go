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
	"sync"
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

// runAll continues after a failure. Background suites run beside the others, except
// under a budget, because their duration then depends on what else runs.
func (r runner) runAll(ctx context.Context, states []state, sel selection) error {
	chosen, err := sel.choose(states)
	if err != nil {
		return err
	}
	if len(chosen) == 0 {
		fmt.Fprintln(r.out, "No suite needs to run.")
		return nil
	}
	var foreground, background queue
	for _, s := range chosen {
		if s.Background && sel.budget == 0 {
			background.suites = append(background.suites, s)
		} else {
			foreground.suites = append(foreground.suites, s)
		}
	}
	var running sync.WaitGroup
	running.Go(func() { r.runQueue(ctx, &background, 0) })
	r.runQueue(ctx, &foreground, sel.budget)
	running.Wait()
	fmt.Fprint(r.out, "\n", foreground.summary, background.summary)
	if left := slices.Concat(foreground.left, background.left); len(left) > 0 {
		fmt.Fprintf(r.out, "Not run: %s\n", strings.Join(left, " "))
	}
	return cmp.Or(foreground.err, background.err, ctx.Err())
}

// queue is a sequence of suites and its outcome.
type queue struct {
	suites  []state
	summary string
	left    []string
	err     error
}

// runQueue runs the first suite whatever it costs, so that repeated runs with a small
// budget still get through all of them.
func (r runner) runQueue(ctx context.Context, q *queue, budget time.Duration) {
	deadline := r.now().Add(budget)
	for i, s := range q.suites {
		if ctx.Err() != nil || i > 0 && budget > 0 && r.now().Add(s.cost()).After(deadline) {
			q.left = append(q.left, s.Name)
			continue
		}
		fmt.Fprintf(r.out, "=== suite %s: %s\n", s.Name, cmp.Or(s.outdated, "its last pass still holds"))
		line, passed := r.run(ctx, s.suite)
		fmt.Fprintf(r.out, "=== suite %s %s\n", s.Name, line)
		q.summary += fmt.Sprintf("%-13s %s\n", s.Name, line)
		if !passed {
			q.err = errFailed
		}
	}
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
