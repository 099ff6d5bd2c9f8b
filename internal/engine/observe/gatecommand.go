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
	ownSource = "gates.command in migrations.yaml"
	ownEvery  = 5 * time.Second
	ownLimit  = time.Minute
)

// gateCommandReads ask the operator's own command whether the next batch may be restarted.
func (o *Observer) gateCommandReads(ctx context.Context, want Want) []read {
	if len(want.Own) == 0 {
		return nil
	}
	if !slices.Equal(o.ownAbout, want.Own) {
		o.ownAbout = slices.Clone(want.Own)
		o.own.forget() // what it said was about another batch
	}
	batch := o.ownAbout
	first := o.own.refresh(ctx, o, ownSource, ownEvery, ownLimit, func(ctx context.Context) (facts.Own, error) { return o.runGateCommand(ctx, batch) })
	return []read{taken(o, &o.own, ownSource, first, func(s *facts.Snapshot, f facts.Fact[facts.Own]) { s.Own = f })}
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
	said := strings.TrimSpace(res.Stderr)
	if said == "" {
		said = strings.TrimSpace(res.Stdout)
	}
	if said == "" {
		said = "no output"
	}
	return facts.Own{Batch: batch, Exit: res.Exit, Said: sanitize.Line(said)}, nil
}
