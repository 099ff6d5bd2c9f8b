package observe

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/remote/noderead"
)

// blindLimit is how long a request logger stays on although its log shows no probe. Nothing
// counts what it writes meanwhile.
const blindLimit = time.Minute

var errLogLimit = fmt.Errorf("migrator has turned it off, because old clients wrote %d MiB to it", noderead.MaxRequestBytes>>20)

// requestLogger keeps a broker's request logger from filling its disk. Kafka has no limit or expiry
// for a level, so the logger is on only while its output is being counted.
type requestLogger struct {
	enabled bool      // by this watch; an earlier service turned it off when it stopped
	heard   time.Time // when a probe last appeared
	logged  int       // bytes of old clients' requests
	stopped error     // why it stays off for the rest of this watch
}

// watch reads a broker's request log within those limits.
func (b *brokerWatch) watch(ctx context.Context, o *Observer, n config.Node, address string) error {
	b.requests = nil
	l := &b.logger
	if l.stopped == nil {
		if !l.enabled {
			l.enabled, l.heard = o.setRequestLogging(ctx, true, n.ID) == nil, o.deps.Now()
		}
		err := b.read(ctx, o, n, address)
		switch {
		case l.logged > noderead.MaxRequestBytes:
			l.stopped = errLogLimit
		case o.deps.Now().Sub(l.heard) > blindLimit:
			l.stopped = errors.Join(errors.New("migrator has turned it off, because its own request did not appear for a minute"), err)
		default:
			return err
		}
	}
	// Every reading repeats this, in case it has failed. A flood can have used up the reading's time.
	return errors.Join(l.stopped, o.setRequestLogging(context.WithoutCancel(ctx), false, n.ID))
}

func (o *Observer) setRequestLogging(ctx context.Context, on bool, brokers ...int32) error {
	if o.deps.SetRequestLogging == nil {
		return errors.New("only the service can change the level of a logger")
	}
	return o.deps.SetRequestLogging(ctx, on, brokers)
}
