package noderead

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
)

func TestLoading_CountsAllDirectoriesInFewEvents(t *testing.T) {
	var log strings.Builder
	for i := range 2000 {
		dir := fmt.Sprint("/data", i%2)
		fmt.Fprintf(&log, "%s[LogLoader partition=orders-%d, dir=%s] Recovering unflushed segment 0. 0/1 recovered for orders-%[2]d. (kafka.log.LogLoader)\n", stamp, i, dir)
		fmt.Fprintf(&log, "%sCompleted load of Log(dir=%s/orders-%d, topic=orders) with 1 segments in 243ms (%d/1500 completed in %[2]s) (kafka.log.LogManager)\n", stamp, dir, i, i/2+1)
	}
	events := parseAll([]byte(log.String()), "server.log")
	var s Summary
	s.Add(events)
	if got := s.Lines(); got.Loading != (facts.Loading{Logs: 2000, Total: 3000, Segments: 2000}) || len(events) != 3 || len(got.Notes) > 0 {
		t.Errorf("%d events give %+v", len(events), got)
	}
	for _, kind := range []Kind{StartedZK, Starting} {
		if s.Add([]Event{{Kind: kind}}); s.Lines().Loading != (facts.Loading{}) {
			t.Errorf("after %s: %+v", kind, s.Lines().Loading)
		}
	}
}
