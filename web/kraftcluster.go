package web

import (
	"cmp"
	"fmt"
	"net/url"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/quorum"
)

// Verdict is a quorum's summary as the quorum pages and the cluster list show it.
type Verdict struct {
	quorum.Summary
	Tone string
}

func verdict(s quorum.Summary) *Verdict {
	out := &Verdict{Summary: s, Tone: "critical"}
	switch s.Verdict {
	case quorum.Healthy:
		out.Tone = "pass"
	case quorum.Degraded, quorum.Unknown:
		out.Tone = "warning"
	default:
	}
	out.Lead = cmp.Or(s.Lead, s.Headline)
	return out
}

// KRaftCluster is a cluster without `zookeeper`, of which only the quorum is checked.
type KRaftCluster struct {
	quorum.Report
	Quorum *Verdict
	URL    string
	Age    *Age
	Stale  bool
}

// staleReport outlasts a check that waits for dead hosts.
const staleReport = 3 * time.Minute

func kraftCluster(r quorum.Report, now time.Time) KRaftCluster {
	out := KRaftCluster{Report: r, Quorum: verdict(r.Health.Summary), URL: "/quorum?name=" + url.QueryEscape(r.Name)}
	if !r.At.IsZero() {
		out.Age, out.Stale = age(&r.At, now), now.Sub(r.At) > staleReport
	}
	return out
}

// KRaftClusterPage is the only page of such a cluster.
type KRaftClusterPage struct {
	Frame
	Diagnosis
}

// Diagnosis is a report as both quorum pages show it.
type Diagnosis struct {
	Cluster     KRaftCluster
	Controllers []ControllerRow
	Brokers     string
	Command     string
}

// ControllerRow is a controller as `migrator quorum status` lists it.
type ControllerRow struct {
	quorum.Controller
	Tone string
}

// NewKRaftClusterPage shows a report.
func NewKRaftClusterPage(r quorum.Report, now time.Time) KRaftClusterPage {
	d := newDiagnosis(r, now)
	c := d.Cluster
	return KRaftClusterPage{Frame{Title: r.Name, Again: c.URL, RefreshSeconds: 3, Tone: c.Quorum.Tone, Word: string(r.Verdict), News: c.Quorum.Lead}, d}
}

func newDiagnosis(r quorum.Report, now time.Time) Diagnosis {
	out := Diagnosis{Cluster: kraftCluster(r, now), Command: cmdline.For(r.Name, "migrator quorum status").String()}
	for _, controller := range r.Health.Controllers {
		row := ControllerRow{controller, "fail"}
		if controller.Alive {
			row.Tone = "pass"
		} else if controller.Planned {
			row.Tone = "running"
		}
		out.Controllers = append(out.Controllers, row)
	}
	if brokers := r.Health.Brokers; len(brokers) > 0 {
		out.Brokers = fmt.Sprintf("%d of %d running brokers follow the leader.", len(brokers)-len(quorum.Straying(brokers)), len(brokers))
	}
	return out
}
