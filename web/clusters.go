package web

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/quorum"
)

// ClusterListPage lists all migrations of the service, one per row.
type ClusterListPage struct {
	Frame
	Filters             []StateFilter
	Filter              ClusterFilter
	Waves               []WaveCard  // only waves with a cluster that matches the filter
	Urgent              []Cluster   // critical, in any wave
	Calendar            []waves.Day // nil if there are no windows and nothing is scheduled
	Holders             []waves.Holder
	Pausable, Resumable int
	Withdrawable        int
	Bases               Bases
	Empty               string
	Barred              string // why the user cannot run commands
	KRaft               []KRaftCluster
	KRaftFirst          bool // a KRaft cluster has an outage
}

// ClusterFilter limits the list, but never what its buttons apply to.
type ClusterFilter struct{ State, Search string }

func (f ClusterFilter) url() string {
	query := url.Values{}
	for key, value := range map[string]string{"show": f.State, "search": f.Search} {
		if value != "" {
			query.Set(key, value)
		}
	}
	return (&url.URL{Path: "/all", RawQuery: query.Encode()}).String()
}

// WaveCard is a wave with its clusters.
type WaveCard struct {
	waves.Wave
	Only  bool // the service has no other wave
	Note  string
	Rows  []Cluster
	Bases Bases
}

// Bases has, for each cluster that a fleet command applies to, the basis of that command.
type Bases struct{ Resume, Withdraw map[string]string }

func basesOf(clusters []status.Status) Bases {
	of := func(name commands.Name) map[string]string {
		bases := map[string]string{}
		for _, s := range clusters {
			if c := s.Command(name, ""); c.Possible {
				bases[s.Name] = c.Basis
			}
		}
		return bases
	}
	return Bases{of(commands.FleetResume), of(commands.FleetWithdraw)}
}

// StateFilter counts the clusters in one state, and links to them.
type StateFilter struct {
	Filter
	State string
}

// Cluster is a row of the cluster list.
type Cluster struct {
	Name, State, Word, Story string
	Phase, BrokersUp, Kafka  string
	Starts                   string // when a deferred plan starts
	Canceled                 *status.Canceled
	Ribbon                   []Stop
	Lasts                    *Age // time in the current state
	Stale, Warning, Pausing  bool
}

// NewClusterListPage lists the clusters by wave, the most urgent of each first.
func NewClusterListPage(all []status.Status, filter ClusterFilter, now time.Time) ClusterListPage {
	out := ClusterListPage{Frame: Frame{Title: "migrator", Again: filter.url(), RefreshSeconds: 2}, Filter: filter, Empty: "This service has no migrations."}
	if filter != (ClusterFilter{}) {
		out.Empty = "No cluster matches this filter."
	}
	rows, list := out.addStates(all, now), waves.List(all)
	for _, w := range list {
		out.Pausable, out.Resumable = out.Pausable+w.Pausable, out.Resumable+w.Resumable
		out.Withdrawable += w.Withdrawable
		card := WaveCard{Wave: w, Only: len(list) == 1, Rows: slices.DeleteFunc(slices.Clone(rows), func(c Cluster) bool { return !slices.Contains(w.Clusters, c.Name) })}
		members, _ := waves.Select(all, w.Number) // the wave exists
		card.Bases = basesOf(members)
		if card.Note = waveNote(card); len(card.Rows) > 0 {
			out.Waves = append(out.Waves, card)
		}
	}
	out.Holders, out.Bases = waves.Holders(all), basesOf(all)
	if len(list) < 2 {
		out.Urgent = nil // they are already at the top of the list
	}
	if slices.ContainsFunc(all, func(s status.Status) bool { return s.Windows != nil || s.Starts() != "" }) {
		out.Calendar = waves.Calendar(all, now)
	}
	return out
}

// addStates counts the clusters in each state, and returns the rows that the filter shows. The
// title counts those that need an operator, so that a tab in the background shows it.
func (p *ClusterListPage) addStates(all []status.Status, now time.Time) (rows []Cluster) {
	link := func(title, state string, count int) Filter {
		return Filter{title, ClusterFilter{state, p.Filter.Search}.url(), count, p.Filter.State == state}
	}
	p.Filters = []StateFilter{{link("in all", "", len(all)), "all"}}
	waiting, urgency := 0, status.Labels()
	for rank, label := range urgency {
		state := status.WaitName(label)
		found := slices.DeleteFunc(slices.Clone(all), func(s status.Status) bool { return stateWord(s) != label })
		if len(found) == 0 {
			continue
		}
		title := strings.ToLower(label)
		if label == status.StateNeedsApproval && len(found) > 1 {
			title = "need approval"
		}
		p.Filters = append(p.Filters, StateFilter{link(title, state, len(found)), state})
		if rank <= slices.Index(urgency, status.StateNeedsApproval) {
			waiting, p.Tone = waiting+len(found), cmp.Or(p.Tone, state)
		}
		for _, s := range found {
			if label == status.LabelCritical {
				p.Urgent = append(p.Urgent, clusterRow(s, now))
			}
			if cmp.Or(p.Filter.State, state) == state && waves.Matches(s, p.Filter.Search) {
				rows = append(rows, clusterRow(s, now))
			}
		}
	}
	if waiting > 0 {
		p.Title = fmt.Sprintf("(%d) migrator", waiting)
	}
	return rows
}

func waveNote(w WaveCard) string {
	var parts []string
	if w.Finished == len(w.Clusters) {
		parts = append(parts, "finished")
	} else if len(w.After) > 0 {
		parts = append(parts, "after "+humanize.List(w.After, 3))
	}
	if len(w.Rows) < len(w.Clusters) {
		parts = append(parts, fmt.Sprintf("%d of %d shown; the buttons apply to all", len(w.Rows), len(w.Clusters)))
	}
	return strings.Join(parts, " · ")
}

// AddKRaftClusters lists the clusters without a migration, those with an outage first.
func (p *ClusterListPage) AddKRaftClusters(reports []quorum.Report, now time.Time) {
	for _, tone := range []string{"critical", "warning", "pass"} {
		for _, r := range reports {
			if c := kraftCluster(r, now); c.Quorum.Tone == tone && waves.Matches(status.Status{Name: r.Name}, p.Filter.Search) {
				p.KRaft = append(p.KRaft, c)
			}
		}
	}
	if p.KRaftFirst = len(p.KRaft) > 0 && p.KRaft[0].Quorum.Tone == "critical"; p.KRaftFirst {
		p.Tone, p.Word = "critical", status.LabelCritical
	}
}

func clusterRow(s status.Status, now time.Time) Cluster {
	up := lists.Count(brokersOf(s), responds)
	return Cluster{Name: s.Name, State: stateClass(s), Word: stateWord(s), Story: s.Story.Headline, Lasts: stateAge(s, now),
		Phase: phaseOf(s), BrokersUp: fmt.Sprintf("%d / %d", up, countBrokers(s)), Kafka: kafkaVersion(s), Ribbon: ribbon(s),
		Canceled: s.Canceled,
		Starts:   s.Starts(), Pausing: s.Pause != nil && stateWord(s) != status.StatePaused, Stale: stale(s, now), Warning: s.Severity == status.SeverityWarning}
}
