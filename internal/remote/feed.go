package remote

import (
	"context"
	"fmt"
	"strings"
)

// Feed runs a read-only command with the given standard input and returns its output, regardless of
// the exit code. Unlike Run, it does not let the command finish when ctx is canceled. A Wrapper's
// prefix must forward standard input, as it must for file operations. The output is not redacted.
func Feed(ctx context.Context, node Node, argv []string, input []byte) (string, error) {
	res, err := Pipe(ctx, node, argv, input, MaxOutput)
	return res.Output(), err
}

// Pipe is Feed with the exit code and standard error, and with up to limit bytes of output.
func Pipe(ctx context.Context, node Node, argv []string, input []byte, limit int64) (Result, error) {
	ctx, cancel := limited(ctx, runLimit)
	defer cancel()
	var transport runner
	var redact Redactor
	switch n := node.(type) {
	case *Local:
		transport, redact = process{env: n.Env}, n.Redact
	case *SSH:
		transport, redact = n.way, n.Redact
	case *Wrapper:
		if err := n.startable(ctx, argv); err != nil {
			return Result{}, &NotStartedError{Argv: n.local.redacted(argv), Err: err}
		}
		transport, redact = process{prefix: n.prefix}, n.local.Redact
	case *Pod:
		transport, redact = n.exec, n.redact
	case Piper:
		return n.Pipe(ctx, argv, input)
	default:
		return Result{}, &NotStartedError{Argv: argv, Err: ErrByHand}
	}
	r, err := transport.run(ctx, argv, input, limit)
	if err != nil {
		return Result{}, fmt.Errorf("run %s: %w", argv[0], err)
	}
	return Result{Exit: r.exit, Stdout: strings.ToValidUTF8(string(r.stdout), "\uFFFD"), Stderr: r.stderr}.covered(redact), nil
}

// Piper is a Node outside this package that supports Pipe.
type Piper interface {
	Pipe(ctx context.Context, argv []string, input []byte) (Result, error)
}
