package evidence

import (
	"encoding/json"
	"fmt"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases/record"
)

// Events decodes journal entries.
func Events(entries []journal.Entry) ([]record.Event, error) {
	events := make([]record.Event, len(entries))
	for i, e := range entries {
		events[i] = record.Event{Seq: e.Seq, Time: e.Time, Attempt: e.Attempt, Actor: e.Actor, Kind: record.Kind(e.Kind)}
		if len(e.Body) == 0 {
			continue
		}
		if err := json.Unmarshal(e.Body, &events[i].Body); err != nil {
			return nil, fmt.Errorf("journal entry %d (%s): %w", e.Seq, e.Kind, err)
		}
	}
	return events, nil
}
