package gates

import (
	"cmp"
	"time"
)

// Backlog is a lag of dual write beyond DualWriteLagLimit, while the controller keeps writing.
type Backlog struct {
	Records int64 // 0: there is none, or that is unknown
	Since   time.Time
}

func (b Backlog) observe(v *View, z znodeMemory) Backlog {
	m, _ := fresh(v, v.Snapshot.Migration).Get()
	leader, _ := freshLeader(v).Get()
	lag, _ := m.Behind(leader.HighWatermark)
	if lag <= DualWriteLagLimit || !z.changed || z.last.Sub(z.since) > dualWriteStill {
		return Backlog{}
	}
	return Backlog{Records: lag, Since: cmp.Or(b.Since, v.Now)}
}
