package humanize

import (
	"testing"
	"time"
)

func TestFormats_AtTheirBoundaries(t *testing.T) {
	for _, tt := range []struct{ got, want string }{
		{Numbers([]int32{3, 1}), "3, 1"},
		{List([]string{"a", "b"}, 2), "a, b"},
		{List([]string{"a", "b", "c"}, 2), "a, b and 1 more"},
		{Count(0, "broker", "brokers"), "0 brokers"},
		{Count(1, "broker", "brokers"), "1 broker"},
		{Capitalize("broker 1"), "Broker 1"},
		{Capitalize(""), ""},
		{Sentence("the process is not running"), "The process is not running."},
		{Sentence("migrator's lock has expired"), "migrator's lock has expired."},
		{Sentence("min.insync.replicas has changed."), "min.insync.replicas has changed."},
		{Sentence("see the file: /etc/kafka"), "See the file: /etc/kafka"},
		{Age(-time.Second), "0 s"},
		{Age(119 * time.Second), "119 s"},
		{Age(2 * time.Minute), "2 min"},
		{Age(47 * time.Hour), "47 h"},
		{Age(71 * time.Hour), "71 h"},
		{Age(240 * time.Hour), "10 days"},
		{Thousands(999), "999"},
		{Thousands(1200034), "1,200,034"},
		{Duration(12400 * time.Microsecond), "12ms"},
		{Duration(4240 * time.Millisecond), "4.2s"},
		{Duration(185400 * time.Millisecond), "3m5s"},
	} {
		if tt.got != tt.want {
			t.Errorf("got %q, want %q", tt.got, tt.want)
		}
	}
}
