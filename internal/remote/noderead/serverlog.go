package noderead

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

// causeBytes of a log file hold a whole failed start, with its dumps of the configuration.
const causeBytes = 256 << 10

// FindCause reads a controller's server log from the files that migrations.yaml names, or else from
// its service manager. If it finds no cause, it returns an error for any log that could not be
// read.
func FindCause(ctx context.Context, host remote.Node, n config.Node, running bool) (*facts.Cause, error) {
	logs, err := serverLogs(ctx, host, n, running)
	for _, log := range logs {
		if cause := log.Cause(); cause != nil {
			return cause, nil
		}
	}
	return nil, err
}

// serverLogs returns an empty log for each one that it cannot read.
func serverLogs(ctx context.Context, host remote.Node, n config.Node, running bool) (logs []ServerLog, problems error) {
	LearnSecrets(ctx, host, n)
	if len(n.Logs.Files) == 0 {
		log, err := managerLog(ctx, host, n, running)
		return []ServerLog{log}, err
	}
	for _, path := range n.Logs.Files {
		log, err := fileLog(ctx, host, n, path, running)
		logs, problems = append(logs, log), errors.Join(problems, err)
	}
	return logs, problems
}

// fileLog is empty if the file is too old to explain the state of the process.
func fileLog(ctx context.Context, host remote.Node, n config.Node, path string, running bool) (ServerLog, error) {
	log := ServerLog{Source: path, Running: running}
	info, err := host.Stat(ctx, path)
	if err != nil || !info.Exists {
		return log, logReadError(path, err)
	}
	if running { // by the node's clock, which also set the modification time
		res, err := host.Run(ctx, []string{"date", "+%s"})
		seconds, parseErr := strconv.ParseInt(strings.TrimSpace(res.Output()), 10, 64)
		if err != nil || parseErr != nil {
			return log, fmt.Errorf("the age of %s is unknown: `date +%%s` failed on its host", path)
		}
		log.Idle = time.Unix(seconds, 0).Sub(info.ModTime)
	} else {
		// A later change of the configuration may be the fix, and a later line in another file belongs to a later run.
		for _, other := range append([]string{n.Properties}, n.Logs.Files...) {
			margin := exitWindow
			if other == n.Properties {
				margin = 0
			}
			if later, err := host.Stat(ctx, other); err == nil && later.ModTime.Sub(info.ModTime) > margin {
				return log, nil
			}
		}
	}
	data, err := readLastBytes(ctx, host, path, causeBytes)
	log.Text = string(data)
	return log, err
}

func managerLog(ctx context.Context, host remote.Node, n config.Node, running bool) (ServerLog, error) {
	if pod := remote.KubeOf(host); pod != nil {
		source, text, err := pod.LastOutput(ctx, running)
		return ServerLog{Source: source, Text: text, Running: running}, err
	}
	var argv []string
	var ended string
	var err error
	if unit, ok := n.Unit(); ok {
		// -b: a failure from before the last boot is irrelevant to the current failure.
		argv = []string{"journalctl", "-u", unit, "-b", "-o", "cat", "--no-pager", "-n", "2000"}
		if running {
			argv = append(argv, "--since=-60s")
		}
	} else if argv, ended, err = containerLog(ctx, host, n, running); err != nil {
		return ServerLog{}, err
	} else if argv == nil {
		return ServerLog{}, errors.New("`logs` in migrations.yaml names no log file")
	}
	res, err := host.Run(ctx, argv)
	if err != nil || res.Exit != 0 {
		return ServerLog{}, fmt.Errorf("%s failed", cmdline.Of(argv).Code())
	}
	// Standard error has no times, so it comes first and counts only if Kafka logged nothing itself.
	return ServerLog{Source: cmdline.Of(argv).Code() + ended, Text: sanitize.WithoutColors(res.ErrOutput() + "\n" + res.Output()), Running: running}, nil
}
