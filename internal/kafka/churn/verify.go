package churn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sleep"
)

// settleLimit is how long brokers may take to learn of the last changes.
const settleLimit = 30 * time.Second

// Result is the outcome of Verify.
type Result struct {
	Acked   map[string]int    // changes by kind
	Errors  map[string]string // the last failed request by kind
	Checked int               // entities whose last change was acknowledged
	Lost    []string
}

// String summarizes the result in one line.
func (r Result) String() string {
	var kinds []string
	for _, kind := range Kinds() {
		text := fmt.Sprintf("%d of %s", r.Acked[kind], kind)
		if r.Acked[kind] == 0 && r.Errors[kind] != "" {
			text += " (" + r.Errors[kind] + ")"
		}
		kinds = append(kinds, text)
	}
	text := fmt.Sprintf("changes: %s; %d final states checked, %d lost", strings.Join(kinds, ", "), r.Checked, len(r.Lost))
	if len(r.Lost) > 0 {
		text += ": " + humanize.List(r.Lost, 5)
	}
	return text
}

// Verify stops the changes and compares each entity with its last acknowledged state.
func (c *Churn) Verify(ctx context.Context) (Result, error) {
	c.stop()
	r := Result{Acked: c.acked, Errors: c.errs, Checked: len(c.claims)}
	var lastErr error
	for range sleep.PollFor(ctx, time.Second, settleLimit) {
		states, err := c.states(ctx)
		if r.Lost, lastErr = differences(c.claims, states), err; err == nil && len(r.Lost) == 0 {
			break
		}
	}
	if lastErr != nil {
		return Result{}, fmt.Errorf("verify the metadata changes: %w", lastErr)
	}
	return r, nil
}

func differences(claims, states map[subject]string) []string {
	var out []string
	for s, want := range claims {
		if got := cmp.Or(states[s], absent); got != want {
			out = append(out, fmt.Sprintf("%s: %s is %s, but was acknowledged as %s", s.kind, s.name, got, want))
		}
	}
	slices.Sort(out)
	return out
}

// states reads this run's entities. A kind that was never acknowledged may not be permitted.
func (c *Churn) states(ctx context.Context) (map[subject]string, error) {
	states := map[subject]string{}
	err := c.readTopics(ctx, states)
	if c.acked[ACLs] > 0 {
		err = errors.Join(err, c.readACLs(ctx, states))
	}
	if c.acked[Quotas]+c.acked[ClientQuotas] > 0 {
		err = errors.Join(err, c.readQuotas(ctx, states))
	}
	if c.acked[Credentials] > 0 {
		err = errors.Join(err, c.readCredentials(ctx, states))
	}
	maps.DeleteFunc(states, func(s subject, _ string) bool { return !strings.HasPrefix(s.name, c.prefix) })
	return states, err
}

func (c *Churn) readTopics(ctx context.Context, states map[subject]string) error {
	topics, err := c.admin.ListTopics(ctx)
	if err != nil {
		return err
	}
	var configured []string
	for name, t := range topics {
		states[subject{Topics, name}], states[subject{Reassignments, name}] = present, fmt.Sprint(t.Partitions[0].Replicas)
		if c.exists(Configs, name) {
			configured = append(configured, name)
		}
	}
	configs, err := c.admin.DescribeTopicConfigs(ctx, configured...)
	for _, topic := range configs {
		err = errors.Join(err, topic.Err)
		if i := slices.IndexFunc(topic.Configs, func(c kadm.Config) bool { return c.Key == configKey }); i >= 0 {
			states[subject{Configs, topic.Name}] = topic.Configs[i].MaybeValue()
		}
	}
	return err
}

func (c *Churn) readQuotas(ctx context.Context, states map[subject]string) error {
	quotas, err := c.admin.DescribeClientQuotas(ctx, false, nil)
	for _, q := range quotas {
		for kind, entityType := range quotaEntityTypes {
			if len(q.Entity) == 1 && q.Entity[0].Type == entityType && q.Entity[0].Name != nil && len(q.Values) == 1 {
				states[subject{kind, *q.Entity[0].Name}] = fmt.Sprint(q.Values[0].Value)
			}
		}
	}
	return err
}

func (c *Churn) readCredentials(ctx context.Context, states map[subject]string) error {
	users, err := c.admin.DescribeUserSCRAMs(ctx)
	for name, u := range users {
		if len(u.CredInfos) == 1 {
			states[subject{Credentials, name}] = fmt.Sprint(u.CredInfos[0].Iterations)
		}
	}
	return err
}

// Close stops the changes and deletes what they have left in the cluster.
func (c *Churn) Close(ctx context.Context) error {
	c.stop()
	defer c.admin.Close()
	states, err := c.states(ctx)
	for s := range states {
		if s.kind != Configs && s.kind != Reassignments && (s.kind != Credentials || !c.KeepCredentials) && err == nil {
			err = c.delete(ctx, s.kind, s.name)
			// The deletion was accepted, or had been before.
			if errors.Is(err, kerr.RequestTimedOut) || errors.Is(err, kerr.UnknownTopicOrPartition) {
				err = nil
			}
		}
	}
	if err != nil {
		return fmt.Errorf("delete the topics, quotas, ACLs and SCRAM users named %s* manually: %w", c.prefix, err)
	}
	return nil
}
