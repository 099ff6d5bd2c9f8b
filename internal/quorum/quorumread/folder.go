package quorumread

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/remote"
)

// Files of a metadata folder.
const (
	Meta = "meta.properties"
	// HeldMeta is Meta under another name, while the node shall not start.
	HeldMeta = "meta.properties.migrator-held"
	State    = "quorum-state" // within kraftlog.Folder
)

// Identity reads a folder's small files: whose it is, and the epoch that its node has heard of.
func Identity(ctx context.Context, disk remote.Disk, dir string) (quorum.Folder, error) {
	return identity(ctx, disk, dir, path.Join(dir, kraftlog.Folder))
}

func identity(ctx context.Context, disk remote.Disk, dir, log string) (quorum.Folder, error) {
	f := quorum.Folder{Dir: dir}
	text, err := disk.ReadFile(ctx, path.Join(dir, Meta))
	if errors.Is(err, fs.ErrNotExist) {
		text, err = disk.ReadFile(ctx, path.Join(dir, HeldMeta))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}
	doc, err := configgen.Parse(text)
	if err != nil {
		return f, fmt.Errorf("%s: %w", path.Join(dir, Meta), err)
	}
	value := func(key string) string { return sanitize.Line(strings.Join(doc.List(key), ",")) }
	f.ClusterID, f.NodeID, f.DirectoryID = value("cluster.id"), cmp.Or(value("node.id"), value("broker.id")), value("directory.id")
	for range 3 { // a candidate replaces it at every election, also while it is read
		if text, err = disk.ReadFile(ctx, path.Join(log, State)); err == nil || errors.Is(err, fs.ErrNotExist) {
			var state struct {
				LeaderEpoch   int32
				CurrentVoters []struct{ VoterID int32 }
			}
			_ = json.Unmarshal(text, &state) // a broken one tells nothing, and nothing is ranked by it
			f.Heard = state.LeaderEpoch
			for _, v := range state.CurrentVoters {
				f.Listed = append(f.Listed, v.VoterID)
			}
			return f, nil
		}
	}
	return f, err
}

// Folder reads a node's metadata folder with its whole log. A folder that is missing or
// damaged is an answer; an error says that it could not be read.
func Folder(ctx context.Context, disk remote.Disk, dir string) (quorum.Folder, error) {
	return folder(ctx, disk, dir, path.Join(dir, kraftlog.Folder))
}

func folder(ctx context.Context, disk remote.Disk, dir, log string) (quorum.Folder, error) {
	f, err := identity(ctx, disk, dir, log)
	if err != nil {
		return f, err
	}
	names, err := disk.List(ctx, log)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	} else if err != nil {
		return f, err
	}
	var unread error
	f.Log, err = kraftlog.Directory{
		Names: names,
		Size: func(name string) int64 {
			info, _ := disk.Stat(ctx, path.Join(log, name)) // the read reports what is wrong
			return info.Size
		},
		ReadInto: func(name string, offset int64, b []byte) (n int, _ error) {
			n, unread = disk.ReadInto(ctx, path.Join(log, name), offset, b)
			return n, unread
		},
	}.Scan()
	if err != nil && unread == nil {
		f.Damage = "its metadata log is damaged: " + sanitize.Cause(err.Error())
	}
	return f, unread
}

// Local reads a folder of this machine: a node's, or the log's own under any name.
// inUse says that a process holds Kafka's lock on it.
func Local(ctx context.Context, said string) (f quorum.Folder, inUse bool, err error) {
	dir, err := filepath.Abs(said)
	if err != nil {
		return f, false, err
	}
	disk, log := remote.NewLocal(), filepath.Join(dir, kraftlog.Folder)
	names, err := disk.List(ctx, dir)
	if err != nil {
		return f, false, err
	}
	if _, snapshot := kraftlog.NewestSnapshot(names); snapshot || len(kraftlog.Segments(names)) > 0 {
		dir, log = filepath.Dir(dir), dir
	} else if !slices.Contains(names, kraftlog.Folder) && !slices.Contains(names, Meta) {
		return f, false, fmt.Errorf("%s contains no %s", said, kraftlog.Folder)
	}
	f, err = folder(ctx, disk, dir, log)
	f.Dir = said
	return f, locked(filepath.Join(dir, ".lock")), err
}

// locked asks for Java's lock, a POSIX record lock, without taking it.
func locked(path string) bool {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	defer file.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	return syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock) == nil && lock.Type != syscall.F_UNLCK
}

// tipBytes hold the last batch of nearly every log.
const tipBytes = 64 << 10
