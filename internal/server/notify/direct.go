package notify

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
)

// An operator waits for a command, so it retries much less than the service.
const (
	directAttempts = 3
	maxDirectPause = time.Minute
)

// directSender sends a command's messages to one receiver, without a ledger.
type directSender struct {
	receiver  config.Receiver
	onPause   func(receiver string, pause time.Duration) // optional
	notBefore time.Time                                  // from a Retry-After that was not awaited
}

// send retries a message if the receiver asks for that with Retry-After. With insist, it retries
// after any temporary failure.
func (d *directSender) send(ctx context.Context, to []string, m Message, insist bool) (string, []string, error) {
	if left := time.Until(d.notBefore); left > 0 {
		return "", nil, &sendError{text: fmt.Sprintf("skipped, because the receiver asked to wait another %s", left.Round(time.Second)), retryAfter: left}
	}
	var accepted []string
	for attempt := 1; ; attempt++ {
		response, more, err := send(ctx, d.receiver, lists.Without(to, accepted), m)
		accepted = union(accepted, more)
		pause := retryAfter(err)
		retryable := pause > 0 || insist && err != nil && !isPermanent(err)
		if !retryable || attempt == directAttempts || pause > maxDirectPause {
			d.notBefore = time.Now().Add(pause)
			return response, accepted, err
		}
		pause = max(pause, time.Second)
		if d.onPause != nil {
			d.onPause(d.receiver.Name, pause)
		}
		if sleep.For(ctx, pause) != nil {
			return "", accepted, err
		}
	}
}
