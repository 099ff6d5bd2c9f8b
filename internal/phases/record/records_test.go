package record

import (
	"encoding/json"
	"testing"
)

// A migration may be finished by a later release than the one that verified it.
func TestReadBack_ParsesCurrentAndEarlierFormats(t *testing.T) {
	want := Records{Acked: 900, ReadBack: 899, Lost: 1}
	for name, entry := range map[string]string{
		"current format": `{"ok":true,"detail":"checked","records":{"acknowledged":900,"read_back":899,"lost":1}}`,
		"earlier format": `{"ok":true,"detail":"900 acknowledged, 899 read back, 1 lost; 4 more were acknowledged but can no longer be verified"}`,
	} {
		var o Outcome
		if err := json.Unmarshal([]byte(entry), &o); err != nil {
			t.Fatal(err)
		}
		if got := o.ReadBack(); got == nil || *got != want {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
	if got := (Outcome{OK: true, Detail: "the canary is not running"}).ReadBack(); got != nil {
		t.Errorf("without a canary: %v", got)
	}
}
