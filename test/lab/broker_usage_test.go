package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/rehearse/lab"
	"migrator/internal/remote"
)

// counters are a broker's CPU ticks by thread name.
type counters map[string]float64

// since returns the changes divided by a number, such as the seconds between both readings.
func (c counters) since(before counters, divisor float64) counters {
	out := counters{}
	for name, n := range c {
		if n != before[name] {
			out[name] = (n - before[name]) / divisor
		}
	}
	return out
}

func brokerPID(t *testing.T, c *lab.Cluster, id int32) string {
	p, err := remote.NewLocal().Find(t.Context(), c.PropertiesPath(id))
	if err != nil {
		t.Fatal(err)
	}
	return p.PID
}

const allThreads, compilerThreads = "all", "JIT"

// cpuTicks returns a JVM's CPU time in hundredths of a second.
func cpuTicks(t *testing.T, pid string) counters {
	parse := func(stat []byte) (name string, ticks float64) {
		text := string(stat)
		end := strings.LastIndex(text, ")")
		fields := strings.Fields(text[end+1:])
		var user, system float64
		if _, err := fmt.Sscan(fields[11]+" "+fields[12], &user, &system); err != nil {
			t.Fatal(err)
		}
		return strings.TrimRight(text[strings.Index(text, "(")+1:end], "0123456789#-"), user + system
	}
	out := counters{}
	_, out[allThreads] = parse(readFile(t, "/proc/"+pid+"/stat"))
	threads, _ := filepath.Glob("/proc/" + pid + "/task/*/stat")
	for _, path := range threads {
		if stat, err := os.ReadFile(path); err == nil { // a thread may have ended
			name, ticks := parse(stat)
			if strings.Contains(name, " Compiler") {
				name = compilerThreads
			}
			out[name] += ticks
		}
	}
	return out
}
