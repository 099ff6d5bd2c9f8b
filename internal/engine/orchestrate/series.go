package orchestrate

import (
	"sync"
	"time"

	"migrator/internal/history/series"
)

// SeriesStore persists the time series of one migration across restarts of the service.
type SeriesStore interface {
	Save(series []byte) error
	Load() ([]byte, error) // returns nil if nothing was saved
}

// saveSeriesEvery is the minimum interval between writes of the series. A crash loses the samples
// of one interval.
const saveSeriesEvery = time.Minute

// chart records the time series of a migration.
type chart struct {
	mu           sync.Mutex // guards recorder, which other goroutines read
	recorder     series.Recorder
	sampledAt    time.Time // start time of the last sampled snapshot
	canaryReadAt time.Time // when that snapshot's canary statistics were read
	savedAt      time.Time // time of the last write
	saveFailed   bool      // the last write failed; suppresses repeated warnings
}

// Series returns the time series of the migration, up to the newest status.
func (m *Machine) Series() series.Curves {
	m.chart.mu.Lock()
	defer m.chart.mu.Unlock()
	return m.chart.recorder.Curves(series.Limits(m.cfg.Drill.MaxUnavailable))
}

// loadSeries loads the series of the previous run and marks the start of this one. A failure is
// only logged.
func (m *Machine) loadSeries() {
	c := &m.chart
	if m.deps.Series != nil {
		data, err := m.deps.Series.Load()
		if err == nil && data != nil {
			c.recorder, err = series.Load(data)
		}
		if err != nil {
			m.deps.Log.Warn("cannot load the chart history; starting with an empty one", "cluster", m.cfg.Name, "error", err.Error())
		}
	}
	now := m.deps.Now()
	startSample := series.Sample{At: now, Plan: series.PlanOf(m.rec.state), Marks: []series.Mark{{At: now, Kind: series.Started}}}
	if before := c.recorder.Until(); !before.IsZero() {
		c.savedAt = before
		startSample.Marks = append(startSample.Marks, series.Marks(m.rec.state, before)...)
	}
	c.recorder.See(startSample)
}

// sampleSeries adds the current snapshot to the series, once.
func (m *Machine) sampleSeries() {
	c := &m.chart
	if !m.eval.seen || m.eval.Snapshot.Begun.Equal(c.sampledAt) {
		return
	}
	now := m.deps.Now()
	sample := series.Take(series.Input{Snapshot: &m.eval.Snapshot, Controllers: m.rec.inv.Controllers, State: m.rec.state, Clock: m.rec.clock, Judgement: m.eval.Judgement,
		Memory: m.eval.memory, Client: m.canary.running, Before: c.canaryReadAt, Now: now}, c.recorder.Until())
	c.sampledAt, c.canaryReadAt = m.eval.Snapshot.Begun, m.eval.Snapshot.CanaryStats.Begun()
	c.mu.Lock()
	c.recorder.See(sample)
	c.mu.Unlock()
	if since := now.Sub(c.savedAt); since < 0 || since >= saveSeriesEvery {
		m.saveSeries()
	}
}

// saveSeries writes the series. A failure is only logged.
func (m *Machine) saveSeries() {
	if m.deps.Series == nil {
		return
	}
	m.chart.savedAt = m.deps.Now()
	data, err := m.Series().Encode()
	if err == nil {
		err = m.deps.Series.Save(data)
	}
	if err != nil && !m.chart.saveFailed {
		m.deps.Log.Warn("cannot save the chart history; recent samples will be missing after a restart", "cluster", m.cfg.Name, "error", err.Error())
	}
	m.chart.saveFailed = err != nil
}
