// Package schema decodes stored data into today's types. No other package of the engine knows what
// earlier releases wrote. Nothing is rewritten, because a mirror is compared byte for byte.
package schema

import (
	"encoding/json"
	"fmt"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases/record"
)

// Decode returns the event of a journal entry. An entry may have no body.
func Decode(e journal.Entry) (record.Event, error) {
	event := record.Event{Seq: e.Seq, Time: e.Time, Attempt: e.Attempt, Actor: e.Actor, Kind: record.Kind(e.Kind)}
	if len(e.Body) > 0 {
		if err := json.Unmarshal(e.Body, &event.Body); err != nil {
			return event, fmt.Errorf("journal entry %d (%s): %w", e.Seq, e.Kind, err)
		}
	}
	if e.Format < 3 {
		upgradeTo3(event.Kind, &event.Body)
	}
	return event, nil
}

// Events decodes journal entries.
func Events(entries []journal.Entry) ([]record.Event, error) {
	events := make([]record.Event, len(entries))
	for i, e := range entries {
		var err error
		if events[i], err = Decode(e); err != nil {
			return nil, err
		}
	}
	return events, nil
}
