package execute

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/phases/plan"
)

// loggerLimit bounds one broker's answer about its logger.
const loggerLimit = 15 * time.Second

// eachLogger calls do for each broker, and describes the calls that failed.
func (e *Executor) eachLogger(ctx context.Context, brokers []int32, do func(context.Context, Loggers, int32) error) (failures string, err error) {
	client, err := e.kafka.OpenLoggers()
	if err != nil {
		return "", err
	}
	defer client.Close()
	var calls errgroup.Group
	calls.SetLimit(maxConcurrentProbes)
	var mu sync.Mutex
	nodesWith := map[string][]int32{}
	for _, id := range brokers {
		calls.Go(func() error {
			defer panics.Contain(ctx)
			limited, cancel := context.WithTimeout(ctx, loggerLimit)
			defer cancel()
			if err := do(limited, client, id); err != nil {
				mu.Lock()
				defer mu.Unlock()
				cause := sanitize.Line(err.Error())
				nodesWith[cause] = append(nodesWith[cause], id)
			}
			return nil
		})
	}
	err = calls.Wait()
	return describeProblems(e.m.Name, nodesWith), cmp.Or(err, ctx.Err())
}

// savedLevels are the levels to restore, by broker.
func (e *Executor) savedLevels(t Task) (map[int32]string, error) {
	levels := map[int32]string{}
	if t.LogLevels == "" {
		return levels, nil
	}
	data, err := e.blobs.Get(t.LogLevels)
	if err == nil {
		err = json.Unmarshal(data, &levels)
	}
	maps.DeleteFunc(levels, func(id int32, _ string) bool { return slices.Contains(t.Lost, id) })
	return levels, err
}

// saveLogLevels keeps the levels that hide deprecated requests, and those that an
// interrupted plan has not restored. A broker that refuses is left as it is: the gate
// reports that its log shows nothing.
func (e *Executor) saveLogLevels(ctx context.Context, t Task) (Result, error) {
	levels, err := e.savedLevels(t)
	if err != nil {
		return Result{}, err
	}
	var mu sync.Mutex
	failures, err := e.eachLogger(ctx, cluster.IDs(e.m.Without(t.Lost).Inventory().Brokers), func(ctx context.Context, client Loggers, id int32) error {
		level, err := client.Level(ctx, id)
		if err == nil && !slices.Contains([]string{"INFO", "DEBUG", "TRACE"}, level) {
			mu.Lock()
			defer mu.Unlock()
			levels[id] = level
		}
		return err
	})
	if err != nil {
		return Result{}, err
	}
	data, err := json.Marshal(levels)
	if err != nil {
		return Result{}, err
	}
	blob, err := e.blobs.Put(data)
	return Result{Detail: withFailures(fmt.Sprintf("saved the level of %d brokers", len(levels)), failures), Blob: blob}, err
}

// setLogLevels sets INFO, or the saved levels again.
func (e *Executor) setLogLevels(ctx context.Context, t Task) (Result, error) {
	levels, err := e.savedLevels(t)
	if err != nil {
		return Result{}, err
	}
	restore := t.Action.Kind == plan.RestoreLogLevels
	failures, err := e.applyLevels(ctx, levels, restore)
	if restore && err == nil && failures != "" {
		err = errors.New(failures)
	}
	return Result{Detail: withFailures(fmt.Sprintf("set %s on %d brokers", kafkaadmin.RequestLogger, len(levels)), failures)}, err
}

// SetRequestLogging does the same for some brokers, between the two actions. saved is Task.LogLevels.
func (e *Executor) SetRequestLogging(ctx context.Context, saved string, on bool, brokers []int32) error {
	if saved == "" {
		return errors.New("this service has not raised the level of " + kafkaadmin.RequestLogger)
	}
	levels, err := e.savedLevels(Task{LogLevels: saved})
	if err != nil {
		return err
	}
	maps.DeleteFunc(levels, func(id int32, _ string) bool { return !slices.Contains(brokers, id) })
	failures, err := e.applyLevels(ctx, levels, !on)
	if failures != "" {
		return errors.New("setting its level failed for " + failures)
	}
	return err
}

func (e *Executor) applyLevels(ctx context.Context, levels map[int32]string, restore bool) (failures string, err error) {
	return e.eachLogger(ctx, slices.Sorted(maps.Keys(levels)), func(ctx context.Context, client Loggers, id int32) error {
		if !restore {
			return client.SetLevel(ctx, id, "INFO")
		}
		if now, err := client.Level(ctx, id); err == nil && now != "INFO" {
			return nil // it was never set, or the broker has restarted, or an operator changed it
		}
		return client.SetLevel(ctx, id, levels[id])
	})
}

func withFailures(done, failures string) string {
	if failures == "" {
		return done
	}
	return done + "; it failed for " + failures
}
