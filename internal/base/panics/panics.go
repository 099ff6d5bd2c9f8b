// Package panics confines a panic to the migration whose goroutine raised it. The
// migration's context carries the handler, so code that also runs outside the service
// still crashes as usual.
package panics

import (
	"context"
	"runtime/debug"
)

// Handler receives a recovered panic. It must stop the work that the goroutine was part of, because
// a caller that waits for that goroutine sees neither a result nor an error.
type Handler func(value any, stack []byte)

type handlerKey struct{}

// WithHandler returns a context whose goroutines report panics to h.
func WithHandler(ctx context.Context, h Handler) context.Context {
	return context.WithValue(ctx, handlerKey{}, h)
}

// Contain must be deferred directly, first in a goroutine. It recovers only if ctx has a handler.
func Contain(ctx context.Context) {
	h, ok := ctx.Value(handlerKey{}).(Handler)
	if !ok {
		return
	}
	if value := recover(); value != nil {
		h(value, debug.Stack())
	}
}
