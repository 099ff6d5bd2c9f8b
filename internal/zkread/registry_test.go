package zkread_test

import (
	"fmt"
	"testing"
)

// Polling sixty unchanged brokers costs as much as polling one, and a new registration is detected
// immediately.
func TestRegistry_CachesUnchangedRegistrations(t *testing.T) {
	s := server(t)
	entry := func(id int) (string, []byte) {
		return fmt.Sprintf("/brokers/ids/%d", id), fmt.Appendf(nil, `{"version":5,"host":"b%[1]d","port":9092,"endpoints":["PLAINTEXT://b%[1]d:9092"]}`, id)
	}
	const brokers = 60
	for id := range brokers {
		s.Put(entry(id))
	}
	g := open(t, s.Addr()).Registry()
	read := func(want int) (requests int, czxid int64) {
		t.Helper()
		before := s.Requests()
		list, err := g.Brokers(t.Context())
		if err != nil || len(list) != want {
			t.Fatalf("%d registrations, %v; want %d", len(list), err, want)
		}
		return s.Requests() - before, list[len(list)-1].Czxid
	}
	_, first := read(brokers)
	if n, same := read(brokers); n > 3 || same != first {
		t.Errorf("%d requests for unchanged registrations; czxid %d, previously %d", n, same, first)
	}
	last, data := entry(brokers - 1)
	s.Delete(last)
	s.Put(last, data)
	if _, renewed := read(brokers); renewed <= first {
		t.Errorf("a re-registered broker still has czxid %d", renewed)
	}
	s.Delete(last)
	read(brokers - 1)
}
