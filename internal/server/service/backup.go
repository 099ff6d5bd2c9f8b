package service

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread/znodebackup"
)

// keepZnodes takes a backup of all znodes into the data folder, before a plan:
// what `migrator backup verify` and `backup restore` read.
func keepZnodes(ctx context.Context, m config.Migration, data, plan string) (string, error) {
	dir := filepath.Join(data, "backups", m.Name)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("back up the znodes: %w", err)
	}
	zk, err := connect.Reader(m.ZooKeeper, 10*time.Second)
	if err != nil {
		return "", fmt.Errorf("back up the znodes: %w", err)
	}
	defer zk.Close()
	file := filepath.Join(dir, time.Now().UTC().Format("20060102-150405")+"-"+plan+".znodes")
	if _, err := znodebackup.TakeFile(ctx, file, nil, zk, nil); err != nil {
		return "", fmt.Errorf("back up the znodes: %w", err)
	}
	return file, nil
}

// Forget deletes what a migration has left in a data folder, unless another one
// has its journal there too.
func Forget(data, migration string) error {
	if err := journal.Remove(data, migration, known); err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(data, "backups"))
}

// Snapshot writes a consistent archive of the data directory into that directory.
func (s *Service) Snapshot() (mirror.Snapshot, error) {
	s.snapshots.Lock()
	defer s.snapshots.Unlock()
	return mirror.TakeSnapshot(s.dataDir, s.store)
}

func (s *Service) mirrorBehind() error {
	if s.mirror == nil {
		return nil
	}
	return s.mirror.Behind()
}
