package httpapi

import (
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"migrator/internal/base/buildinfo"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/server/notify"
)

// metrics answers from a registry of its own; nothing is counted between
// scrapes, each one reads the published statuses.
func (s *Server) metrics() http.Handler {
	c := newCollector(s.opts.Now)
	c.service, c.messages, c.log = s.service, s.opts.Messages, s.opts.Log
	registry := newRegistry(c)
	registry.MustRegister(s.reloadGauge())
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		DisableCompression: true, // the gzip middleware compresses the response
		ErrorHandling:      promhttp.ContinueOnError,
		ErrorLog:           slog.NewLogLogger(s.opts.Log.Handler(), slog.LevelError),
	})
}

// newRegistry registers c and the metrics that describe the process itself.
func newRegistry(c prometheus.Collector) *prometheus.Registry {
	build, commit := buildinfo.Current(), ""
	if build.Commit != nil {
		commit = *build.Commit
	}
	info := prometheus.NewGauge(prometheus.GaugeOpts{Name: "migrator_build_info", Help: "Always 1. The labels identify the build.",
		ConstLabels: prometheus.Labels{"version": build.Release, "commit": commit, "go": build.Go}})
	info.Set(1)
	reg := prometheus.NewRegistry()
	reg.MustRegister(c, info, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return reg
}

type collector struct {
	service  Service
	log      *slog.Logger
	messages func() []notify.Count
	now      func() time.Time
	quorum   quorumGauges
	severity severityGauges

	story, scheduled, age, wayBack, stallNow    *prometheus.Desc
	notified, notNotified, givenUp              *prometheus.Desc
	phase, runStatus, complete, gates, observed *prometheus.Desc
	soakElapsed, soakRequired                   *prometheus.Desc
	sent, acked, lost, stall, metadataStall     *prometheus.Desc
	margin, seq, scrapeError                    *prometheus.Desc
}

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("migrator_"+name, help, append([]string{"migration"}, labels...), nil)
}

func newCollector(now func() time.Time) collector {
	d := describe
	return collector{
		quorum:        newQuorumGauges(),
		severity:      newSeverityGauges(),
		now:           now,
		story:         d("story_state", "1 for the current state of the migration, 0 for the other states.", "state"),
		scheduled:     d("waiting_for_schedule", "1 while the migration waits only for its start time, a change window or another cluster, otherwise 0."),
		age:           d("last_round_age_seconds", "Time since the latest poll of the cluster started."),
		wayBack:       d("way_back_open", "1 if a revert to ZooKeeper is possible; 0 if it is on hold, not safe or not available."),
		stallNow:      d("canary_stall_seconds", "Time for which the canary has been unable to write; 0 while writes succeed."),
		notified:      d("notify_sent_total", "Notifications delivered to the receiver.", "receiver"),
		notNotified:   d("notify_failures_total", "Failed attempts to deliver a notification.", "receiver"),
		givenUp:       d("notify_given_up_total", "Notifications dropped because every attempt failed.", "receiver"),
		phase:         d("phase", "1 for the current phase, 0 for the other phases.", "phase"),
		runStatus:     d("run_status", "1 for the current run status, 0 for the other values.", "run_status"),
		complete:      d("phase_complete", "1 if the gates for leaving the phase pass, otherwise 0."),
		gates:         d("gates", "Number of evaluated gates, by verdict.", "verdict"),
		observed:      d("observed_timestamp_seconds", "Unix time at which the latest poll of the cluster started."),
		soakElapsed:   d("soak_elapsed_seconds", "Healthy time that the soak has accumulated.", "phase"),
		soakRequired:  d("soak_required_seconds", "Healthy time that the soak requires.", "phase"),
		sent:          d("canary_sent_total", "Records sent by the canary."),
		acked:         d("canary_acked_total", "Canary records acknowledged by the brokers."),
		lost:          d("canary_lost_total", "Acknowledged canary records that were lost."),
		stall:         d("canary_longest_stall_seconds", "Longest interval between two acknowledged canary records."),
		metadataStall: d("canary_longest_metadata_stall_seconds", "Longest interval between two successful metadata writes of the canary."),
		margin:        d("epoch_margin", "/controller_epoch + 1, minus the highest epoch that a future ZooKeeper controller must exceed. Below 0, a revert needs an extra step."),
		seq:           d("journal_seq", "Sequence number of the last journal entry."),
		scrapeError:   d("scrape_error", "1 if the metrics of this migration could not be collected, otherwise 0."),
	}
}

// Describe is part of prometheus.Collector.
func (c collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.story, c.scheduled, c.age, c.wayBack, c.stallNow, c.notified, c.notNotified, c.givenUp, c.phase, c.runStatus, c.complete, c.gates, c.observed, c.soakElapsed, c.soakRequired,
		c.sent, c.acked, c.lost, c.stall, c.metadataStall, c.margin, c.seq, c.scrapeError} {
		out <- d
	}
	for _, d := range append(c.quorum.all(), c.severity.all()...) {
		out <- d
	}
}

