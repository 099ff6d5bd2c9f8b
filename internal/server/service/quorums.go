package service

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/quorum"
	"migrator/internal/recovery/diagnosis"
)

const quorumCheckInterval = 5 * time.Second

// quorums are the clusters without `zookeeper`. The service only reads them, so they
// have no journal.
type quorums struct {
	newChecker func(config.Migration) diagnosis.Checker

	clusters []config.Migration
	mu       sync.Mutex
	reports  []quorum.Report
}

func (q *quorums) add(clusters []config.Migration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.clusters = append(q.clusters, clusters...)
	for _, m := range clusters {
		q.reports = append(q.reports, unknownQuorum(m.Name, time.Time{}, "The first check is running."))
	}
}

func (q *quorums) find(name string) (config.Migration, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, m := range q.clusters {
		if m.Name == name {
			return m, true
		}
	}
	return config.Migration{}, false
}

func unknownQuorum(name string, at time.Time, why string) quorum.Report {
	return quorum.Report{Name: name, At: at, Health: quorum.Health{Summary: quorum.Summary{Verdict: quorum.Unknown, Headline: why}}}
}

// Quorums returns the latest report of each cluster without `zookeeper`.
func (s *Service) Quorums() []quorum.Report {
	s.quorums.mu.Lock()
	defer s.quorums.mu.Unlock()
	return slices.Clone(s.quorums.reports)
}

// watch checks each cluster until the returned function is called.
func (q *quorums) watch(ctx context.Context, clusters []config.Migration) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	for _, m := range clusters {
		i := slices.IndexFunc(q.clusters, func(added config.Migration) bool { return added.Name == m.Name })
		publish := func(r quorum.Report) {
			q.mu.Lock()
			defer q.mu.Unlock()
			q.reports[i] = r
		}
		ctx := reportingPanics(ctx, m.Name, publish)
		wg.Go(func() {
			defer panics.Contain(ctx)
			checker := q.newChecker(m)
			for range sleep.Poll(ctx, quorumCheckInterval) {
				publish(checkQuorum(ctx, checker).Report)
			}
		})
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// reportingPanics turns a panic into a failed check.
func reportingPanics(ctx context.Context, name string, publish func(quorum.Report)) context.Context {
	return panics.WithHandler(ctx, func(value any, _ []byte) {
		publish(failedCheck(name, fmt.Errorf("internal error: %v", value)))
	})
}

func checkQuorum(ctx context.Context, checker diagnosis.Checker) diagnosis.Result {
	result, err := checker.Diagnose(ctx)
	if err != nil {
		return diagnosis.Result{Report: failedCheck(checker.Cluster.Name, err)}
	}
	return result
}

func failedCheck(name string, err error) quorum.Report {
	return unknownQuorum(name, time.Now(), "The quorum cannot be checked. "+sanitize.Cause(secrets.Redact(err.Error())))
}
