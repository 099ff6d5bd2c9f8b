package noderead

import (
	"strings"
	"testing"
	"time"
)

const (
	refusedMessage = "[Partition orders-2 broker=3] Failed to alter partition to PendingExpandIsr(newInSyncReplicaId=2) since the controller " +
		"rejected the request with OPERATION_NOT_ATTEMPTED. Partition state has been reset to the latest committed state"
	updatedMessage  = "[Partition orders-0 broker=3] ISR updated to 3,2,1  and version updated to 2"
	recordedMessage = "-channel-manager]: Recorded new ZK controller, from now on will use node kafka2:9092 (id: 2 rack: b)"
)

func TestSummary_DetectsALostISRChange(t *testing.T) {
	for name, tt := range map[string]struct {
		interval time.Duration
		others   map[int]string // in place of some of the 60 refusals
		frozen   bool
	}{
		"a minute of refusals":       {interval: time.Second, frozen: true},
		"attempts to shrink":         {interval: 15 * time.Second, frozen: true},
		"another channel reconnects": {interval: time.Second, others: map[int]string{30: "[zk-broker-3-to-controller-forwarding" + recordedMessage}, frozen: true},
		"many partitions at once":    {interval: time.Millisecond},
		"a slow controller":          {interval: 500 * time.Millisecond},
		"isolated refusals":          {interval: time.Hour},
		"the channel reconnects":     {interval: time.Second, others: map[int]string{30: "[zk-broker-3-to-controller-alter-partition" + recordedMessage}},
		"a response arrives":         {interval: time.Second, others: map[int]string{59: updatedMessage}},
		"the broker restarts":        {interval: time.Second, others: map[int]string{59: "starting"}},
	} {
		var s Summary
		for i := range 60 {
			message, other := tt.others[i]
			if !other {
				message = refusedMessage
			}
			at := time.Date(2026, 1, 5, 3, 0, 0, 0, time.UTC).Add(time.Duration(i) * tt.interval)
			e, ok := Parse([]byte(at.Format("[2006-01-02 15:04:05,000] INFO ") + message + " (x.Y)"))
			if !ok {
				t.Fatalf("%s: %q is not recognized", name, message)
			}
			s.Add([]Event{e})
		}
		if got := s.Lines(); got.FreezesISR() != tt.frozen || len(got.Notes) > len(tt.others) {
			t.Errorf("%s: dead channels %v and notes %v, want frozen = %t and no note for a refusal", name, got.DeadChannels, got.Notes, tt.frozen)
		}
	}
}

func TestPrinted_ISRChangesOfManyPartitionsLoseNoLine(t *testing.T) {
	var p printed
	p.add([]byte(startedLine + strings.Repeat(stamp+updatedMessage+"\n"+stamp+refusedMessage+"\n", maxWaiting)))
	if got := p.take(); got.Lost != "" || len(got.Events) != 3 {
		t.Errorf("%d events, lost %q; want one of each kind", len(got.Events), got.Lost)
	}
}
