// Package mirror keeps a copy of a data directory on another volume, restores it for a
// standby, and writes snapshots.
//
// A mirror consists of append-only and immutable files, so it needs no file locks or
// memory maps, and it can be read while it is written:
//
//	mirror.json          the format, the release that wrote it, and the ID of the journal
//	journal/N/owner      the token of the data directory that writes generation N
//	journal/N/alive      changes while that service runs
//	journal/N/starts     how often it has started since it was last stable
//	journal/N/NAME.log   one line for each entry: its checksum in hex, then its JSON
//	standby              changes while a standby is ready
//	blobs/, files/       the other files of the data directory
//
// A takeover renames a complete generation N+1 into place, so only one standby succeeds.
package mirror

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"migrator/internal/base/atomicfile"
	"migrator/internal/datadir/journal"
)

const (
	dirMode   = fs.FileMode(0o700)
	fileMode  = fs.FileMode(0o600)
	tokenFile = "mirror-owner" // in the data directory
	sumBytes  = 4
)

// ErrTakenOver means that another data directory owns the mirror.
var ErrTakenOver = errors.New("another service has claimed the mirror")

type manifest struct {
	journal.Stamp
	Store string `json:"store"`
}

// Is reports whether dir is a mirror.
func Is(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "mirror.json"))
	return err == nil
}

func readManifest(dir string) (m manifest, err error) {
	path := filepath.Join(dir, "mirror.json")
	data, err := os.ReadFile(path)
	switch {
	case err != nil:
		return m, err
	case json.Unmarshal(data, &m) != nil || m.Store == "":
		return m, fmt.Errorf("%s is corrupt", path)
	}
	return m, m.Check()
}

// writeManifest gives the mirror the format of the journal, so that a release opens both or neither.
// It precedes the entries of that format, and never replaces the manifest of a newer release.
func writeManifest(dir string, store *journal.Store) error {
	stamp, err := store.Stamp()
	if err != nil {
		return err
	}
	switch m, err := readManifest(dir); {
	case errors.Is(err, journal.ErrNewer):
		return err
	case m.Format == stamp.Format && m.Store == store.ID():
		return nil
	}
	text, _ := json.Marshal(manifest{stamp, store.ID()}) // numbers and strings always marshal
	return atomicfile.Write(filepath.Join(dir, "mirror.json"), text, fileMode)
}

// generation is one owner's copy of the journal.
type generation struct {
	mirror string
	number int // 0: the mirror has none
}

// newest fails if the mirror's directory does not exist, because its volume may not be mounted.
func newest(dir string) (generation, error) {
	g := generation{mirror: dir}
	entries, err := os.ReadDir(filepath.Join(dir, "journal"))
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(dir)
	}
	for _, e := range entries {
		n, _ := strconv.Atoi(e.Name()) // 0 for one that is being built
		g.number = max(g.number, n)
	}
	return g, err
}

func (g generation) path(file string) string {
	return filepath.Join(g.mirror, "journal", strconv.Itoa(g.number), file)
}

