package rehearse

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/server/client"
)

// detour is the way back to plain ZooKeeper that a rehearsal takes once, from a
// chosen phase, before it migrates again.
type detour struct {
	from   cluster.Phase // load, hybrid or dual-write; or the plan software or upgrade, back to the former software
	paths  map[int32]string
	before map[int32][]byte // brokers' files as the migration found them

	paused  bool
	begun   bool
	ended   bool
	changed []string // files that are not what they were
}

// newDetour reads every broker's file; nil when no way back is wanted.
func newDetour(from cluster.Phase, ids []int32, path func(int32) string) (*detour, error) {
	if from == "" {
		return nil, nil
	}
	d := &detour{from: from, paths: map[int32]string{}, before: map[int32][]byte{}}
	for _, id := range ids {
		d.paths[id] = path(id)
	}
	return d, d.remember()
}

func (d *detour) remember() (err error) {
	for id, path := range d.paths {
		if d.before[id], err = os.ReadFile(path); err != nil {
			return fmt.Errorf("read the properties file of broker %d: %w", id, err)
		}
	}
	return nil
}

// see takes one status in; busy means that the follower has nothing to approve.
func (d *detour) see(ctx context.Context, f *follower, now status.Status) (busy, done bool, err error) {
	switch {
	case d == nil || d.ended:
		return false, false, nil
	case d.begun:
		busy, err := d.goingBack(f, now)
		return busy, false, err
	case d.wantsPause(now):
		d.paused = true
		return true, false, f.client.Pause(ctx, f.name, client.Command{Actor: actor})
	case d.there(now):
		d.begun, err = f.goBack(ctx, now, d.to())
		return true, false, err
	case !d.paused && now.Plan != nil && now.Plan.Name == string(cluster.Initial):
		return false, false, d.remember() // a journey has raised the protocol version by now, for good
	default:
		return d.paused, false, nil
	}
}

// wantsPause: hybrid is no place to rest, so the roll is paused after its first broker.
func (d *detour) wantsPause(now status.Status) bool {
	if d.to() == plan.FormerSoftware {
		return !d.paused && restartsBroker(now, string(d.from))
	}
	return d.from == cluster.Hybrid && !d.paused && len(now.BrokersIn(cluster.KRaft)) > 0
}

// there says that the cluster stands where the way back shall begin.
func (d *detour) there(now status.Status) bool {
	if d.to() == plan.FormerSoftware {
		return now.RunStatus == status.Paused
	}
	if now.Phase == nil || *now.Phase != d.from {
		return false
	}
	if d.from == cluster.Hybrid {
		return now.RunStatus == status.Paused
	}
	return now.RunStatus == status.NeedsApproval && (d.from != cluster.Load || now.PhaseComplete)
}

func (d *detour) goingBack(f *follower, now status.Status) (busy bool, err error) {
	if d.to() == plan.FormerSoftware {
		return d.downgrade(f, now), nil
	}
	if now.Phase == nil || *now.Phase != cluster.Initial || now.RunStatus == status.Reverting || now.RunStatus == status.Observing {
		return true, nil
	}
	for id, path := range d.paths {
		raw, err := os.ReadFile(path)
		if err != nil {
			return true, fmt.Errorf("read the properties file of broker %d: %w", id, err)
		}
		if !bytes.Equal(raw, d.before[id]) {
			d.changed = append(d.changed, path)
		}
	}
	d.ended = true
	f.announce(now, "reverted to ZooKeeper mode; migrating again")
	return false, nil
}

// promise is kept when the way back was taken and left every file as it was.
func (d *detour) promise() Promise {
	p := Promise{Text: fmt.Sprintf("the revert from %s ended in ZooKeeper mode and restored every broker's file byte for byte", d.from)}
	if d.to() == plan.FormerSoftware {
		return Promise{Text: fmt.Sprintf("the revert from the middle of %s ended on the previous Kafka version", d.from), Kept: d.ended, Seen: "the plan was offered again"}
	}
	switch {
	case !d.ended:
		p.Seen = "the revert did not run"
	case len(d.changed) > 0:
		p.Seen = "changed: " + strings.Join(d.changed, ", ")
	default:
		p.Kept, p.Seen = true, fmt.Sprintf("%d files", len(d.before))
	}
	return p
}
