package execute

import "testing"

func TestSetTopicID_ChangesOnlyTheApprovedState(t *testing.T) {
	const path = "/brokers/topics/orders"
	s := server(t)
	z := open(t, s.Addr(), "store")
	for name, tt := range map[string]struct{ was, before, after string }{
		"lost, during a reassignment": {"", `{"version":2,"partitions":{"0":[1,2]},"adding_replicas":{"0":[2]}}`, `{"adding_replicas":{"0":[2]},"partitions":{"0":[1,2]},"topic_id":"right","version":3}`},
		"outdated":                    {"old", `{"partitions":{"0":[1]},"topic_id":"old"}`, `{"partitions":{"0":[1]},"topic_id":"right","version":3}`},
		"repeated after a crash":      {"", `{"topic_id":"right","partitions":{"0":[1]}}`, `{"topic_id":"right","partitions":{"0":[1]}}`},
		"a new controller was faster": {"", `{"partitions":{"0":[1]},"topic_id":"new"}`, ""},
		"not an assignment":           {"", `{}`, ""},
	} {
		s.Put(path, []byte(tt.before))
		err := z.setTopicID(t.Context(), "orders", tt.was, "right")
		want, rejected := tt.after, tt.after == ""
		if rejected {
			want = tt.before
		}
		if got, _, _ := z.conn.Get(path); string(got) != want || (err != nil) != rejected {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}
}
