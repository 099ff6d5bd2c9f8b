package evidence

import (
	"migrator/internal/datadir/journal"
	"migrator/internal/phases/record"
)

// Events decodes journal entries.
func Events(entries []journal.Entry) ([]record.Event, error) {
	events := make([]record.Event, len(entries))
	for i, e := range entries {
		event, err := record.Event{Seq: e.Seq, Time: e.Time, Attempt: e.Attempt, Actor: e.Actor, Kind: record.Kind(e.Kind)}.WithBody(e.Body)
		if err != nil {
			return nil, err
		}
		events[i] = event
	}
	return events, nil
}
