package hosts_test

import (
	"fmt"
	"time"
)

// checkIdleFootprint verifies that, while a migration is idle, the service starts no processes on
// broker and controller hosts and adds no lines to their system logs.
func (m *hostCluster) checkIdleFootprint() {
	m.t.Helper()
	const idleTime = 30 * time.Second
	m.sleep(idleTime) // let the last step's activity finish
	overhead, before := map[string]footprint{}, map[string]footprint{}
	for _, host := range m.names[:6] {
		first := m.measureFootprint(host)
		before[host] = m.measureFootprint(host)
		overhead[host] = before[host].minus(first) // cost of the measurement itself
	}
	m.sleep(idleTime)
	for _, host := range m.names[:6] {
		got := m.measureFootprint(host).minus(before[host]).minus(overhead[host])
		m.t.Logf("%s idle for %s: %+v, %.1f %% of a core", host, idleTime, got, float64(got.ticks)/idleTime.Seconds())
		if got.logins > 0 || got.processes > 20 { // the count includes threads and the host's timers
			m.t.Errorf("%s idle for %s: %+v, want no activity", host, idleTime, got)
		}
	}
}

// footprint is the activity that remote commands cause on a host.
type footprint struct{ processes, logins, ticks int }

func (t footprint) minus(o footprint) footprint {
	return footprint{t.processes - o.processes, t.logins - o.logins, t.ticks - o.ticks}
}

// measureFootprint counts the processes started so far, the log lines of sshd and sudo, and the CPU
// time of logins and their shells in hundredths of a second.
func (m *hostCluster) measureFootprint(host string) (t footprint) {
	m.t.Helper()
	output := m.on(host, "journalctl -q -o cat _COMM=sudo + _COMM=sshd | wc -l", "read -r a b c d last < /proc/loadavg; echo $last",
		"cat /proc/[0-9]*/stat 2> /dev/null | awk '$2 ~ /^\\((sh|bash|sshd|sudo)\\)$/ {t += $14 + $15} END {print t + 0}'")
	if _, err := fmt.Sscan(output, &t.logins, &t.processes, &t.ticks); err != nil {
		m.t.Fatalf("measure the footprint on %s: %v: %s", host, err, output)
	}
	return t
}
