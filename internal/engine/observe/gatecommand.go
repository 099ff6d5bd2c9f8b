package observe

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

const (
	gateCommandSource   = "gates.command in migrations.yaml"
	gateCommandInterval = 5 * time.Second
	gateCommandTimeout  = time.Minute
)

// gateCommandReads returns the read that runs gates.command for the next batch.
func (o *Observer) gateCommandReads(ctx context.Context, want Want) []read {
	if len(want.Own) == 0 {
		return nil
	}
	if !slices.Equal(o.ownAbout, want.Own) {
		o.ownAbout = slices.Clone(want.Own)
		o.own.forget() // the cached result applies to another batch
	}
	batch := o.ownAbout
	first := o.own.refresh(ctx, o, gateCommandSource, gateCommandInterval, gateCommandTimeout, func(ctx context.Context) (facts.Own, error) { return o.runGateCommand(ctx, batch) })
	return []read{taken(o, &o.own, gateCommandSource, first, func(s *facts.Snapshot, f facts.Fact[facts.Own]) { s.Own = f })}
}

func (o *Observer) runGateCommand(ctx context.Context, batch []int32) (facts.Own, error) {
	argv := slices.Clone(o.m.Gates.Command)
	if len(argv) == 0 {
		return facts.Own{Batch: batch, Said: "migrations.yaml no longer specifies a command"}, nil
	}
	ids := make([]string, len(batch))
	for i, id := range batch {
		ids[i] = strconv.Itoa(int(id))
	}
	for i, a := range argv {
		argv[i] = strings.ReplaceAll(a, "{ids}", strings.Join(ids, ","))
	}
	res, err := remote.NewLocal().Run(ctx, argv)
	if err != nil {
		return facts.Own{}, err
	}
	output := strings.TrimSpace(res.Stderr)
	if output == "" {
		output = strings.TrimSpace(res.Stdout)
	}
	if output == "" {
		output = "no output"
	}
	return facts.Own{Batch: batch, Exit: res.Exit, Said: sanitize.Line(output)}, nil
}
