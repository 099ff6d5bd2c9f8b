package remote

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
)

// Find is that of Watched; the kernel answers it.
func (l *Local) Find(ctx context.Context, properties string) (Process, error) {
	return within(ctx, func() (Process, error) {
		all, err := javaHere.look()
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

// Lives is that of Watched.
func (l *Local) Lives(_ context.Context, p Process) bool {
	return p.Born != "" && localStartTime(p.PID) == p.Born
}

// runsKafka says whether a command line is Java's with Kafka's class before the file.
func runsKafka(argv []byte, properties string) bool {
	program, _, _ := bytes.Cut(argv, []byte{0})
	return filepath.Base(string(program)) == "java" && bytes.Contains(argv, []byte("Kafka\x00"+properties+"\x00"))
}

func localStartTime(pid string) string {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return ""
	}
	// Field 2 is a name in parentheses, which may hold anything; 3 the state, 22 the time.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) < 20 {
		return ""
	}
	return alive(fields[0], fields[19])
}

// alive is the start time of a process unless it ended and nobody waited for it.
func alive(state, born string) string {
	if strings.Contains("ZXx", state) {
		return ""
	}
	return born
}
