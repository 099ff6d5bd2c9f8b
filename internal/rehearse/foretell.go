package rehearse

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

// foretell is what preflight says before the first plan, but for what is clear.
func foretell(ctx context.Context, cfg config.Migration, log *slog.Logger) (_ []findings.Finding, err error) {
	o, err := observe.New(cfg, observe.Deps{Log: log})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, o.Close()) }()
	snap := o.Round(ctx, observe.Want{Files: true, Meta: true, MinISR: true, Topics: true, Size: true})
	return preflight.Findings(ctx, cfg, snap)
}

const lookAgain = 5 * time.Second

// unblocked looks until nothing blocks, and tells what does as soon as it is
// seen. Some of it goes by itself while brokers and their controller are young.
func unblocked(ctx context.Context, out io.Writer, limit time.Duration, look func() ([]findings.Finding, error)) ([]findings.Finding, error) {
	told, begun := "", time.Now()
	for range sleep.Poll(ctx, lookAgain) {
		found, err := look()
		if err != nil {
			return nil, err
		}
		codes := ""
		block := &BlockedError{What: "preflight has blocking findings", ToDo: "fix them in the source cluster, and take a new backup; `migrator explain CODE` describes each finding"}
		for _, f := range found {
			codes += f.Code
			if f.Blocks() {
				block.Gates = append(block.Gates, line(f))
			}
		}
		if codes != told || codes == "" {
			told = codes
			fmt.Fprint(out, foretold(found))
		}
		switch {
		case len(block.Gates) == 0:
			return found, nil
		case time.Since(begun) >= limit:
			return found, block
		}
	}
	return nil, ctx.Err()
}

// foretold is a line for each finding, with the first place where it was seen.
func foretold(list []findings.Finding) string {
	var b strings.Builder
	b.WriteString("Preflight\n")
	if len(list) == 0 {
		b.WriteString("  no findings\n")
	}
	for _, f := range list {
		b.WriteString("  " + line(f) + "\n")
	}
	return b.String()
}

func line(f findings.Finding) string {
	word := string(f.Severity)
	if f.Blocks() {
		word = "BLOCKS"
	}
	return fmt.Sprintf("%s %-6s %s %s", f.Code, word, f.Title, where(f))
}

func where(f findings.Finding) string {
	switch {
	case len(f.Items) > 1:
		return fmt.Sprintf("(%d locations, such as %s: %s)", len(f.Items), f.Items[0].Where, f.Items[0].Seen)
	case len(f.Items) == 1:
		return fmt.Sprintf("(%s: %s)", f.Items[0].Where, f.Items[0].Seen)
	case len(f.Missing) > 0:
		return "(cannot determine: " + f.Missing[0].Cause + ")"
	default:
		return ""
	}
}
