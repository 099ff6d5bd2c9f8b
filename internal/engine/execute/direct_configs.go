package execute

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
	"migrator/internal/zkread"
)

// ApplyConfigs repeats, through the brokers, config changes that only ZooKeeper has. A change that
// fails does not keep the others back.
func (e *Executor) ApplyConfigs(ctx context.Context, all []gates.DirectConfigs) error {
	var failures []error
	for _, c := range all {
		if err := e.applyConfigs(ctx, c); err != nil {
			failures = append(failures, fmt.Errorf("%s %s: %w", c.Of.Kind, sanitize.Line(c.Of.Name), err))
		}
	}
	return errors.Join(failures...)
}

// applyConfigs reads the znode again, because dual write would overwrite a change since the scan.
func (e *Executor) applyConfigs(ctx context.Context, c gates.DirectConfigs) error {
	kind, change := zkread.TopicConfigs, kafkaadmin.ConfigChange{Name: c.Of.Name, Values: map[string]*string{}}
	if c.Of.Kind == kraftlog.BrokerConfig {
		kind, change.Broker, change.Name = zkread.BrokerConfigs, true, strings.TrimPrefix(c.Of.Name, kraftlog.Default)
	}
	now, _, err := e.zk.Config(ctx, kind, c.Of.Name)
	if err != nil {
		return err
	}
	if !maps.EqualFunc(now, c.Znode, func(a, scanned string) bool { return a == scanned || scanned == kraftlog.Hidden }) {
		return errors.New("the znode has changed since the comparison; review the repair again")
	}
	for _, key := range c.Keys {
		change.Values[key] = nil
		if value, set := now[key]; set {
			change.Values[key] = &value
		}
	}
	if err := e.kafka.AlterConfigs(ctx, change); err != nil {
		return fmt.Errorf("%s: %w; if Kafka rejects one of them, correct or remove it in the znode", sanitize.Line(strings.Join(c.Keys, ", ")), err)
	}
	return nil
}
