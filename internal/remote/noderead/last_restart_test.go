package noderead

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/remote"
)

func TestLastRestart_IsTimedByTheServerLog(t *testing.T) {
	line := func(clock, message string) string {
		return "[2026-11-30 " + clock + ",000] INFO " + message + " (kafka.server.KafkaServer)\n"
	}
	stop := func(from, to string) string {
		return line(from, "[KafkaServer id=1] shutting down") + line(to, "[KafkaServer id=1] shut down completed")
	}
	starting := func(clock string) string { return line(clock, "starting") }
	started := func(clock string) string { return line(clock, "[KafkaServer id=1] started") }
	start := starting("07:01:00") + started("07:02:00")
	startThatLogs := func(text string) string { return starting("07:01:00") + line("07:01:01", text) + started("07:02:00") }
	chatter := strings.Repeat(line("07:01:30", "[ReplicaFetcher] Starting to fetch"), 30_000) // several reads
	inKRaftMode := line("07:01:00", "[BrokerServer id=1] Starting broker") + line("07:01:20", "[KafkaRaftServer nodeId=1] Kafka Server started")

	for name, c := range map[string]struct {
		files []string // oldest first; the first was rotated before the start
		want  time.Duration
	}{
		"a start":                      {[]string{"", start}, time.Minute},
		"in KRaft mode":                {[]string{"", inKRaftMode}, 20 * time.Second},
		"with its stop":                {[]string{"", stop("07:00:20", "07:00:50") + start}, 100 * time.Second},
		"after maintenance":            {[]string{"", stop("06:00:20", "06:00:50") + start}, 90 * time.Second},
		"after a crash":                {[]string{"", startThatLogs("Recovering 9 logs from /data since no clean shutdown file was found")}, 0},
		"without data":                 {[]string{"", startThatLogs("No logs found to be loaded in /data")}, 0},
		"after a kill during the stop": {[]string{"", line("07:00:20", "[KafkaServer id=1] shutting down") + start}, time.Minute},
		"the last of two":              {[]string{"", starting("06:00:00") + started("06:30:00") + start}, time.Minute},
		"rotated since":                {[]string{"", start, chatter, ""}, time.Minute},
		"across a rotation":            {[]string{"", starting("07:01:00") + chatter, chatter + started("07:02:00")}, time.Minute},
		"its file is deleted":          {[]string{start, chatter}, 0},
		"still starting":               {[]string{"", start + starting("08:00:00")}, 0},
	} {
		dir, locked := t.TempDir(), time.Now().Add(-24*time.Hour)
		write := func(name, text string, at time.Time) {
			path := filepath.Join(dir, name)
			if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, at, at)); err != nil {
				t.Fatal(err)
			}
		}
		write(".lock", "", locked)
		for i, text := range c.files {
			at := locked.Add(time.Duration(2*i-1) * time.Hour)
			file := "server.log." + at.Format("2006-01-02-15")
			if i == len(c.files)-1 {
				file = "server.log"
			}
			write(file, text, at)
		}
		got, err := LastRestart(t.Context(), remote.NewLocal(), filepath.Join(dir, "server.log"), dir)
		if got != c.want || errors.Is(err, ErrNoRestart) != (c.want == 0) {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}
}
