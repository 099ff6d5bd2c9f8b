package remote

import (
	"context"
	"fmt"
	"strings"
)

// Feed runs a command that reads a text from its standard input and changes
// nothing, and brings back what it prints, whatever its exit code is. When ctx
// ends nobody needs the command any more: unlike one of Run it is not left to
// end well. A Wrapper's prefix must pass standard input on, as for files.
func Feed(ctx context.Context, node Node, argv []string, input []byte) (string, error) {
	res, err := Pipe(ctx, node, argv, input, MaxOutput)
	return res.Stdout, err
}

// Pipe is Feed with the exit code and standard error, and with up to limit bytes of output.
func Pipe(ctx context.Context, node Node, argv []string, input []byte, limit int64) (Result, error) {
	ctx, cancel := limited(ctx, runLimit)
	defer cancel()
	var on runner
	var redact func(string) string
	switch n := node.(type) {
	case *Local:
		on, redact = process{env: n.Env}, n.Redact
	case *SSH:
		on, redact = n.way, n.Redact
	case *Wrapper:
		if err := n.startable(ctx, argv); err != nil {
			return Result{}, &NotStartedError{Argv: n.local.redacted(argv), Err: err}
		}
		on, redact = process{prefix: n.prefix}, n.local.Redact
	case *Pod:
		on, redact = n.exec, n.redact
	default:
		return Result{}, &NotStartedError{Argv: argv, Err: ErrByHand}
	}
	r, err := on.run(ctx, argv, input, limit)
	if err != nil {
		return Result{}, fmt.Errorf("run %s: %w", argv[0], err)
	}
	return Result{Exit: r.exit, Stdout: strings.ToValidUTF8(string(r.stdout), "\uFFFD"), Stderr: r.stderr}.covered(redact), nil
}
