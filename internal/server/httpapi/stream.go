package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// sender puts one event on the stream.
type sender func(event string, id uint64, data []byte) error

// eventStream says to a reader what of a newer status it asked for.
type eventStream func(status.Status, sender) error

func (s *Server) newEventStream(c echo.Context, names []string) (eventStream, error) {
	switch of := c.QueryParam("of"); of {
	case "", "status":
		return s.streamStatus, nil
	case "news":
		return streamChanges, nil
	case "story":
		return streamStories(), nil
	case "journal":
		return s.streamEntries(c, names)
	default:
		return nil, usage("of=%q: use status, news, story or journal", of)
	}
}

func (s *Server) streamStatus(st status.Status, send sender) error {
	body, err := s.prints.json(st).plain()
	if err != nil {
		return err
	}
	return send("status", st.Seq, bytes.TrimSuffix(body, []byte("\n")))
}

// news is for who fetches the rest: the status of a thousand brokers takes megabytes.
type news struct {
	Name string `json:"name"`
}

func streamChanges(st status.Status, send sender) error {
	return sendValue(send, "news", st.Seq, news{st.Name})
}

func sendValue(send sender, event string, id uint64, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode an event of kind %s: %w", event, err)
	}
	return send(event, id, data)
}

// told is a small event: a wall or a phone needs no more.
type told struct {
	Name      string           `json:"name"`
	Phase     *cluster.Phase   `json:"phase"`
	RunStatus status.RunStatus `json:"run_status"`
	Severity  status.Severity  `json:"severity"`
	Story     status.Story     `json:"story"`
}

// streamStories says a story when it changes.
func streamStories() eventStream {
	last := map[string]told{}
	return func(st status.Status, send sender) error {
		now := told{st.Name, st.Phase, st.RunStatus, st.Severity, st.Story}
		same := now
		same.Story.SecondsLeft = nil // it runs down by itself
		if reflect.DeepEqual(last[st.Name], same) {
			return nil
		}
		last[st.Name] = same
		return sendValue(send, "story", st.Seq, now)
	}
}

// streamEntries says each entry of one journal once, in order.
func (s *Server) streamEntries(c echo.Context, names []string) (eventStream, error) {
	if len(names) != 1 {
		return nil, usage("of=journal requires the name of a migration")
	}
	m, ok := s.service.Machine(names[0])
	if !ok {
		return nil, unknownName(names[0])
	}
	last := m.Status().Seq
	if text := c.Request().Header.Get("Last-Event-ID"); text != "" {
		after, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, usage("Last-Event-ID %q is not a sequence number", text)
		}
		last = after
	}
	return func(st status.Status, send sender) error {
		if st.Seq <= last {
			return nil
		}
		found, err := s.service.Journal(st.Name, last)
		if err != nil {
			return err
		}
		for _, e := range found {
			if err := sendValue(send, "entry", e.Seq, e); err != nil {
				return err
			}
			last = e.Seq
		}
		return nil
	}, nil
}