// Collect is part of prometheus.Collector. What is unknown has no sample:
// nothing is decoded as zero.
func (c collector) Collect(out chan<- prometheus.Metric) {
	put := func(d *prometheus.Desc, kind prometheus.ValueType, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, kind, v, labels...)
	}
	for _, m := range c.messages() {
		put(c.notified, prometheus.CounterValue, float64(m.Sent), m.Migration, m.Receiver)
		put(c.notNotified, prometheus.CounterValue, float64(m.Failed), m.Migration, m.Receiver)
		put(c.givenUp, prometheus.CounterValue, float64(m.Lost), m.Migration, m.Receiver)
	}
	for _, name := range c.service.Names() {
		samples, err := c.collectMigration(name)
		if err != nil {
			c.log.Error("cannot collect the metrics of a migration", "cluster", name, "error", err.Error())
		}
		put(c.scrapeError, prometheus.GaugeValue, flag(err != nil), name)
		for _, m := range samples {
			out <- m
		}
	}
}

// collectMigration turns a panic into an error, so that one migration cannot fail the
// scrape for the others. The samples collected before the panic are still returned.
func (c collector) collectMigration(name string) (samples []prometheus.Metric, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	m, ok := c.service.Machine(name)
	if !ok {
		return nil, nil
	}
	s := m.Status()
	put := func(d *prometheus.Desc, kind prometheus.ValueType, v float64, labels ...string) {
		samples = append(samples, prometheus.MustNewConstMetric(d, kind, v, append([]string{name}, labels...)...))
	}
	gauge := func(d *prometheus.Desc, v float64, labels ...string) { put(d, prometheus.GaugeValue, v, labels...) }
	c.severity.collect(s, gauge)
	c.telling(s, gauge)
	c.where(s, gauge)
	c.quorum.collect(s.Quorum, gauge)
	if s.Canary != nil {
		put(c.sent, prometheus.CounterValue, float64(s.Canary.Sent))
		put(c.acked, prometheus.CounterValue, float64(s.Canary.Acked))
		put(c.lost, prometheus.CounterValue, float64(s.Canary.Lost))
	}
	return samples, nil
}

// telling is the part that alerts stand on.
func (c collector) telling(s status.Status, gauge func(d *prometheus.Desc, v float64, labels ...string)) {
	for _, state := range status.StoryStates() {
		gauge(c.story, flag(state == s.Story.State), string(state))
	}
	gauge(c.scheduled, flag(s.Hold != nil && s.Story.State == status.StoryWaiting && s.Story.Problem == ""))
	if s.ObservedAt != nil {
		gauge(c.age, c.now().Sub(*s.ObservedAt).Seconds())
	}
	if open, known := s.WayBackOpen(); known {
		gauge(c.wayBack, flag(open))
	}
	if s.ClientStall != nil {
		gauge(c.stallNow, *s.ClientStall)
	}
}

func (c collector) where(s status.Status, gauge func(d *prometheus.Desc, v float64, labels ...string)) {
	if s.Phase != nil {
		for _, p := range cluster.Phases() {
			gauge(c.phase, flag(p == *s.Phase), string(p))
		}
	}
	for _, r := range []status.RunStatus{status.Observing, status.Waiting, status.NeedsApproval, status.Executing, status.Paused, status.Blocked, status.Reverting, status.Finished} {
		gauge(c.runStatus, flag(r == s.RunStatus), string(r))
	}
	gauge(c.complete, flag(s.PhaseComplete))
	count := map[string]int{"pass": 0, "fail": 0, "unknown": 0}
	for _, g := range s.Gates {
		count[g.Verdict]++
	}
	for _, verdict := range []string{"fail", "pass", "unknown"} {
		gauge(c.gates, float64(count[verdict]), verdict)
	}
	gauge(c.seq, float64(s.Seq))
	if s.ObservedAt != nil {
		gauge(c.observed, float64(s.ObservedAt.UnixMilli())/1000)
	}
	if s.Soak != nil {
		gauge(c.soakElapsed, s.Soak.ElapsedSeconds, string(s.Soak.Phase))
		gauge(c.soakRequired, s.Soak.RequiredSeconds, string(s.Soak.Phase))
	}
	if s.Canary != nil {
		gauge(c.stall, s.Canary.LongestStallMS/1000)
		gauge(c.metadataStall, s.Canary.LongestMetadataStallMS/1000)
	}
	if s.Epochs != nil && s.Epochs.Margin != nil {
		gauge(c.margin, float64(*s.Epochs.Margin))
	}
}

func flag(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
