package zkread_test

import (
	"sync"
	"testing"
)

// The ensemble's leader handles every sync, so the eight reads of a poll must not send one each.
func TestReader_ConcurrentReadsShareASync(t *testing.T) {
	s := server(t)
	put(s, map[string]string{"/controller_epoch": "7"})
	r := open(t, s.Addr())
	if _, err := r.ControllerEpoch(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := s.Requests()
	const reads = 8
	var wg sync.WaitGroup
	for range reads {
		wg.Go(func() {
			if e, err := r.ControllerEpoch(t.Context()); err != nil || e.Value != 7 {
				t.Errorf("epoch %d, %v", e.Value, err)
			}
		})
	}
	wg.Wait()
	if n := s.Requests() - before; n > reads+2 { // allow two syncs on a busy host
		t.Errorf("%d requests for %d reads", n, reads)
	}
}
