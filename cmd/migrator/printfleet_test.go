package main

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
)

func TestPrintFleet_OrdersByWaveAndSaysWhenAHeldPlanStarts(t *testing.T) {
	at := time.Date(2027, 1, 9, 21, 0, 0, 0, time.UTC)
	var out bytes.Buffer
	err := printFleet(&out, []status.Status{
		{Name: "prod", After: []string{"staging"}, Hold: &schedule.Hold{Reason: schedule.Wave}},
		{Name: "staging", Hold: &schedule.Hold{Reason: schedule.Window, Until: &at}}})
	rows := strings.Split(strings.TrimSpace(out.String()), "\n")
	if err != nil || len(rows) != 3 || !strings.HasPrefix(rows[1], "1     staging") || !strings.HasSuffix(rows[1], "Sat 2027-01-09 21:00 UTC") ||
		!strings.HasPrefix(rows[2], "2     prod") || !strings.HasSuffix(rows[2], "after earlier wave") {
		t.Errorf("%v\n%s", err, &out)
	}
}
