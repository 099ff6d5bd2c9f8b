package facts

import (
	"encoding/json"
	"testing"
	"time"
)

// Existing journals, scripts and evidence packs depend on these field names.
func TestMeasurements_JSONNamesAreStable(t *testing.T) {
	ms, id, epoch := int64(812), int32(3002), 7
	for want, v := range map[string]any{
		`{"kind":"clean","node":3001,"new_leader":3002,"leader_ms":812,"metadata_write_ms":812,"dual_write_ms":812,"unavailable_ms":812,"epoch_before":3002,"epoch_after":3002,"zk_epoch_before":7,"zk_epoch_after":7,"baseline":false,"passed":true,"why":""}`: Drill{Kind: "clean", Node: 3001, NewLeader: &id, LeaderMS: &ms, MetadataMS: &ms, DualWriteMS: &ms, UnavailableMS: &ms, EpochBefore: &id, EpochAfter: &id, ZKEpochBefore: &epoch, ZKEpochAfter: &epoch, Passed: true},
		`{"sent":5,"acked":4,"failed":1,"lost":0,"longest_stall":2000000,"longest_metadata_stall":0}`:    Client{Sent: 5, Acked: 4, Failed: 1, LongestStall: 2 * time.Millisecond},
		`{"sent":5,"acked":4,"lost":0,"unchecked":0,"longest_stall_ms":2,"longest_metadata_stall_ms":0}`: Client{Sent: 5, Acked: 4, LongestStall: 2 * time.Millisecond}.Shown(),
	} {
		if got, err := json.Marshal(v); err != nil || string(got) != want {
			t.Errorf("got  %s (%v)\nwant %s", got, err, want)
		}
	}
}
