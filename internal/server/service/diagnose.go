package service

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/quorum"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/recovery/quorumread"
	"migrator/internal/recovery/recoveryrun"
)

const (
	// maxDiagnoses limits the checks that API clients run at once. Each can hold metadata logs in memory.
	maxDiagnoses = 4
	// A page waits briefly for its first diagnosis, and does not get one from an earlier visit.
	firstDiagnosisWait = time.Second
	diagnosisLifetime  = 30 * time.Second
)

// Diagnose runs a new check of a cluster's quorum. It returns false for an unknown name.
func (s *Service) Diagnose(ctx context.Context, name string) (diagnosis.Result, bool) {
	m, known := s.Config(name)
	if !known {
		m, known = s.quorums.find(name)
	}
	if !known {
		return diagnosis.Result{}, false
	}
	select {
	case s.diagnoses <- struct{}{}:
		defer func() { <-s.diagnoses }()
		return checkQuorum(ctx, s.newChecker(m)), true
	case <-ctx.Done():
		return diagnosis.Result{Report: failedCheck(name, ctx.Err())}, true
	}
}

// viewedQuorum is checked only while a page shows it, because a check reads the nodes' disks.
type viewedQuorum struct {
	mu      sync.Mutex
	checker *diagnosis.Checker
	running bool
	report  quorum.Report
	polled  string // the result of describePoll when the report's check began
}

// RecentDiagnosis returns the last check of a migration's quorum, and starts the next one when it
// is due. It returns nil if there is none, or if the quorum has changed since.
func (s *Service) RecentDiagnosis(name string) *quorum.Report {
	all := s.all()
	i := slices.IndexFunc(all, func(r *running) bool { return r.cfg.Name == name })
	if i < 0 {
		return nil
	}
	v, polled := &all[i].quorum, describePoll(all[i].machine)
	if done := s.refresh(v, all[i].cfg, polled); done != nil && v.current(polled) == nil {
		select {
		case <-done:
		case <-time.After(firstDiagnosisWait):
		}
	}
	return v.current(polled)
}

func describePoll(m *orchestrate.Machine) string {
	health := m.QuorumHealth()
	key := fmt.Sprint(health.Verdict, m.Status().PlannedStops())
	for _, c := range health.Controllers {
		key += fmt.Sprint(c.Alive)
	}
	return key
}

func (v *viewedQuorum) current(polled string) *quorum.Report {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.polled != polled {
		return nil
	}
	return new(v.report)
}

// refresh returns nil unless it has started a check.
func (s *Service) refresh(v *viewedQuorum, m config.Migration, polled string) (done chan struct{}) {
	v.mu.Lock()
	defer v.mu.Unlock()
	age := time.Since(v.report.At)
	if v.running || v.polled == polled && age < quorumCheckInterval {
		return nil
	}
	if age > diagnosisLifetime {
		v.checker, v.polled = new(s.newChecker(m)), ""
	}
	v.running, done = true, make(chan struct{})
	publish := func(r quorum.Report) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.running, v.report, v.polled = false, r, polled
	}
	ctx, checker := reportingPanics(s.lifetime, m.Name, publish), *v.checker
	go func() {
		defer close(done)
		defer panics.Contain(ctx)
		publish(checkQuorum(ctx, checker).Report)
	}()
	return done
}

func (s *Service) newChecker(m config.Migration) diagnosis.Checker {
	selector, dir := []string{m.Name}, recoveryrun.Dir(s.dataDir, m.Name)
	if m.Source != "" {
		selector = append(selector, "--config", m.Source)
	}
	if _, err := os.Stat(dir); err == nil {
		selector = append(selector, "--data", s.dataDir)
	}
	return diagnosis.Checker{Cluster: m, Source: quorumSource{quorumread.New(m), s, m.Name}, Selector: selector, Dir: dir}
}

// quorumSource adds what only the service knows: the phase, and the controllers that it has stopped.
type quorumSource struct {
	*quorumread.Reader
	service *Service
	name    string
}

func (q quorumSource) Health(ctx context.Context) (h quorum.Health, err error) {
	if machine, migrating := q.service.Machine(q.name); migrating {
		h, err = q.duringMigration(ctx, machine)
	} else {
		h, err = q.Reader.Health(ctx)
	}
	h.ByService = true
	return h, err
}

func (q quorumSource) duringMigration(ctx context.Context, machine *orchestrate.Machine) (h quorum.Health, err error) {
	before := machine.Status()
	if before.Phase != nil {
		q.Phase = *before.Phase
	}
	switch s := q.service; {
	case s.opts.QuorumHealth != nil:
		h = s.opts.QuorumHealth(q.name)
	case s.connect != nil: // the addresses are not real
		h = machine.QuorumHealth()
	default:
		h, err = q.Reader.Health(ctx)
	}
	// A step can begin or end during the check.
	return h.WithPlannedStops(append(before.PlannedStops(), machine.Status().PlannedStops()...)), err
}
