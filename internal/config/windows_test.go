package config_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestWindowsAndWaves(t *testing.T) {
	minimal, err := os.ReadFile("../../docs/examples/compose/migrations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"windows: {zone: Asia/Tokyo, open: [{days: [fri-Monday], hours: 22:00 – 4:30}], freeze: 2027-01-01}": "Asia/Tokyo [{[Friday Saturday Sunday Monday] 1320 270}] 1",
		"windows: {zone: UTC, open: [{days: Sat}]}":                                                          "UTC [{[Saturday] 0 1440}] 0",
		"windows: {open: [{days: Sat}]}":                                                                     "windows.zone: missing",
		"windows: {zone: CEST, open: [{days: Sat}]}":                                                         "is not a time zone",
		"windows: {zone: UTC}":                                                                               "windows.open: missing",
		"windows: {zone: UTC, open: [{days: Weekend}]}":                                                      "is not a day",
		"windows: {zone: UTC, open: [{hours: 10pm-4am}]}":                                                    "is not a range of hours",
		"windows: {zone: UTC, freeze: [2027-01-03..2026-12-31]}":                                             "the earlier date first",
		"windows: {zone: UTC, freeze: [2027-02-30]}":                                                         "is not a date",
		"windows: {zone: UTC, freeze: [2027-01-01], overrun: abort}":                                         "use finish or wait",
		"after: [staging]":  `"staging" is not a migration of this service`,
		"after: [payments]": "would wait for each other: payments after payments",
	} {
		f, err := config.Parse("migrations.yaml", []byte(string(minimal)+"    "+line+"\n"))
		got := fmt.Sprint(err)
		if err == nil {
			w := f.Migrations[0].Windows
			got = fmt.Sprint(w.Zone, " ", w.Weekly, " ", len(w.Freezes))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s; want %q", line, got, want)
		}
	}
}
