package survey

import (
	"context"
	"errors"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// logEnds runs the node's log command for a moment. It answers why nothing can be
// heard by it; nothing if it follows, as it must.
func logEnds(ctx context.Context, n config.Node) (string, error) {
	machine, err := remote.Open(n.Access)
	if err != nil {
		return "", err
	}
	f, err := noderead.NewCommanded(machine, n.Logs.Argv)
	if err != nil {
		return "", err
	}
	var heard noderead.Polled
	_, ended := f.AtEnd(ctx)
	if ended == nil {
		heard, ended = f.Poll(ctx)
	}
	closed := f.Close()
	var notStarted *remote.NotStartedError
	switch {
	case ended == nil || ctx.Err() != nil:
		return sanitize.Line(heard.Lost), errors.Join(ended, closed)
	case errors.As(ended, &notStarted) && !notStarted.NoProgram() && !errors.Is(ended, remote.ErrFewSessions):
		return "", ended // the node may not be reached at all; others say so
	}
	return sanitize.Line(ended.Error()), nil
}
