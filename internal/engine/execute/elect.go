package execute

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/drill"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
)

const (
	// drainSilence is how long dual write may make no progress before an election is given up.
	drainSilence = 15 * time.Second
	// shortBacklog is the delay of dual write that an election accepts.
	shortBacklog = time.Second
	// stagnantPasses without a shorter delay show that the cluster's own changes sustain the backlog.
	stagnantPasses = 5
)

// Elect returns leadership to the preferred replicas.
func (e *Executor) Elect(ctx context.Context, t Task) (Result, error) {
	limited, cancel := context.WithTimeout(ctx, topicLimit)
	defer cancel()
	var done kafkaadmin.Election
	paced, err := e.brokersAwaitDualWrite(limited, t)
	switch {
	case err != nil:
	case paced:
		done, err = e.kafka.ReturnLeadersPaced(ctx, t.NotPreferred, e.drain)
	case t.Action.Kind == plan.ElectPreferred:
		done, err = e.kafka.ElectPreferred(limited, t.NotPreferred)
	default:
		done, err = e.kafka.ReturnLeaders(limited, t.NotPreferred)
	}
	if err != nil {
		return Result{}, err
	}
	detail := fmt.Sprintf("%d partitions returned to their preferred leader; %d were not changed, because they had another leader before, "+
		"their preferred broker is impaired, or they would lose records with acks=1", done.Elected, len(t.NotPreferred))
	if done.Away > 0 {
		detail += fmt.Sprintf("; %d keep their current leader, because the preferred replica is not in the ISR", done.Away)
	}
	return Result{Detail: detail}, nil
}

// brokersAwaitDualWrite reports that a KRaft controller serves brokers in a ZooKeeper mode.
func (e *Executor) brokersAwaitDualWrite(ctx context.Context, t Task) (bool, error) {
	if t.Snapshot.Ended() { // ZooKeeper may be off
		return false, nil
	}
	holder, err := e.zk.Controller(ctx)
	if err != nil || !holder.Present || !holder.HeldByKRaft() {
		return false, err
	}
	brokers, err := e.zk.Brokers(ctx)
	return len(brokers) > 0, err
}

func (e *Executor) drain(ctx context.Context) error {
	return untilShort(func() error { return e.passLogEnd(ctx) })
}

// untilShort repeats a wait for dual write, because a new backlog builds up during a long one.
func untilShort(pass func() error) error {
	var shortest time.Duration
	for stagnant := 0; stagnant < stagnantPasses; stagnant++ {
		begun := time.Now()
		err := pass()
		took := time.Since(begun)
		if err != nil || took <= shortBacklog {
			return err
		}
		if shortest == 0 || took < shortest {
			shortest, stagnant = took, 0
		}
	}
	return nil
}

// passLogEnd waits until dual write has passed the current end of the metadata log. Kafka sends its
// requests to the brokers right after it has recorded that offset.
func (e *Executor) passLogEnd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	log, err := e.committedEnd(ctx)
	if err != nil {
		return err
	}
	var version int32
	for begun, moved := time.Now(), time.Now(); time.Since(moved) < drainSilence; {
		m, err := e.zk.Migration(ctx)
		if err != nil || m.Offset >= log.End-1 {
			return err
		}
		if m.ZnodeVersion != version {
			version, moved = m.ZnodeVersion, time.Now()
		}
		if sleep.For(ctx, min(10*time.Millisecond+time.Since(begun)/10, time.Second)) != nil {
			break
		}
	}
	return fmt.Errorf("dual write has not reached offset %d, so an election would stall clients", log.End-1)
}

// committedEnd asks the active controller for its high watermark.
func (e *Executor) committedEnd(ctx context.Context) (kraftlog.Position, error) {
	id, _, err := e.leader(ctx, drill.AskAll)
	if err != nil {
		return kraftlog.Position{}, fmt.Errorf("find the active controller: %w", err)
	}
	q, err := e.kafka.Quorum(ctx, id)
	if err != nil || !q.IsLeader || !q.HasHighWatermark {
		return kraftlog.Position{}, errors.Join(errors.New("the end of the metadata log is unknown"), err)
	}
	return kraftlog.Position{Epoch: q.Epoch, End: q.HighWatermark}, nil
}
