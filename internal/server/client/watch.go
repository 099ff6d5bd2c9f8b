package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"migrator/internal/base/limit"
	"migrator/internal/base/sleep"
	"migrator/internal/engine/status"
	"migrator/internal/server/statusdoc"
)

const (
	reconnectFor   = time.Minute     // until a lost service counts as unreachable
	reconnectEvery = time.Second     //
	silence        = 5 * time.Second // the service pings every 2 s
)

// errEnded is a stream that ended without our wish.
var errEnded = errors.New("the event stream ended")

// Watch gives each newer status of a migration to see, until see answers true
// or ctx ends. A lost service is looked for again for a minute; then
// *UnreachableError. An empty name watches all migrations.
//
// reachable is called with false when a connection attempt fails, and with true before the next status.
func (c *Client) Watch(ctx context.Context, name string, see func(status.Status) bool, reachable func(bool)) error {
	lostAt, isLost := time.Time{}, false
	report := func(lost bool) {
		if lost != isLost {
			isLost = lost
			reachable(!lost)
		}
	}
	for range sleep.Poll(ctx, reconnectEvery) {
		heard, done, err := c.follow(ctx, name, func(s status.Status) bool {
			report(false)
			return see(s)
		})
		var refusal *Refusal
		switch {
		case done:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.As(err, &refusal) && refusal.Exit != 5:
			return err
		}
		if !heard { // a stream that ends is normal behind a proxy
			report(true)
		}
		if heard || lostAt.IsZero() {
			lostAt = time.Now()
		}
		if time.Since(lostAt) > reconnectFor {
			var gone *UnreachableError
			if errors.As(err, &gone) {
				return err
			}
			return &UnreachableError{Server: c.server, Cause: err}
		}
	}
	return ctx.Err()
}

// follow reads one stream to its end. heard: something came.
func (c *Client) follow(ctx context.Context, name string, see func(status.Status) bool) (heard, done bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	path := "/api/v1/events"
	if name != "" {
		path += "?name=" + url.QueryEscape(name)
	}
	quiet := time.AfterFunc(silence, cancel) // a frozen service or a half-open connection never reports an error
	defer quiet.Stop()
	answer, err := c.send(ctx, http.MethodGet, path, nil)
	if err != nil {
		return false, false, err
	}
	defer answer.Body.Close()
	events := bufio.NewReader(timedReader{answer.Body, quiet})
	for {
		kind, data, err := readEvent(events)
		if err != nil {
			return heard, false, err
		}
		heard = true
		if kind != "status" {
			continue
		}
		var s statusdoc.Status
		if err := json.Unmarshal(data, &s); err != nil {
			return heard, false, fmt.Errorf("read an event from %s: %w", c.server, err)
		}
		if see(s.Whole()) {
			return heard, true, nil
		}
	}
}

// timedReader runs a timer during each read, so that a slow link or a slow caller is not taken for silence.
type timedReader struct {
	io.Reader
	quiet *time.Timer
}

func (r timedReader) Read(p []byte) (int, error) {
	r.quiet.Reset(silence)
	defer r.quiet.Stop()
	return r.Reader.Read(p)
}

// readEvent reads one event; its data is a single line.
func readEvent(r *bufio.Reader) (kind string, data []byte, err error) {
	size := 0
	for {
		line, err := readLine(r, size)
		if errors.Is(err, io.EOF) {
			return "", nil, errEnded
		}
		if err != nil {
			return "", nil, err
		}
		size += len(line)
		line = strings.TrimRight(line, "\r\n")
		switch field, rest, _ := strings.Cut(line, ":"); {
		case line == "" && kind != "":
			return kind, data, nil
		case field == "event":
			kind = strings.TrimPrefix(rest, " ")
		case field == "data":
			data = []byte(strings.TrimPrefix(rest, " "))
		}
	}
}

// readLine reads a line of an event that already has size bytes.
func readLine(r *bufio.Reader, size int) (string, error) {
	var line strings.Builder
	for {
		part, err := r.ReadSlice('\n')
		line.Write(part)
		if err = cmp.Or(limit.Event.Check(size+line.Len()), err); !errors.Is(err, bufio.ErrBufferFull) {
			return line.String(), err
		}
	}
}
