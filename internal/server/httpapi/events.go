package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
)

// pingEvery keeps proxies from closing a quiet stream and tells the reader that
// it is alive.
const pingEvery = 2 * time.Second

// writeLimit is how long a reader may take nothing: a browser that went to sleep
// or lost its network would hold its connection for hours.
const writeLimit = 30 * time.Second

type watched struct {
	Name        string `query:"name" description:"the migration to follow; all migrations by default"`
	Of          string `query:"of" enum:"status,news,story,journal" description:"status: complete statuses (the default); news: only a notice that the status changed; story: the summary, when it changes; journal: the entries of one migration's journal"`
	LastEventID string `header:"Last-Event-ID" description:"with of=journal, resume after this entry without a gap"`
}

// events streams whole values, never differences. Statuses and stories: a reader that
// is slow misses what was replaced meanwhile, and one that comes back gets the present
// one. Entries of a journal: none is missed.
func (s *Server) events(c echo.Context) error {
	names := s.service.Names()
	if want := c.QueryParam("name"); want != "" {
		if _, ok := s.service.Machine(want); !ok {
			return unknownName(want)
		}
		names = []string{want}
	}
	tell, err := s.newEventStream(c, names)
	if err != nil {
		return err
	}
	w := c.Response()
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no")
	w.WriteHeader(http.StatusOK)
	if c.Request().Method == http.MethodHead {
		return nil
	}
	stream := http.NewResponseController(w)
	return s.stream(c.Request().Context(), names, tell, func(event string, id uint64, data []byte) error {
		if err := stream.SetWriteDeadline(time.Now().Add(writeLimit)); err != nil {
			return fmt.Errorf("set the write deadline: %w", err)
		}
		if _, err := fmt.Fprintf(w, "event: %s\nid: %d\ndata: %s\n\n", event, id, data); err != nil {
			return err
		}
		return stream.Flush()
	})
}

func (s *Server) stream(ctx context.Context, names []string, tell eventStream, send sender) error {
	ctx, cancel := context.WithCancel(ctx)
	news := make(chan status.Status)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for _, name := range names {
		if m, ok := s.service.Machine(name); ok {
			wg.Go(func() { relay(ctx, m, news) })
		}
	}
	reloaded := s.door.Load().replaced
	ping := time.NewTicker(pingEvery)
	defer ping.Stop()
	for {
		select {
		case <-ctx.Done():
			if errors.Is(context.Cause(ctx), errSessionEnded) {
				return send("end", 0, []byte(`"the session has ended"`))
			}
			return nil
		case <-s.stop:
			return send("end", 0, []byte(`"the service is stopping"`))
		case <-reloaded:
			return send("end", 0, []byte(`"the configuration was reloaded"`))
		case <-ping.C:
			if err := send("ping", 0, []byte("{}")); err != nil {
				return err
			}
		case st := <-news:
			if err := tell(st, send); err != nil {
				return err
			}
		}
	}
}

// relay hands on one machine's statuses. A reader who was busy gets the newest.
func relay(ctx context.Context, m Machine, news chan<- status.Status) {
	box, giveBack := m.Subscribe()
	defer giveBack()
	for {
		select {
		case <-ctx.Done():
			return
		case <-box:
			select {
			case news <- m.Status():
			case <-ctx.Done():
				return
			}
		}
	}
}
