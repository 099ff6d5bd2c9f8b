package web

import (
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/quorum"
)

func quorumPage(s status.Status, report *quorum.Report) NodesPage {
	page := NewNodesPage(s, "/quorum", "", "", 1, nil, now)
	page.AddDiagnosis(s, func(string) *quorum.Report { return report }, now)
	return page
}

func TestKRaftCluster_PageAndList(t *testing.T) {
	report := quorum.Report{Name: "payments", At: now, ToDo: []string{"An action."}, Health: quorum.Health{
		Summary: quorum.Summary{Verdict: quorum.Stopped, Alive: 1, Needed: 2, Configured: 3},
		Brokers: []quorum.Broker{{ID: 1, State: quorum.Follows}, {ID: 2, State: quorum.NotFetching}}}}
	list := NewClusterListPage(nil, ClusterFilter{}, now)
	list.AddKRaftClusters([]quorum.Report{report}, now)
	for page, parts := range map[string][]string{
		renderPage(t, "nodes-page", quorumPage(asking(), &report)):            {"banner critical", "<ol><li>An action."},
		renderPage(t, "kraft-cluster-page", NewKRaftClusterPage(report, now)): {"banner critical", `class="value">1 of 3<`, "<h2>Action</h2>", "<ol><li>An action.", "1 of 2 running brokers follow the leader"},
		renderPage(t, "all-page", list):                                       {"<title>Critical", `id="kraft"`, "KRaft clusters", "/quorum?name=payments"},
	} {
		for _, part := range parts {
			if !strings.Contains(page, part) {
				t.Errorf("no %q in:\n%s", part, page)
			}
		}
	}
}
