package main

import (
	"cmp"
	"context"
	"errors"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/phases/gates"
)

// readDirectChanges returns what a controller failover would discard from ZooKeeper.
func readDirectChanges(ctx context.Context, m config.Migration) ([]string, error) {
	observer, err := observe.New(m, observe.Deps{})
	if err != nil {
		return nil, err
	}
	defer func() { _ = observer.Close() }() // a read of the failed controller may still hang
	scan := observer.ScanZooKeeper(ctx)
	// The log is read last, so that it has every change that dual write has made to the scanned znodes.
	snap := observer.Round(ctx, observe.Want{Log: true})
	zk, _ := scan.Get()
	log, _ := snap.Log.Get()
	if cause := cmp.Or(scan.Cause(), zk.Settings.Cause(), snap.Log.Cause()); cause != "" {
		return nil, errors.New(cause)
	}
	deleting, _ := snap.Deleting.Get() // if unknown, a topic that is being deleted is listed too
	return gates.Compare(zk, log.Image, deleting, m.Canary.Topic, gates.Comparison{}).Direct(log.Image), nil
}
