package execute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kafkaadmin"
)

const producerIDLimit = 20 * time.Second

// mayHold reports whether Kafka is still waiting for a broker. Otherwise it could migrate the placeholder topic.
func (t Task) mayHold(brokers []cluster.Node) (bool, error) {
	log, known := t.Snapshot.Log.Get()
	if !known {
		return false, fmt.Errorf("the metadata log cannot be read: %s", t.Snapshot.Log.Cause())
	}
	unregistered := func(id int32) bool { return !log.Image.Brokers[id].MigratingZK }
	return log.Image.State == cluster.StatePreMigration && slices.ContainsFunc(lists.Without(cluster.IDs(brokers), t.Lost), unregistered), nil
}

func (e *Executor) holdTakeover(ctx context.Context, t Task) (Result, error) {
	if may, err := t.mayHold(e.m.Inventory().Brokers); !may {
		return Result{Detail: "nothing was changed, because every broker has already registered"}, err
	}
	z, err := e.deps.ZNodes()
	if err != nil {
		return Result{}, err
	}
	if permitted, err := z.beginHold(ctx); !permitted {
		return Result{Detail: "migrator may not create " + cluster.HoldZnode + ", so Kafka takes over when the last broker registers"}, nil
	} else if err != nil {
		return Result{}, err
	}
	return Result{Detail: "created " + cluster.HoldZnode}, nil
}

// releaseTakeover repeats the election, because a broker may have restarted while the step was waiting.
func (e *Executor) releaseTakeover(ctx context.Context, t Task) (Result, error) {
	z, err := e.deps.ZNodes()
	if err != nil {
		return Result{}, err
	}
	if held, err := z.holds(ctx); !held {
		return Result{Detail: "the metadata migration is not on hold"}, err
	}
	if _, err := e.Elect(ctx, t); err != nil {
		return Result{}, err
	}
	res, err := e.reserveProducerIDs(ctx, t)
	if err != nil {
		return Result{}, err
	}
	if err := nodectl.Disrupt(ctx, t.Permit, func() error { return z.endHold(ctx) }); err != nil {
		return Result{}, err
	}
	if err := e.wakeDriver(ctx, t); err != nil {
		res.Detail += "; Kafka begins within a minute (" + sanitize.Cause(err.Error()) + ")"
	}
	return res, nil
}

func (e *Executor) reserveProducerIDs(ctx context.Context, t Task) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, producerIDLimit)
	defer cancel()
	brokers := slices.DeleteFunc(cluster.IDs(e.m.Inventory().Brokers), func(id int32) bool { return slices.Contains(t.Lost, id) || t.Snapshot.Stopped(id) })
	err := e.kafka.ReserveProducerIDs(ctx, brokers)
	if errors.Is(err, kafkaadmin.ErrNoProducerPermission) {
		return Result{Detail: "producer IDs were not checked, because " + kafkaadmin.ErrNoProducerPermission.Error()}, nil
	}
	return Result{Detail: "every running broker has producer IDs"}, err
}

func (e *Executor) wakeDriver(ctx context.Context, t Task) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	leader, err := e.activeController(t.Snapshot)
	if err != nil {
		return err
	}
	log, _ := t.Snapshot.Log.Get()
	return e.kafka.RepeatRegistration(ctx, leader, log.Image.Controllers[log.Leader].Record)
}
