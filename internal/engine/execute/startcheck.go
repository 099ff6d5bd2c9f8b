package execute

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
	"migrator/internal/remote/startcheck"
)

// maxConcurrentProbes are hosts.
const maxConcurrentProbes = 32

// findSoftware checks that every node would start with a version. Preflight did, but that
// may be weeks ago.
func (e *Executor) findSoftware(ctx context.Context, t Task) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	m, series := e.m.Without(t.Lost), cluster.Series(t.Action.Version)
	files := planner.FilesFor(m, t.Snapshot, series, nil)
	var asking errgroup.Group
	asking.SetLimit(maxConcurrentProbes)
	var mu sync.Mutex
	nodesWith := map[string][]int32{} // by problem
	checked, partly := 0, 0
	for _, n := range m.Nodes {
		s, ok := n.SoftwareOf(series)
		if !ok || n.Access.IsManual() {
			continue
		}
		asking.Go(func() error {
			defer panics.Contain(ctx)
			var found facts.StartCheck
			err := nodectl.Persist(ctx, func() (err error) {
				found, err = e.checkStart(ctx, startcheck.RequestFor(m, t.Snapshot, n, s, files[n.ID]))
				return err
			})
			if err != nil {
				return fmt.Errorf("check %s for Kafka %s: %w", nodectl.Label(n), s.Version, err)
			}
			mu.Lock()
			defer mu.Unlock()
			for _, problem := range found.Problems() {
				nodesWith[problem] = append(nodesWith[problem], n.ID)
			}
			if found.NotRun != "" && !t.Snapshot.StartCheckDeferred(n.ID, n.Role) {
				problem := "the start check could not run, because " + found.NotRun + ": correct that, or set verify: false in the `software` entry"
				nodesWith[problem] = append(nodesWith[problem], n.ID)
			}
			if checked++; found.Skipped+found.NotRun != "" || found.InImage {
				partly++
			}
			return nil
		})
	}
	if err := asking.Wait(); err != nil {
		return Result{}, fmt.Errorf("the start checks did not finish, and no node was stopped: %w", err)
	}
	if len(nodesWith) > 0 {
		return Result{}, fmt.Errorf("%s. No node was stopped", describeProblems(e.m.Name, nodesWith))
	}
	return Result{Detail: fmt.Sprintf("checked on %d nodes, on %d of them only in part", checked, partly)}, nil
}

func (e *Executor) checkStart(ctx context.Context, r startcheck.Request) (facts.StartCheck, error) {
	host := e.nodes[r.Node.ID]
	present, err := noderead.Software(ctx, host, r.Software)
	if err != nil || present.Missing != "" {
		return facts.StartCheck{Faults: []string{present.Missing}}, err
	}
	return startcheck.Check(ctx, host, r)
}

func describeProblems(migration string, nodesWith map[string][]int32) string {
	const shown = 5
	var lines []string
	for problem, ids := range nodesWith {
		slices.Sort(ids)
		noun := "nodes "
		if len(ids) == 1 {
			noun = "node "
		}
		lines = append(lines, noun+humanize.Numbers(ids)+": "+problem)
	}
	slices.Sort(lines)
	if len(lines) > shown {
		lines = append(lines[:shown], fmt.Sprintf("and %d more, which %s lists", len(lines)-shown, cmdline.For(migration, "migrator preflight").Code()))
	}
	return strings.Join(lines, "; ")
}

// verifyInstall looks at what an install command has put in place.
func (e *Executor) verifyInstall(ctx context.Context, n config.Node, node remote.Node, a plan.Action) (verified bool, err error) {
	i := slices.IndexFunc(n.Software, func(s config.Software) bool { return slices.Equal(s.Install, a.Argv) || slices.Equal(s.Back, a.Argv) })
	if i < 0 {
		return false, nil
	}
	err = nodectl.Persist(ctx, func() (err error) {
		verified, err = startcheck.Installed(ctx, node, n.Software[i], a.Argv, a.Version)
		return err
	})
	if err != nil {
		return false, fmt.Errorf("install Kafka %s on %s: %w", a.Version, nodectl.Label(n), err)
	}
	return verified, nil
}
