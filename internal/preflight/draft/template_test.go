package draft

import (
	"strings"
	"testing"
)

func TestInferTemplate_MatchesMostNodes(t *testing.T) {
	for _, tt := range []struct {
		name   string
		values []nodeValue
		want   string
	}{
		{"identical values", []nodeValue{{1, "b1", []string{"/etc/kafka/1/x"}}, {2, "b2", []string{"/etc/kafka/1/x"}}}, "/etc/kafka/1/x"},
		{"by id", []nodeValue{{1, "b1", []string{"/data1/kafka-1", "/data1/1"}}, {2, "b2", []string{"/data1/kafka-2", "/data1/2"}}}, "/data1/kafka-{id} /data1/{id}"},
		{"by host", []nodeValue{{1, "east", []string{"kafka@east"}}, {2, "west", []string{"kafka@west"}}}, "kafka@{host}"},
		{"ID inside a longer number is ignored", []nodeValue{{1, "", []string{"/v10/1"}}, {2, "", []string{"/v10/2"}}}, "/v10/{id}"},
		{"majority wins", []nodeValue{{7, "", []string{"/old"}}, {1, "", []string{"/k/1"}}, {2, "", []string{"/k/2"}}}, "/k/{id}"},
		{"no values", []nodeValue{{1, "", nil}, {2, "", nil}}, ""},
	} {
		if got := strings.Join(inferTemplate(tt.values), " "); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}
