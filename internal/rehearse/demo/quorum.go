package demo

import "migrator/internal/quorum"

// quorumHealth adds to the last poll what an inspection of the hosts would find: a simulated
// crash leaves the metadata log intact.
func (c *cluster) quorumHealth() quorum.Health {
	h := c.machine.QuorumHealth()
	for i, controller := range h.Controllers {
		if controller.Reach.Gone() && c.sim.Crashed(controller.ID) {
			h.Controllers[i].Disk, h.Controllers[i].Assessment = quorum.HasLog, &quorum.Assessment{}
		}
	}
	if h.Verdict == quorum.Down {
		return quorum.Judge(quorum.Observation{Controllers: h.Controllers, Unused: c.machine.Status().QuorumUnused})
	}
	return h
}
