package digests

import (
	"strings"
	"testing"
)

func TestMatch_AcceptsAbbreviationsAndExplainsTheRest(t *testing.T) {
	const full = "5d1c09abcdef1234"
	for given, why := range map[string]string{
		full: "", full[:8]: "", "5D1C09ABCDEF": "",
		"": "too short", full[:7]: "too short", "5d1c09ab...": "not hexadecimal",
		full[1:]: "does not match", full + "0": "does not match", full[:15] + "5": "does not match",
	} {
		if ok := Match(given, full); ok != (why == "") || !strings.Contains(Mismatch(given), why) {
			t.Errorf("%q: match %t, %s", given, ok, Mismatch(given))
		}
	}
	if Match("", "") {
		t.Error("a missing digest approves a plan that has none")
	}
}
