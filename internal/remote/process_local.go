package remote

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
)

// Find is like Watched.Find, but reads /proc directly.
func (l *Local) Find(ctx context.Context, properties string) (Process, error) {
	return within(ctx, func() (Process, error) {
		all, err := localJava.look()
		if err != nil {
			return Process{}, err
		}
		var found []Process
		for _, p := range all {
			if runsKafka(p.argv, properties) {
				found = append(found, p.Process)
			}
		}
		if len(found) != 1 {
			return Process{}, errNoProcess
		}
		return found[0], nil
	})
}

// Lives is like Watched.Lives, but reads /proc directly.
func (l *Local) Lives(_ context.Context, p Process) bool {
	return p.Born != "" && localStartTime(p.PID) == p.Born
}

// runsKafka reports whether a command line runs Java with Kafka's main class, followed by the
// properties file.
func runsKafka(argv []byte, properties string) bool {
	program, _, _ := bytes.Cut(argv, []byte{0})
	return filepath.Base(string(program)) == "java" && bytes.Contains(argv, []byte("Kafka\x00"+properties+"\x00"))
}

func localStartTime(pid string) string {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return ""
	}
	// Field 2 is a name in parentheses, which may contain any character. Field 3 is the state, and
	// field 22 is the start time.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) < 20 {
		return ""
	}
	return startTimeIfAlive(fields[0], fields[19])
}

// startTimeIfAlive returns startTime, or "" if the process is dead or a zombie.
func startTimeIfAlive(state, startTime string) string {
	if strings.Contains("ZXx", state) {
		return ""
	}
	return startTime
}
