package web

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// ClusterListPage is every migration of the service in a line each.
type ClusterListPage struct {
	Frame
	Filters            []StateFilter
	Clusters           []Cluster
	Empty              string
	HasWaves, HasHolds bool // these columns appear only where they say something
	KRaft              []KRaftCluster
	KRaftFirst         bool // one of them has an outage
}

// StateFilter counts the clusters in one state, and links to them.
type StateFilter struct {
	Filter
	State string
}

// Cluster is one of them.
type Cluster struct {
	Name, State, Word, Story string
	Phase, BrokersUp, Kafka  string
	Wave                     int
	Starts                   string // when a held plan starts
	Ribbon                   []Stop
	Lasts                    *Age // since the story is so
	Stale, Warning           bool
}

// NewClusterListPage lists the clusters in a state, or all, the most urgent first. The title
// counts those that need an operator, so that a tab in the background shows it.
func NewClusterListPage(all []status.Status, show string, now time.Time) ClusterListPage {
	out := ClusterListPage{Frame: Frame{Title: "migrator", Again: "/all", RefreshSeconds: 2}, Empty: "This service has no migrations."}
	if show != "" {
		out.Again, out.Empty = "/all?show="+url.QueryEscape(show), "No cluster is in this state."
	}
	out.Filters = []StateFilter{{Filter{"in all", "/all", len(all), show == ""}, "all"}}
	waves := status.Waves(all)
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b status.Status) int { return waves[a.Name] - waves[b.Name] })
	out.HasWaves, out.HasHolds = waves != nil, slices.ContainsFunc(all, func(s status.Status) bool { return s.Hold != nil })
	waiting, urgency := 0, status.Labels()
	for rank, word := range urgency {
		state := status.WaitName(word)
		found := slices.DeleteFunc(slices.Clone(all), func(s status.Status) bool { return stateWord(s) != word })
		if len(found) == 0 {
			continue
		}
		out.Filters = append(out.Filters, StateFilter{Filter{strings.ToLower(word), "/all?show=" + state, len(found), show == state}, state})
		if rank <= slices.Index(urgency, status.StateNeedsApproval) {
			waiting, out.Tone = waiting+len(found), cmp.Or(out.Tone, state)
		}
		for _, s := range found {
			if show == "" || show == state {
				row := clusterRow(s, now)
				row.Wave, row.Starts = waves[s.Name], s.Starts()
				out.Clusters = append(out.Clusters, row)
			}
		}
	}
	if waiting > 0 {
		out.Title = fmt.Sprintf("(%d) migrator", waiting)
	}
	return out
}

// AddKRaftClusters lists the clusters without a migration, those with an outage first.
func (p *ClusterListPage) AddKRaftClusters(reports []quorum.Report, now time.Time) {
	for _, tone := range []string{"critical", "warning", "pass"} {
		for _, r := range reports {
			if c := kraftCluster(r, now); c.Quorum.Tone == tone {
				p.KRaft = append(p.KRaft, c)
			}
		}
	}
	if p.KRaftFirst = len(p.KRaft) > 0 && p.KRaft[0].Quorum.Tone == "critical"; p.KRaftFirst {
		p.Tone, p.Word = "critical", status.LabelCritical
	}
}

func clusterRow(s status.Status, now time.Time) Cluster {
	up := 0
	for _, n := range s.Nodes {
		if n.Role == cluster.Broker && n.Mode != nil {
			up++
		}
	}
	return Cluster{Name: s.Name, State: stateClass(s), Word: stateWord(s), Story: cmp.Or(s.Story.Headline, s.Headline), Lasts: stateAge(s, now),
		Phase: phaseOf(s), BrokersUp: fmt.Sprintf("%d / %d", up, countBrokers(s)), Kafka: kafkaVersion(s), Ribbon: ribbon(s),
		Stale: stale(s, now), Warning: s.Severity == status.SeverityWarning}
}
