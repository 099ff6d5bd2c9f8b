package recovery

import (
	"errors"
	"fmt"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// ReplayError returns the reason that a controller would crash on this node's metadata log. It is
// nil for a node without a log, and for a log that is only newer than our reader.
func (m Host) ReplayError() error {
	if !m.Folder.HasLog() {
		return nil
	}
	if _, err := m.Folder.Log.ImageWithoutACLs(); !errors.Is(err, kraftlog.ErrNewerVersion) {
		return err
	}
	return nil
}

// NewestReplayable is like Newest, among the logs that can be replayed. It replays as few as possible.
func (s Survey) NewestReplayable() (Host, bool) {
	for {
		m, found := s.Newest()
		if !found || m.ReplayError() == nil {
			return m, found
		}
		s.Machines = slices.DeleteFunc(slices.Clone(s.Machines), func(other Host) bool { return other.ID == m.ID })
	}
}

// WithoutUnreplayable treats a metadata log that cannot be replayed as damaged, provided that
// another node has a sound one. Without one, the fault may be in our reader, and there is no choice anyway.
func (s Survey) WithoutUnreplayable() Survey {
	health := quorum.Judge(s.Observation)
	alternatives := s.Machines
	if leader, found := s.leader(); found {
		alternatives = []Host{leader}
	}
	s.Machines = slices.Clone(s.Machines)
	for i, m := range s.Machines {
		if health.Leader != nil && (health.IsAlive(m.ID) || m.Running && m.Role == cluster.Broker) {
			continue // Kafka is replaying it right now
		}
		err := m.ReplayError()
		if err == nil || !slices.ContainsFunc(alternatives, func(other Host) bool {
			return other.Folder.HasLog() && !recoveredSince(other.Folder.Log.Epoch, m.Folder.Log.Epoch) && other.ReplayError() == nil
		}) {
			continue
		}
		m.Unreplayable, m.Folder.Log = m.Folder.Log, nil
		m.Folder.Damage = "its metadata log cannot be replayed: " + sanitize.Cause(err.Error())
		s.Machines[i] = m
	}
	return s
}

// assessReplay announces what is dropped with the logs that cannot be replayed, and reports whether anything is.
func (b *builder) assessReplay(source Host) (drops bool) {
	if err := source.ReplayError(); err != nil {
		b.Price = append(b.Price, fmt.Sprintf("The metadata log of %s CANNOT BE REPLAYED (%s), and no node that was read has a sound one. The controller will probably crash on it. First make every broker reachable, because one may have a sound copy.", source.Name(), sanitize.Cause(err.Error())))
		b.Sentences = append(b.Sentences, "force a metadata log that cannot be replayed")
	}
	var most int64
	for _, m := range b.survey.Machines {
		if m.Unreplayable == nil {
			continue
		}
		b.Found = append(b.Found, fmt.Sprintf("%s has %s, but %s.", m.Name(), m.Unreplayable.Position, m.Folder.Damage))
		relation, shared := m.Unreplayable.CompareLogs(b.log)
		if relation == kraftlog.Apart {
			shared = b.Position.End
		}
		if dropped := m.Unreplayable.End - shared; dropped > 0 && m.Unreplayable.Compare(b.Position) >= 0 {
			most = max(most, dropped)
			b.Price = append(b.Price, fmt.Sprintf("UP TO %d METADATA RECORDS ARE LOST: the log of %s cannot be replayed, so the recovery uses the log of %s and drops the records from offset %d on (changes to topics, configs, ACLs or leaders).", dropped, m.Name(), source.Name(), shared))
		}
	}
	if most > 0 {
		b.addLoss(Loss{LossUnreplayable, most}, fmt.Sprintf("lose up to %d metadata records that cannot be replayed", most))
	}
	return most > 0
}
