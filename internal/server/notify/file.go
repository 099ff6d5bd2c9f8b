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

// stateFile is the path of the persisted ledger, which prevents duplicate notifications after a
// restart.
type stateFile string

func stateFilePath(dir, migration string) stateFile {
	return stateFile(filepath.Join(dir, "told-"+migration+".json"))
}

// loadLedger returns an empty ledger if the file is missing or corrupt. Current events are then
// sent again.
func (n *Notifier) loadLedger() *ledger {
	l := &ledger{migration: n.name}
	data, err := os.ReadFile(string(n.statePath))
	if err == nil {
		err = json.Unmarshal(data, &l.entries)
	}
	valid := err == nil
	for _, e := range l.entries {
		valid = valid && e != nil
	}
	if !valid {
		l.entries = nil
		if !errors.Is(err, fs.ErrNotExist) {
			n.log.Info("cannot read the notification state; current conditions will be notified again", "path", string(n.statePath))
		}
	}
	var current []string
	for _, r := range n.notify.Receivers {
		current = append(current, recipients(r)...)
	}
	for _, e := range l.entries { // a recipient that was removed is no longer owed a resolution
		e.Open = slices.DeleteFunc(e.Open, func(to string) bool { return !slices.Contains(current, to) })
	}
	return l
}

// saveLedger replaces the file atomically. It only logs a failure such as a full disk, after which
// a restart may repeat notifications.
func (n *Notifier) saveLedger(l *ledger) {
	data, err := json.Marshal(l.entries)
	if err == nil {
		err = atomicfile.Write(string(n.statePath), data, 0o600)
	}
	if err != nil {
		n.log.Warn("cannot save the notification state; notifications may repeat after a restart", "error", err.Error())
	}
}
