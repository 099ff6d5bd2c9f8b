package noderead

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/remote"
)

// recoveryCheckpoint is in each directory that a broker loads partitions from, and in no separate
// metadata.log.dir. The broker replaces it regularly, so its owner is the broker's user.
const recoveryCheckpoint = "recovery-point-offset-checkpoint"

// checksAtOnce lets the check of a broker with many disks end before the permit of its stop expires.
const checksAtOnce = 6

const moveOut = "Move it out of the log directory before the broker is restarted for any reason. The broker can keep running meanwhile."

// StartupHazards returns the paths that a running node ignores, but on which its next start fails.
// It returns an error only if it has found none and could not inspect everything.
func StartupHazards(ctx context.Context, host remote.Node, n config.Node, logDirs []string) (map[string]Hazard, error) {
	s := &startupScan{host: host, found: map[string]Hazard{}}
	partitions := make([][]string, len(logDirs))
	var checks errgroup.Group
	checks.SetLimit(checksAtOnce)
	checks.Go(func() error {
		defer panics.Contain(ctx)
		return s.checkStores(ctx, n)
	})
	for i, dir := range logDirs {
		checks.Go(func() (err error) {
			defer panics.Contain(ctx)
			partitions[i], err = s.checkLogDir(ctx, dir)
			return err
		})
	}
	err := checks.Wait()
	listedIn := map[string]string{}
	for i, dir := range logDirs {
		for _, partition := range partitions[i] {
			if other, listed := listedIn[partition]; listed {
				err = cmp.Or(err, s.confirmDuplicate(ctx, partition, other, dir))
			}
			listedIn[partition] = dir
		}
	}
	if len(s.found) > 0 {
		return s.found, nil
	}
	return nil, err
}

type startupScan struct {
	host  remote.Node
	mu    sync.Mutex
	found map[string]Hazard
}

// report keeps the first hazard of a path.
func (s *startupScan) report(file, seen, fix string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	file = sanitize.Cause(file)
	s.found[file] = cmp.Or(s.found[file], Hazard{seen, fix})
}

func (s *startupScan) checkLogDir(ctx context.Context, dir string) (partitions []string, err error) {
	names, err := findIn(ctx, s.host, dir, 1, "-type", "d", "-o", "-name", recoveryCheckpoint)
	if err != nil || !slices.Contains(names, recoveryCheckpoint) {
		return nil, err
	}
	for _, name := range names {
		if isCurrentReplica(name) {
			partitions = append(partitions, name)
		} else if !isPartition(name) && name != recoveryCheckpoint && name != "remote-log-index-cache" {
			s.report(path.Join(dir, name), "its name is not TOPIC-PARTITION", moveOut)
		}
	}
	return partitions, cmp.Or(s.checkSegmentNames(ctx, dir), s.checkOwners(ctx, dir))
}

func (s *startupScan) confirmDuplicate(ctx context.Context, partition, other, dir string) error {
	// Kafka may have moved the replica between the two listings, and two paths may be one directory.
	first, second := path.Join(other, partition), path.Join(dir, partition)
	res, err := s.host.Run(ctx, []string{"sh", "-c", `if [ -d "$1" ] && ! [ "$1" -ef "$2" ]; then echo both; fi`, "sh", first, second})
	if err == nil && res.Exit != 0 {
		return fmt.Errorf("cannot inspect %s: %s", sanitize.Line(first), sanitize.Line(res.Stderr))
	}
	if strings.Contains(res.Output(), "both") {
		s.report(second, "the same partition is also in "+sanitize.Line(other),
			"Run kafka-log-dirs.sh --describe to see which copy the broker uses. Move only the other copy out of its log directory, and keep it.")
	}
	return err
}

// checkSegmentNames finds files such as dump.log. Kafka parses their names as offsets.
func (s *startupScan) checkSegmentNames(ctx context.Context, dir string) error {
	const suffixes = "( -name *.log -o -name *.index -o -name *.timeindex -o -name *.txnindex -o -name *.snapshot -o -name *.cleaned -o -name *.swap )"
	files, err := findIn(ctx, s.host, dir, 2, strings.Fields(suffixes+" ! -name "+strings.Repeat("[0-9]", 20)+".* -type f")...)
	for _, file := range files {
		partition, name, _ := strings.Cut(file, "/")
		offset, _, _ := strings.Cut(name, ".")
		if _, invalid := strconv.ParseInt(offset, 10, 64); invalid != nil && isPartition(partition) {
			s.report(path.Join(dir, file), "it has the extension of a segment file, but its name is not an offset", moveOut)
		}
	}
	return err
}

// These expressions of find match what only the owner can use, whatever groups and ACLs there are.
const (
	onlyOwnerReads  = "! -perm -040 ! -perm -004"
	onlyOwnerWrites = "! -perm -020 ! -perm -002"
)

// checkOwners finds what another user, usually root, has left. Kafka needs to read every file of
// a partition, and to write its segments.
func (s *startupScan) checkOwners(ctx context.Context, dir string) error {
	uid, _, err := s.ownerAndMode(ctx, path.Join(dir, recoveryCheckpoint))
	if err != nil || uid == "0" {
		return err
	}
	foreign := "! -user " + uid
	entries, errEntries := findIn(ctx, s.host, dir, 1, strings.Fields(foreign+" ( -type d -o -name .lock ) "+onlyOwnerWrites)...)
	files, errFiles := findIn(ctx, s.host, dir, 2, strings.Fields(foreign+" -type f ( "+onlyOwnerReads+" -o ( -name *.log -o -name *.*index ) "+onlyOwnerWrites+" )")...)
	for _, name := range slices.Concat(entries, files) {
		if top, _, _ := strings.Cut(name, "/"); isPartition(top) || top == ".lock" {
			s.report(path.Join(dir, name), "it belongs to another user, and the broker cannot open it",
				"Run "+cmdline.New("chown -R -- %v %v", uid, path.Join(dir, top)).Code()+" as root. The broker can keep running meanwhile.")
		}
	}
	return cmp.Or(errEntries, errFiles)
}

func (s *startupScan) ownerAndMode(ctx context.Context, file string) (uid string, mode uint32, err error) {
	res, err := s.host.Run(ctx, []string{"stat", "-L", "-c", "%u %a", file})
	if err != nil {
		return "", 0, err
	}
	var owner uint32
	if _, err := fmt.Sscanf(res.Output(), "%d %o", &owner, &mode); err != nil {
		return "", 0, fmt.Errorf("the owner of %s is unknown: %s", sanitize.Line(file), sanitize.Line(strings.TrimSpace(res.Stderr)))
	}
	return fmt.Sprint(owner), mode, nil
}
