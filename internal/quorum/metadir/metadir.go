// Package metadir reads the metadata directory of a node.
package metadir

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

// Files in a metadata directory.
const (
	Meta = "meta.properties"
	// HeldMeta is the name that Meta is renamed to in order to prevent the node from starting.
	HeldMeta = "meta.properties.migrator-held"
	State    = "quorum-state" // within kraftlog.Folder
)

// Identity reads meta.properties and quorum-state, which identify the node and the latest epoch
// that it has seen. It does not read the log.
func Identity(ctx context.Context, disk remote.Disk, dir string) (quorum.Folder, error) {
	return readIdentity(ctx, disk, dir, path.Join(dir, kraftlog.Folder))
}

func readIdentity(ctx context.Context, disk remote.Disk, dir, log string) (quorum.Folder, error) {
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
	for range 3 { // a candidate replaces the file at every election, possibly during the read
		if text, err = disk.ReadFile(ctx, path.Join(log, State)); err == nil || errors.Is(err, fs.ErrNotExist) {
			var state struct {
				LeaderEpoch   int32
				CurrentVoters []struct{ VoterID int32 }
			}
			_ = json.Unmarshal(text, &state) // ignore a corrupt file: it is not used to rank logs
			f.Heard = state.LeaderEpoch
			for _, v := range state.CurrentVoters {
				f.Listed = append(f.Listed, v.VoterID)
			}
			return f, nil
		}
	}
	return f, err
}

// Folder reads a node's metadata directory, including the entire log. A missing or damaged
// directory is a valid result. An error means that the directory could not be read.
func Folder(ctx context.Context, disk remote.Disk, dir string) (quorum.Folder, error) {
	return readDirectory(ctx, disk, dir, path.Join(dir, kraftlog.Folder))
}

func readDirectory(ctx context.Context, disk remote.Disk, dir, log string) (quorum.Folder, error) {
	f, err := readIdentity(ctx, disk, dir, log)
	if err != nil {
		return f, err
	}
	names, err := disk.List(ctx, log)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	} else if err != nil {
		return f, err
	}
	var readErr error
	f.Log, err = kraftlog.Directory{
		Names: names,
		Size: func(name string) int64 {
			info, _ := disk.Stat(ctx, path.Join(log, name)) // the subsequent read reports any error
			return info.Size
		},
		ReadInto: func(name string, offset int64, b []byte) (n int, _ error) {
			n, readErr = disk.ReadInto(ctx, path.Join(log, name), offset, b)
			return n, readErr
		},
	}.Scan()
	if err != nil && readErr == nil {
		f.Damage = "its metadata log is damaged: " + sanitize.Cause(err.Error())
	}
	return f, readErr
}

// Local reads a directory on this host: either a node's metadata directory, or the log's own
// directory under any name. inUse reports whether a process holds Kafka's lock on it.
func Local(ctx context.Context, inputPath string) (f quorum.Folder, inUse bool, err error) {
	dir, err := filepath.Abs(inputPath)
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
		return f, false, fmt.Errorf("%s contains no %s", inputPath, kraftlog.Folder)
	}
	f, err = readDirectory(ctx, disk, dir, log)
	f.Dir = inputPath
	return f, isLocked(filepath.Join(dir, ".lock")), err
}

// isLocked tests Java's file lock, a POSIX record lock, without acquiring it.
func isLocked(path string) bool {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	return syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock) == nil && lock.Type != syscall.F_UNLCK
}
