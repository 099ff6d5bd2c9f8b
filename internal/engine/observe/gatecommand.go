package observe

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

const (
	gateCommandSource   = "gates.command in migrations.yaml"
	gateCommandInterval = 5 * time.Second
	gateCommandTimeout  = time.Minute
)

// gateCommandReads returns the read that runs gates.command for the next batch, or for the soak.
func (o *Observer) gateCommandReads(ctx context.Context, want Want) []read {
	if len(want.OwnEnv) == 0 {
		return nil
	}
	if !slices.Equal(o.ownEnv, want.OwnEnv) {
		o.ownEnv = want.OwnEnv
		o.own.discard(o.deps.Now()) // the cached result applies to another plan
	}
	if !slices.Equal(o.ownAbout, want.Own) {
		o.ownAbout = slices.Clone(want.Own)
		o.own.forget() // the cached result applies to another batch
	}
	batch := o.ownAbout
	first := o.own.refresh(ctx, o, gateCommandSource, gateCommandInterval, gateCommandTimeout, func(ctx context.Context) (facts.Own, error) { return o.runGateCommand(ctx, batch, want.OwnEnv), nil })
	return []read{taken(o, &o.own, gateCommandSource, first, func(s *facts.Snapshot, f facts.Fact[facts.Own]) { s.Own = f })}
}

// runGateCommand gives the exit code -1 to a command that has not returned one in time.
func (o *Observer) runGateCommand(ctx context.Context, batch []int32, env []string) facts.Own {
	argv := slices.Clone(o.m.Gates.Command)
	if len(argv) == 0 {
		return facts.Own{Batch: batch, Said: "migrations.yaml no longer specifies a command"}
	}
	ids := make([]string, len(batch))
	for i, id := range batch {
		ids[i] = strconv.Itoa(int(id))
	}
	for i, a := range argv {
		argv[i] = strings.ReplaceAll(a, "{ids}", strings.Join(ids, ","))
	}
	begun := o.deps.Now()
	res, err := (&remote.Local{Redact: secrets.Redact, Env: env}).Run(ctx, argv)
	if limit := o.m.Gates.MaxFactAge; err == nil && limit > 0 && o.deps.Now().Sub(begun) > limit {
		err = fmt.Errorf("it took longer than gates.max_fact_age (%s)", limit)
	}
	if err != nil {
		return facts.Own{Batch: batch, Exit: -1, Said: cause(err)}
	}
	output := strings.TrimSpace(sanitize.Line(strings.TrimSpace(res.Stdout)) + " " + sanitize.Line(strings.TrimSpace(res.Stderr)))
	if output == "" {
		output = "no output"
	}
	return facts.Own{Batch: batch, Exit: res.Exit, Said: output}
}
