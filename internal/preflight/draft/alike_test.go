package draft

import (
	"strings"
	"testing"
)

func TestWhatNodesHaveAlikeIsSaidOnce(t *testing.T) {
	for _, tt := range []struct {
		name string
		of   []own
		want string
	}{
		{"the same", []own{{1, "b1", []string{"/etc/kafka/1/x"}}, {2, "b2", []string{"/etc/kafka/1/x"}}}, "/etc/kafka/1/x"},
		{"by id", []own{{1, "b1", []string{"/data1/kafka-1", "/data1/1"}}, {2, "b2", []string{"/data1/kafka-2", "/data1/2"}}}, "/data1/kafka-{id} /data1/{id}"},
		{"by host", []own{{1, "east", []string{"kafka@east"}}, {2, "west", []string{"kafka@west"}}}, "kafka@{host}"},
		{"an id in a longer number is none", []own{{1, "", []string{"/v10/1"}}, {2, "", []string{"/v10/2"}}}, "/v10/{id}"},
		{"most decide", []own{{7, "", []string{"/old"}}, {1, "", []string{"/k/1"}}, {2, "", []string{"/k/2"}}}, "/k/{id}"},
		{"nothing", []own{{1, "", nil}, {2, "", nil}}, ""},
	} {
		if got := strings.Join(template(tt.of), " "); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}
