package orchestrate

import (
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// followQuorum takes the quorum's pulse, and takes over files that `migrator quorum` has
// changed: the known file with the controllers of migrations.yaml, and no other change. Held
// against a person, such a file would be put back, and its node cut off.
func (m *Machine) followQuorum(s facts.Snapshot) {
	m.pulse = m.pulse.See(s, m.inv.Controllers)
	dynamic := slices.ContainsFunc(m.inv.Controllers, func(n cluster.Node) bool {
		api, _ := s.API[n.ID].Get()
		return api.Finalized[cluster.KRaftVersion] > 0
	})
	open, _ := m.state.OpenStep()
	for _, n := range m.live.Nodes {
		known := m.state.Files[n.ID]
		file, read := s.Files[n.ID].Get()
		if !read || known == "" || file.SHA256 == known || slices.ContainsFunc(open.Actions, func(a plan.Action) bool { return a.After == file.SHA256 }) {
			continue
		}
		before, err := m.deps.Blobs.Get(known)
		if err != nil {
			continue // the gate about files says that it changed
		}
		if !configgen.IsRelisted(before, file.Content, n.Node, m.inv.Controllers, dynamic || configgen.Bootstraps(before)) {
			continue
		}
		if sum, err := m.deps.Blobs.Put(file.Content); err == nil {
			m.append(record.KindRelisted, service, record.Body{Relisted: &record.Relisted{Node: n.ID, SHA256: sum}})
		}
	}
}
