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

// sender writes one server-sent event.
type sender func(event string, id uint64, data []byte) error

// eventStream converts a new status into the events that a client subscribed to.
type eventStream func(status.Status, sender) error

func (s *Server) newEventStream(c echo.Context, names []string) (eventStream, error) {
	switch of := c.QueryParam("of"); of {
	case "", "status":
		return s.streamStatus, nil
	case "news":
		return streamChanges, nil
	case "story":
		return streamSummaries(), nil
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

// changeEvent only names the migration that changed, and the client fetches the details. The status
// of 1,000 brokers takes megabytes.
type changeEvent struct {
	Name string `json:"name"`
}

func streamChanges(st status.Status, send sender) error {
	return sendValue(send, "news", st.Seq, changeEvent{st.Name})
}

func sendValue(send sender, event string, id uint64, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode an event of kind %s: %w", event, err)
	}
	return send(event, id, data)
}

// summaryEvent is a compact status for wall displays and phones.
type summaryEvent struct {
	Name      string           `json:"name"`
	Phase     *cluster.Phase   `json:"phase"`
	RunStatus status.RunStatus `json:"run_status"`
	Severity  status.Severity  `json:"severity"`
	Story     status.Story     `json:"story"`
}

// streamSummaries sends the status summary whenever it changes.
func streamSummaries() eventStream {
	last := map[string]summaryEvent{}
	return func(st status.Status, send sender) error {
		current := summaryEvent{st.Name, st.Phase, st.RunStatus, st.Severity, st.Story}
		stable := current
		stable.Story.SecondsLeft = nil // the countdown does not count as a change
		if reflect.DeepEqual(last[st.Name], stable) {
			return nil
		}
		last[st.Name] = stable
		return sendValue(send, "story", st.Seq, current)
	}
}

// streamEntries sends each entry of one journal once, in order.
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
