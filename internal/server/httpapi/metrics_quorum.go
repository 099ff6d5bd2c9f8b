package httpapi

import (
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"migrator/internal/quorum"
)

// quorumGauges are shared by the service and `quorum watch`, so that the same alert rules work for
// both.
type quorumGauges struct{ state, commits, voters, headroom *prometheus.Desc }

func newQuorumGauges() quorumGauges {
	return quorumGauges{
		state:    describe("quorum_state", "1 for the current verdict on the controller quorum, 0 for the other verdicts.", "state"),
		commits:  describe("quorum_commits", "1 if the quorum has one leader, its high watermark advances, and the metadata log was not truncated; otherwise 0."),
		voters:   describe("quorum_voters", "Number of voters that are alive, needed for a majority, and configured.", "kind"),
		headroom: describe("quorum_headroom", "Number of additional voter failures that the quorum tolerates. Below 0, it has no majority."),
	}
}

func (g quorumGauges) all() []*prometheus.Desc {
	return []*prometheus.Desc{g.state, g.commits, g.voters, g.headroom}
}

func (g quorumGauges) collect(s *quorum.Summary, gauge func(d *prometheus.Desc, v float64, labels ...string)) {
	if s == nil {
		return
	}
	for _, v := range quorum.Verdicts() {
		gauge(g.state, flag(v == s.Verdict), string(v))
	}
	gauge(g.commits, flag(s.Verdict.Commits()))
	if s.Verdict != quorum.Unknown {
		gauge(g.voters, float64(s.Alive), "alive")
		gauge(g.voters, float64(s.Needed), "needed")
		gauge(g.voters, float64(s.Configured), "configured")
		gauge(g.headroom, float64(s.Headroom))
	}
}

// QuorumMetrics serves /metrics for one quorum without a service. latest returns nil before the
// first poll.
func QuorumMetrics(name string, latest func() (*quorum.Summary, time.Time)) http.Handler {
	c := newCollector(time.Now)
	reg := newRegistry(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		gauge := func(d *prometheus.Desc, v float64, labels ...string) {
			out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, append([]string{name}, labels...)...)
		}
		if s, at := latest(); s != nil {
			c.quorum.collect(s, gauge)
			gauge(c.age, time.Since(at).Seconds())
		}
	}))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	return mux
}