func (g generation) ownedBy(data string) (bool, error) {
	owner, err := os.ReadFile(g.path("owner"))
	if err != nil {
		return false, err
	}
	token, err := os.ReadFile(filepath.Join(data, tokenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return string(token) == string(owner), err
}

// each passes every complete entry to take, and returns where each log ends. A last
// line without a newline is an append that was interrupted, or that is in progress.
func (g generation) each(take func(migration string, stored []byte) error) (map[string]position, error) {
	files, err := os.ReadDir(g.path(""))
	if err != nil {
		return nil, err
	}
	ends := map[string]position{}
	for _, f := range files {
		if name, ok := strings.CutSuffix(f.Name(), ".log"); ok {
			if ends[name], err = readLog(g.path(f.Name()), func(stored []byte) error { return take(name, stored) }); err != nil {
				return nil, err
			}
		}
	}
	return ends, nil
}

// position is the end of a log.
type position struct {
	seq    uint64
	offset int64
}

func readLog(path string, take func(stored []byte) error) (end position, err error) {
	f, err := os.Open(path)
	if err != nil {
		return end, err
	}
	defer func() { _ = f.Close() }() // only read
	for r := bufio.NewReader(f); ; {
		line, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return end, nil
		} else if err != nil {
			return end, err
		}
		stored, err := hex.AppendDecode(nil, line[:min(2*sumBytes, len(line))])
		if err == nil {
			stored = append(stored, line[2*sumBytes:len(line)-1]...)
		}
		if err != nil || !journal.Intact(stored) {
			return end, fmt.Errorf("%s is corrupt: entry %d fails its checksum", path, end.seq+1)
		}
		if err := take(stored); err != nil {
			return end, err
		}
		end = position{end.seq + 1, end.offset + int64(len(line))}
	}
}

// appendLog writes the entries after end, up to head, and syncs them.
func appendLog(path string, store *journal.Store, migration string, end position, head uint64) (position, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, fileMode)
	if err != nil {
		return end, err
	}
	isNew := end.seq == 0
	err = f.Truncate(end.offset) // removes an interrupted line
	for err == nil && end.seq < head {
		var entries [][]byte
		if entries, err = store.Stored(migration, end.seq+1, head, 4<<20); err != nil {
			break
		}
		var lines []byte
		for _, stored := range entries {
			split := min(sumBytes, len(stored))
			lines = append(append(hex.AppendEncode(lines, stored[:split]), stored[split:]...), '\n')
		}
		_, err = f.WriteAt(lines, end.offset)
		end = position{end.seq + uint64(len(entries)), end.offset + int64(len(lines))}
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil && isNew {
		err = atomicfile.SyncDir(filepath.Dir(path))
	}
	return end, err
}

// succeed publishes the store's entries as the next generation, owned by the data directory.
func (g generation) succeed(store *journal.Store, data, token string) error {
	parent := filepath.Join(g.mirror, "journal")
	if err := os.MkdirAll(parent, dirMode); err != nil {
		return err
	}
	draft, err := os.MkdirTemp(parent, "draft-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(draft) }() // gone after the rename
	heads, err := store.Heads()
	if err != nil {
		return err
	}
	if err := copyBlobs(data, g.mirror); err != nil {
		return err
	}
	for name, head := range heads {
		if _, err := appendLog(filepath.Join(draft, name+".log"), store, name, position{}, head); err != nil {
			return err
		}
	}
	for _, path := range []string{filepath.Join(draft, "owner"), filepath.Join(data, tokenFile)} {
		if err := atomicfile.Write(path, []byte(token), fileMode); err != nil {
			return err
		}
	}
	next := generation{g.mirror, g.number + 1}
	if err := os.Rename(draft, next.path("")); errors.Is(err, fs.ErrExist) {
		return ErrTakenOver
	} else if err != nil {
		return err
	}
	if err := atomicfile.SyncDir(parent); err != nil {
		return err
	}
	_ = os.RemoveAll(g.path("")) // nothing reads an old generation, so a leftover only uses space
	return nil
}

// inherit makes this generation the next one, which needs no free space. succeed is safer, because
// a frozen owner that wakes up in the middle of an append cannot reach a copy.
func (g generation) inherit(data, token string) error {
	if err := atomicfile.Write(filepath.Join(data, tokenFile), []byte(token), fileMode); err != nil {
		return err
	}
	next := generation{g.mirror, g.number + 1}
	if err := os.Rename(g.path(""), next.path("")); errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return ErrTakenOver
	} else if err != nil {
		return err
	}
	_ = next.setStarts(0) // it fails if the file is missing, which also reads as 0
	return errors.Join(overwrite(next.path("owner"), token, os.O_SYNC), atomicfile.SyncDir(filepath.Dir(next.path(""))))
}
