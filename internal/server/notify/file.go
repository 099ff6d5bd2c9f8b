package notify

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"migrator/internal/base/atomicfile"
)

// file keeps who was told what, so that a restart of the service does not tell it again.
type file string

func fileOf(dir, migration string) file { return file(filepath.Join(dir, "told-"+migration+".json")) }

// read begins anew where the file is missing or broken: then what is so now is told again.
func (t *Notifier) read() *ledger {
	l := &ledger{migration: t.name}
	data, err := os.ReadFile(string(t.statePath))
	if err == nil {
		err = json.Unmarshal(data, &l.entries)
	}
	whole := err == nil
	for _, e := range l.entries {
		whole = whole && e != nil
	}
	if !whole {
		l.entries = nil
		if !errors.Is(err, fs.ErrNotExist) {
			t.log.Info("cannot read the notification state; current conditions will be notified again", "path", string(t.statePath))
		}
	}
	var current []string
	for _, r := range t.notify.Receivers {
		current = append(current, recipients(r)...)
	}
	for _, e := range l.entries { // a recipient that was removed is no longer owed a resolution
		e.Open = slices.DeleteFunc(e.Open, func(to string) bool { return !slices.Contains(current, to) })
	}
	return l
}

// write replaces the file as a whole. A full disk costs a message told twice, no more.
func (t *Notifier) write(l *ledger) {
	data, err := json.Marshal(l.entries)
	if err == nil {
		err = atomicfile.Write(string(t.statePath), data, 0o600)
	}
	if err != nil {
		t.log.Warn("cannot save the notification state; notifications may repeat after a restart", "error", err.Error())
	}
}
