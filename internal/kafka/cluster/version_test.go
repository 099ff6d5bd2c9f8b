package cluster

import "testing"

func TestParseVersion_ConvertsConfluentNumbers(t *testing.T) {
	for text, want := range map[string]string{
		"3.9.2": "3.9.2", "3.9.1-amzn": "3.9.1", "3.6.1.7.2.18.0": "3.6.1", "3.6-IV2": "3.6", "0.10.2": "0.10.2",
		"5.4.11-ccs": "2.4", "5.5.0-ce": "2.5", "6.0.1-ccs": "2.6", "6.2.15-ccs": "2.8", "7.0.0-ccs": "3.0", "7.9.2-ccs": "3.9", "8.1.0-ce": "4.1",
		"7.9.2": "7.9.2",
	} {
		if got, ok := ParseVersion(text); !ok || got.String() != want {
			t.Errorf("ParseVersion(%q) = %s, %t; want %s", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "3", "4.x", "latest"} {
		if got, ok := ParseVersion(text); ok {
			t.Errorf("ParseVersion(%q) = %s, want an error", text, got)
		}
	}
}
