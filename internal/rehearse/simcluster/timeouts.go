package simcluster

import "migrator/internal/kafka/facts"

// timedOut is a snapshot without known facts. As with the real observer, a failed read has its source and its error.
func timedOut(s *facts.Snapshot) facts.Snapshot {
	return facts.Snapshot{
		ClusterID: failRead(s.ClusterID), Holder: failRead(s.Holder), ZKEpoch: failRead(s.ZKEpoch), Migration: failRead(s.Migration), Registered: failRead(s.Registered),
		Quorum: failReads(s.Quorum), Log: failRead(s.Log),
		Metadata: failRead(s.Metadata), MinISR: failRead(s.MinISR), Reassigning: failRead(s.Reassigning), API: failReads(s.API), Settings: failReads(s.Settings), LogDirs: failReads(s.LogDirs),
		Files: failReads(s.Files), Running: failReads(s.Running), Lines: failReads(s.Lines), Meta: failReads(s.Meta),
		CanaryStats: failRead(s.CanaryStats),
	}
}

func failRead[T any](f facts.Fact[T]) facts.Fact[T] {
	return facts.Unknown[T]("i/o timeout", f.Source(), f.Begun())
}

func failReads[T any](byNode map[int32]facts.Fact[T]) map[int32]facts.Fact[T] {
	out := make(map[int32]facts.Fact[T], len(byNode))
	for id, f := range byNode {
		out[id] = failRead(f)
	}
	return out
}
