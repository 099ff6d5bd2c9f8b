package orchestrate

import (
	"sync"
	"time"

	"migrator/internal/history/series"
)

// SeriesStore keeps the series of one migration over a restart of the service.
type SeriesStore interface {
	Save(series []byte) error
	Load() ([]byte, error) // nil: there are none
}

// saveSeriesEvery is the least time between two writes of the series: a killed service
// loses so much of them.
const saveSeriesEvery = time.Minute

// chart is how the migration went over time.
type chart struct {
	mu       sync.Mutex // others read the recorder
	recorder series.Recorder
	drawn    time.Time // begun of the snapshot that it saw last
	felt     time.Time // when our client's figures in it were read
	kept     time.Time // when it was last written
	failed   bool      // to write: said once
}

// Series is how the migration went over time, up to the newest status.
func (m *Machine) Series() series.Curves {
	m.chart.mu.Lock()
	defer m.chart.mu.Unlock()
	return m.chart.recorder.Curves(series.Limits(m.cfg.Drill.MaxUnavailable))
}

// loadSeries goes on with the series of the service before, and marks that this
// one began. Without them everything else works.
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
	begun := series.Sample{At: now, Plan: series.PlanOf(m.rec.state), Marks: []series.Mark{{At: now, Kind: series.Started}}}
	if before := c.recorder.Until(); !before.IsZero() {
		c.kept = before
		begun.Marks = append(begun.Marks, series.Marks(m.rec.state, before)...)
	}
	c.recorder.See(begun)
}

// sampleSeries adds the present snapshot to the series, once.
func (m *Machine) sampleSeries() {
	c := &m.chart
	if !m.eval.seen || m.eval.Snapshot.Begun.Equal(c.drawn) {
		return
	}
	now := m.deps.Now()
	sample := series.Take(series.Input{Snapshot: &m.eval.Snapshot, Controllers: m.rec.inv.Controllers, State: m.rec.state, Clock: m.rec.clock, Judgement: m.eval.Judgement,
		Memory: m.eval.memory, Client: m.canary.running, Before: c.felt, Now: now}, c.recorder.Until())
	c.drawn, c.felt = m.eval.Snapshot.Begun, m.eval.Snapshot.CanaryStats.Begun()
	c.mu.Lock()
	c.recorder.See(sample)
	c.mu.Unlock()
	if since := now.Sub(c.kept); since < 0 || since >= saveSeriesEvery {
		m.saveSeries()
	}
}

// saveSeries writes them. That it fails holds nothing back.
func (m *Machine) saveSeries() {
	if m.deps.Series == nil {
		return
	}
	m.chart.kept = m.deps.Now()
	data, err := m.Series().Encode()
	if err == nil {
		err = m.deps.Series.Save(data)
	}
	if err != nil && !m.chart.failed {
		m.deps.Log.Warn("cannot save the chart history; recent samples will be missing after a restart", "cluster", m.cfg.Name, "error", err.Error())
	}
	m.chart.failed = err != nil
}
