// Command nightly runs the long test suites of suites.yaml, and records the commit at which
// each one last passed. The Makefile runs it from the repository root.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"text/tabwriter"
	"time"
)

func main() {
	var sel selection
	list := flag.Bool("list", false, "show the state of each suite, and run none")
	flag.BoolVar(&sel.affected, "affected", false, "run only the suites whose paths have changed since their last pass")
	release := flag.Bool("publish", false, "write the results of a release to "+releasedResults)
	groups := flag.String("groups", "", "select the suites of these groups")
	files := flag.String("files", "", "select the suites that a change to these paths affects")
	flag.StringVar(&sel.since, "since", "", "select the suites that the change since this commit affects")
	flag.BoolVar(&sel.failed, "failed", false, "run only the tests that failed in the last run")
	flag.DurationVar(&sel.budget, "budget", 0, "start no further suite that would end after this time")
	flag.Parse()
	sel.names, sel.groups, sel.files = flag.Args(), strings.Fields(*groups), strings.Fields(*files)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	r := runner{root: ".", out: os.Stdout, now: time.Now}
	states, err := loadStates(r.root)
	switch {
	case err != nil:
	case *list:
		err = r.list(states, sel)
	case *release:
		if err = publish(r.root, states); err == nil {
			err = r.list(states, selection{}) // it shows the passes that preceded a later fix
		}
	default:
		err = r.runAll(ctx, states, sel)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "nightly:", err)
		os.Exit(1)
	}
}

var errFailed = errors.New("not every suite passed; after a fix, `make nightly FAILED=1` repeats the failed tests")

// runAll continues after a failure. Background suites run beside the others, except
// under a budget, because their duration then depends on what else runs.
func (r runner) runAll(ctx context.Context, states []state, sel selection) error {
	chosen, err := sel.choose(r.root, slices.SortedStableFunc(slices.Values(states), stalestFirst))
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
		line, passed := r.run(ctx, s)
		fmt.Fprintf(r.out, "=== suite %s %s\n", s.Name, line)
		q.summary += fmt.Sprintf("%-13s %s\n", s.Name, line)
		if !passed {
			q.err = errFailed
		}
	}
}

// list prints the selected suites by group.
func (r runner) list(states []state, sel selection) error {
	chosen, err := sel.choose(r.root, states)
	if err != nil {
		return err
	}
	if len(chosen) == 0 {
		fmt.Fprintln(r.out, "No suite needs to run.")
		return nil
	}
	w := tabwriter.NewWriter(r.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "GROUP AND SUITE\tLAST PASS\tCOMMIT\tTIME\tCPU\tSTATE")
	for i, s := range chosen {
		if i == 0 || chosen[i-1].group.Name != s.group.Name {
			fmt.Fprintf(w, "%s\t\t\t\t\truns %s\n", s.group.Name, occasions[s.group.Tier])
		}
		pass := "-\t-\t-\t-"
		if !s.Passed.IsZero() {
			pass = fmt.Sprintf("%s\t%.8s\t%s\t%s", s.Passed.Format(time.DateOnly), s.Commit, s.cost(), time.Duration(s.CPUSeconds)*time.Second)
		}
		verdict := "current"
		if s.outdated != "" {
			verdict = "outdated: " + s.outdated
		}
		if len(s.Flaky) > 0 {
			verdict += "; flaky: " + strings.Join(s.Flaky, ", ")
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\n", s.Name, pass, verdict)
	}
	return w.Flush()
}
